import { TaskSlots, type SlotOptions } from '@etcd-ops/bus';
import { monotonicMs, systemClock, type StoredMoment } from '@etcd-ops/core';
import type { ReadProgress } from './paged-read.ts';

export type OnProgress = (progress: ReadProgress) => void;

/** A point in time that stays open for reading until this object is disposed of. */
export interface UsedMoment extends Disposable {
  moment: StoredMoment;
}

/**
 * A request to rebuild etcd's state at a point in time for reading. `name` identifies the point in time. Only a few are rebuilt at once,
 * and the other fields determine when it is this request's turn.
 */
export interface WantedMoment {
  name: string;
  cluster: string;
  store: string;
  bytes: number;
}

/**
 * The default concurrency limits. They allow small databases to be opened while large databases are being opened. They also prevent one
 * slow store from blocking all other requests.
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
 * A reference-counted cache of open points in time, which the code calls moments. An open point in time is etcd's key space at one past
 * revision, rebuilt from the backups. Opening one is expensive, so only a few are opened at a time. Each stays open for `idleMs` after its
 * last read, because data from encrypted backups is not cached on disk and would have to be rebuilt.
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
