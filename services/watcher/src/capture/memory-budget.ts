/**
 * Limits the total memory that all watches of one watcher process use, so that the process does not run out of memory when many clusters
 * catch up at once. The budget has two parts:
 * - The HTTP/2 flow-control windows contain data that etcd has sent, but a watch has not yet read. This part is divided evenly among the
 *   clusters.
 * - The buffers contain data that a watch has read, but NATS has not yet acknowledged. Each watch reserves buffer space when it needs it
 *   (see `WatchMemory`).
 */
import { FLOW_CONTROL_WINDOW_BYTES } from '@etcd-ops/etcd-client';

/**
 * The fractions of the process's memory limit for flow-control windows and for buffers. The rest is for Node.js, per-cluster state, and
 * garbage that is not yet collected.
 */
const SHARE = { windows: 0.05, buffers: 0.2 };
/** The memory limit that is assumed for a process that has no limit. */
const LIMIT_BYTES_DEFAULT = 2 ** 30;
/** The default window size of HTTP/2. */
const WINDOW_BYTES_MIN = 64 * 1024;

/** The part of the memory budget that one watch has reserved. Disposing of the reservation releases the memory. */
export interface Reservation extends Disposable {
  readonly bytes: number;
  /** Changes the reserved size immediately, or returns false if the budget does not have enough free memory. */
  tryResize(bytes: number): boolean;
  /** Releases all reserved memory, and waits until the new size is available or the reservation is disposed of. */
  request(bytes: number): Promise<void>;
}

interface Request {
  bytes: number;
  grant: () => void;
}

export class MemoryBudget {
  readonly #windowsBytes: number;
  readonly #buffersBytes: number;
  readonly #clusterCount: () => number;
  /**
   * The waiting requests for memory, smallest first. With this order, a cluster with a single large write does not wait until other
   * clusters have caught up.
   */
  readonly #queue: Request[] = [];
  #reservedBytes = 0;

  constructor(options: { limitBytes: number | undefined; clusterCount: () => number }) {
    const { limitBytes = LIMIT_BYTES_DEFAULT } = options;
    this.#windowsBytes = limitBytes * SHARE.windows;
    this.#buffersBytes = Math.floor(limitBytes * SHARE.buffers);
    this.#clusterCount = options.clusterCount;
  }

  /** True while a watch waits for memory. */
  get isExhausted(): boolean {
    return this.#queue.length > 0;
  }

  /** Returns the flow-control window for each watch. It is a power of two, so it seldom changes when clusters are added or removed. */
  readonly windowBytes = (): number => {
    const evenBytes = 2 ** Math.floor(Math.log2(this.#windowsBytes / this.#clusterCount()));
    return Math.max(WINDOW_BYTES_MIN, Math.min(evenBytes, FLOW_CONTROL_WINDOW_BYTES));
  };

  /** Returns an empty reservation. A request that exceeds the whole budget is capped at the budget, so that it can be granted. */
  reserve(): Reservation {
    let ownBytes = 0;
    let queued: Request | undefined;
    const resize = (bytes: number): void => {
      this.#reservedBytes += bytes - ownBytes;
      ownBytes = bytes;
    };
    const release = (): void => {
      if (queued !== undefined) this.#queue.splice(this.#queue.indexOf(queued), 1);
      queued?.grant();
      resize(0);
    };
    return {
      get bytes() {
        return ownBytes;
      },
      tryResize: (wanted) => {
        const bytes = Math.min(wanted, this.#buffersBytes);
        const isNext = bytes < (this.#queue[0]?.bytes ?? Infinity);
        if (bytes > ownBytes && !(isNext && this.#fits(bytes - ownBytes))) return false;
        resize(bytes);
        this.#grant();
        return true;
      },
      request: (wanted) =>
        new Promise((resolve) => {
          release();
          const bytes = Math.min(wanted, this.#buffersBytes);
          const grant = (): void => {
            queued = undefined;
            resize(bytes);
            resolve();
          };
          queued = { bytes, grant };
          this.#queue.splice(this.#queue.findLastIndex((other) => other.bytes <= bytes) + 1, 0, queued);
          this.#grant();
        }),
      [Symbol.dispose]: () => {
        release();
        this.#grant();
      },
    };
  }

  #fits(bytes: number): boolean {
    return this.#reservedBytes + bytes <= this.#buffersBytes;
  }

  #grant(): void {
    while (this.#queue[0] !== undefined && this.#fits(this.#queue[0].bytes)) this.#queue.shift()!.grant();
  }
}
