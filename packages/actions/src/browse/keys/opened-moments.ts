import { cancelled, isEtcdOpsError, withTimeout, type MomentCacheOptions, type StoredMoment } from '@etcd-ops/core';
import { parseMomentId, type ClusterSource } from '../sources/cluster-source.ts';

export interface OpenProgress {
  isOpen: boolean;
  bytesDone: number;
  bytesTotal: number;
}

interface Opened extends OpenProgress {
  name: string;
  moment: Promise<StoredMoment>;
  hasFailed: boolean;
  /** True if reading this state has hit a damaged backup file. */
  isDamaged: boolean;
  /** Number of reads in progress. */
  readers: number;
}

/** Maximum number of open states. Each has two open files. */
const OPEN_STATES_MAX = 8;
/** How long a request waits for a state to open before it returns the progress instead. */
const OPEN_WAIT_MS = 100;

/**
 * An LRU cache of open states. A state (`Moment`) is a cluster's keyspace at one point in time, restored from the backups, with an id such
 * as `48210377@2` (revision@timeline). Only one state is being opened at a time, because opening it restores a database.
 */
export class OpenedMoments implements AsyncDisposable {
  readonly #cache: MomentCacheOptions;
  readonly #cancel = new AbortController();
  /** The open states, by cluster and id. The most recently used entry is last. */
  readonly #opened = new Map<string, Opened>();
  /** Settles when the most recently requested state has opened or failed. The next opening waits for it. */
  #lastOpening: Promise<unknown> = Promise.resolve();

  constructor(cache: MomentCacheOptions) {
    this.#cache = cache;
  }

  /** Starts opening the state if it is not open, and returns the progress. A failure is thrown once, and the next call tries again. */
  async progress(source: ClusterSource, id: string): Promise<OpenProgress> {
    const opened = this.#findOrOpen(source, id);
    try {
      // Wait briefly, which is long enough for a cached state to open. If opening fails after this wait, the error is kept, and the next
      // call throws it. Without the kept error, the next call would start opening the state again and never report the failure.
      await withTimeout(opened.moment, OPEN_WAIT_MS);
    } catch (error) {
      this.#opened.delete(opened.name);
      throw error;
    }
    const { isOpen, bytesDone, bytesTotal } = opened;
    return { isOpen, bytesDone, bytesTotal };
  }

  /** Runs `read`, and keeps the state open until it has finished. */
  async use<Result>(
    source: ClusterSource,
    id: string,
    read: (moment: StoredMoment) => Promise<Result>,
  ): Promise<Result> {
    const opened = this.#findOrOpen(source, id);
    opened.readers++;
    try {
      return await read(await this.#momentOf(opened));
    } catch (error) {
      if (isEtcdOpsError(error, 'OBJECT_DAMAGED')) {
        // Remove the damaged state from the cache. The next call then restores the state again, from other backup files if there are any.
        if (this.#opened.get(opened.name) === opened) this.#opened.delete(opened.name);
        opened.isDamaged = true;
      }
      throw error;
    } finally {
      opened.readers--;
      // A damaged state is no longer in the cache, so its last reader closes it.
      if (opened.isDamaged && opened.isOpen && opened.readers === 0) {
        await (await opened.moment)[Symbol.asyncDispose]();
      }
      await this.#evictOldest();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#cancel.abort();
    const all = [...this.#opened.values()];
    this.#opened.clear();
    await Promise.allSettled(all.map(async ({ moment }) => await (await moment)[Symbol.asyncDispose]()));
  }

  async #momentOf({ moment, name }: Opened): Promise<StoredMoment> {
    try {
      return await moment;
    } catch (error) {
      this.#opened.delete(name);
      throw error;
    }
  }

  /** Returns the entry of a state, and moves it to the end of the cache. Starts opening the state if it has no entry. */
  #findOrOpen(source: ClusterSource, id: string): Opened {
    const name = `${source.facts.name}\n${id}`;
    const known = this.#opened.get(name);
    const entry = known ?? this.#startOpening(source, id, name);
    this.#opened.delete(name);
    this.#opened.set(name, entry);
    return entry;
  }

  #startOpening(source: ClusterSource, id: string, name: string): Opened {
    const { signal } = this.#cancel;
    const entry = { name, isOpen: false, hasFailed: false, isDamaged: false, bytesDone: 0, bytesTotal: 0, readers: 0 };
    const onProgress = (_phase: string, bytesDone: number, bytesTotal: number): void => {
      Object.assign(entry, { bytesDone, bytesTotal });
    };
    const previousOpening = this.#lastOpening;
    const open = async (): Promise<StoredMoment> => {
      await previousOpening;
      if (signal.aborted) throw cancelled();
      const moment = await source.open(parseMomentId(id), { cache: this.#cache, signal, onProgress });
      entry.isOpen = true;
      return moment;
    };
    const moment = open();
    this.#lastOpening = moment.catch(() => (entry.hasFailed = true));
    return Object.assign(entry, { moment });
  }

  async #evictOldest(): Promise<void> {
    for (const [name, { isOpen, hasFailed, readers, moment }] of this.#opened) {
      if (this.#opened.size <= OPEN_STATES_MAX) return;
      const isStillOpening = !(isOpen || hasFailed);
      if (isStillOpening || readers > 0) continue;
      this.#opened.delete(name);
      if (isOpen) await (await moment)[Symbol.asyncDispose]();
    }
  }
}
