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
  /** A backup file that the moment reads from turned out to be damaged. */
  isDamaged: boolean;
  /** Number of reads in progress. */
  readers: number;
}

/** Maximum number of open moments; each has two open files. */
const KEPT = 8;
/** How long a request waits for a moment before it returns the progress. */
const SOON_MS = 100;

/**
 * An LRU cache of open moments. A moment is a cluster's key space at one revision, restored from the backups, with an id such as
 * `48210377@2` (revision@timeline). Only one is opened at a time, because each opening restores a database.
 */
export class OpenedMoments implements AsyncDisposable {
  readonly #cache: MomentCacheOptions;
  readonly #cancel = new AbortController();
  /** The map is keyed by cluster and moment, and the most recently used entry is last. */
  readonly #opened = new Map<string, Opened>();
  #queue: Promise<unknown> = Promise.resolve();

  constructor(cache: MomentCacheOptions) {
    this.#cache = cache;
  }

  /** Starts opening the moment if it is not open, and returns the progress. A failure is thrown once; the next call tries again. */
  async progress(source: ClusterSource, id: string): Promise<OpenProgress> {
    const opened = this.#entry(source, id);
    try {
      // A cached moment opens within this time. A later failure stays for the next call, which would otherwise open the moment again.
      await withTimeout(opened.moment, SOON_MS);
    } catch (error) {
      this.#opened.delete(opened.name);
      throw error;
    }
    const { isOpen, bytesDone, bytesTotal } = opened;
    return { isOpen, bytesDone, bytesTotal };
  }

  /** Keeps the moment open until `read` has ended. */
  async use<Result>(
    source: ClusterSource,
    id: string,
    read: (moment: StoredMoment) => Promise<Result>,
  ): Promise<Result> {
    const opened = this.#entry(source, id);
    opened.readers++;
    try {
      return await read(await this.#momentOf(opened));
    } catch (error) {
      if (isEtcdOpsError(error, 'OBJECT_DAMAGED')) {
        // The next call opens it anew, from other backups if there are any.
        if (this.#opened.get(opened.name) === opened) this.#opened.delete(opened.name);
        opened.isDamaged = true;
      }
      throw error;
    } finally {
      opened.readers--;
      if (opened.isDamaged && opened.isOpen && opened.readers === 0) {
        await (await opened.moment)[Symbol.asyncDispose]();
      }
      await this.#closeOld();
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

  #entry(source: ClusterSource, id: string): Opened {
    const name = `${source.facts.name}\n${id}`;
    const known = this.#opened.get(name);
    const entry = known ?? this.#begin(source, id, name);
    this.#opened.delete(name);
    this.#opened.set(name, entry);
    return entry;
  }

  #begin(source: ClusterSource, id: string, name: string): Opened {
    const { signal } = this.#cancel;
    const entry = { name, isOpen: false, hasFailed: false, isDamaged: false, bytesDone: 0, bytesTotal: 0, readers: 0 };
    const onProgress = (_phase: string, bytesDone: number, bytesTotal: number): void => {
      Object.assign(entry, { bytesDone, bytesTotal });
    };
    const before = this.#queue;
    const open = async (): Promise<StoredMoment> => {
      await before;
      if (signal.aborted) throw cancelled();
      const moment = await source.open(parseMomentId(id), { cache: this.#cache, signal, onProgress });
      entry.isOpen = true;
      return moment;
    };
    const moment = open();
    this.#queue = moment.catch(() => (entry.hasFailed = true));
    return Object.assign(entry, { moment });
  }

  async #closeOld(): Promise<void> {
    for (const [name, { isOpen, hasFailed, readers, moment }] of this.#opened) {
      if (this.#opened.size <= KEPT) return;
      if (!(isOpen || hasFailed) || readers > 0) continue;
      this.#opened.delete(name);
      if (isOpen) await (await moment)[Symbol.asyncDispose]();
    }
  }
}
