import { TaskSlots, type SlotOptions } from '@etcd-ops/bus';
import { monotonicMs, systemClock, type StoredMoment } from '@etcd-ops/core';
import type { ReadProgress } from './paged-read.ts';

export type OnProgress = (progress: ReadProgress) => void;

/** A point in time that stays open for reading until this object is disposed of. */
export interface UsedMoment extends Disposable {
  moment: StoredMoment;
}

/**
 * A request to rebuild etcd's state at a point in time for reading. `name` identifies the point in time. Only a few states are rebuilt at
 * once, and the other fields determine when this request gets its turn.
 */
export interface WantedMoment {
  name: string;
  cluster: string;
  store: string;
  bytes: number;
}

/**
 * The default limits on how many past states of etcd are rebuilt at once. They allow small databases to be rebuilt while large databases
 * are in progress. They also prevent one slow store from blocking all other requests.
 */
const DEFAULT_SLOTS: SlotOptions = {
  concurrencyMax: 8,
  reserved: 2,
  sizeLimits: [{ aboveBytes: 16 * 1024 * 1024, concurrencyMax: 3, reserved: 1 }],
};

interface Opened {
  moment: Promise<StoredMoment>;
  users: number;
  listeners: Set<OnProgress>;
  closing: NodeJS.Timeout | undefined;
}

/**
 * A reference-counted cache of open moments. Opening one rebuilds it from the backups and is expensive, so only a few are opened at a time.
 *
 * A point in time stays open for `idleMs` after its last read. Data from encrypted backups is not cached on disk, so the next read would
 * otherwise have to rebuild the key space.
 */
export class OpenMoments implements AsyncDisposable {
  readonly #opened = new Map<string, Opened>();
  readonly #slots: TaskSlots;
  readonly #idleMs: number;

  constructor({ concurrencyMax, idleMs }: { concurrencyMax: number | undefined; idleMs: number }) {
    this.#slots = new TaskSlots(concurrencyMax === undefined ? DEFAULT_SLOTS : { concurrencyMax }, systemClock);
    this.#idleMs = idleMs;
  }

  /** Returns the point in time with this name, and opens it first if necessary. */
  async use(
    wanted: WantedMoment,
    open: (onProgress: OnProgress) => Promise<StoredMoment>,
    onProgress: OnProgress,
  ): Promise<UsedMoment> {
    const { name } = wanted;
    const opened = this.#opened.get(name) ?? this.#open(wanted, open);
    clearTimeout(opened.closing);
    opened.users++;
    opened.listeners.add(onProgress);
    try {
      const moment = await opened.moment;
      return { moment, [Symbol.dispose]: () => this.#release(name, opened) };
    } catch (error) {
      opened.users--;
      throw error;
    } finally {
      opened.listeners.delete(onProgress);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const all = [...this.#opened.values()];
    this.#opened.clear();
    for (const { moment, closing } of all) {
      clearTimeout(closing);
      await moment.then((one) => one[Symbol.asyncDispose]()).catch(() => undefined);
    }
  }

  #open(wanted: WantedMoment, open: (onProgress: OnProgress) => Promise<StoredMoment>): Opened {
    const listeners = new Set<OnProgress>();
    const opened: Opened = {
      moment: this.#openWhenSlotIsFree(wanted, () =>
        open((progress) => listeners.forEach((listener) => listener(progress))),
      ),
      users: 0,
      listeners,
      closing: undefined,
    };
    this.#opened.set(wanted.name, opened);
    opened.moment.catch(() => this.#opened.delete(wanted.name));
    return opened;
  }

  async #openWhenSlotIsFree(
    { cluster, store, bytes }: WantedMoment,
    open: () => Promise<StoredMoment>,
  ): Promise<StoredMoment> {
    using slot = this.#slots.claim({
      cluster,
      store,
      isRequested: true,
      createdMs: monotonicMs(),
      obstacle: () => undefined,
      measure: async () => ({ bytes }),
    });
    await slot.granted;
    return await open();
  }

  #release(name: string, opened: Opened): void {
    opened.users--;
    if (opened.users > 0 || !this.#opened.has(name)) return;
    opened.closing = setTimeout(() => {
      this.#opened.delete(name);
      void opened.moment.then((moment) => moment[Symbol.asyncDispose]()).catch(() => undefined);
    }, this.#idleMs).unref();
  }
}
