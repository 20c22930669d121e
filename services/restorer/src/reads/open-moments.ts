import { TaskSlots, type SlotOptions } from '@etcd-ops/bus';
import { monotonicMs, systemClock, type StoredMoment } from '@etcd-ops/core';
import type { ReadProgress } from './paged-read.ts';

export type OnProgress = (progress: ReadProgress) => void;

/** A moment that stays open until it is disposed. */
export interface UsedMoment extends Disposable {
  moment: StoredMoment;
}

/** `name` identifies a moment. The other fields decide when it gets a slot. */
export interface WantedMoment {
  name: string;
  cluster: string;
  store: string;
  bytes: number;
}

/** Without a configured limit, small moments are opened beside large ones, and one slow store leaves slots to the others. */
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
 * A reference-counted cache of open moments. A moment is etcd's key space at one past revision, rebuilt from the backups. Opening one is
 * costly, so only a few are opened at a time. Each stays open for `idleMs` after its last read, because moments of encrypted backups are
 * not cached on disk.
 */
export class OpenMoments implements AsyncDisposable {
  readonly #opened = new Map<string, Opened>();
  readonly #slots: TaskSlots;
  readonly #idleMs: number;

  constructor({ concurrencyMax, idleMs }: { concurrencyMax: number | undefined; idleMs: number }) {
    this.#slots = new TaskSlots(concurrencyMax === undefined ? DEFAULT_SLOTS : { concurrencyMax }, systemClock);
    this.#idleMs = idleMs;
  }

  /** Returns the open moment of this name, or opens it. */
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
