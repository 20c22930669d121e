/**
 * The memory that all watches of one watcher share, so that no number of backlogs gets the process killed. It has two parts:
 * - The HTTP/2 windows hold what etcd has sent and a watch has not read yet. They are divided evenly among the clusters.
 * - The buffers hold what a watch has read and NATS has not acknowledged yet. A watch reserves them as it needs them (`WatchMemory`).
 */
import { FLOW_CONTROL_WINDOW_BYTES } from '@etcd-ops/etcd-client';

/** The rest of the limit is for Node.js, the state of each cluster, and garbage that is not collected yet. */
const SHARE = { windows: 0.05, buffers: 0.2 };
/** A process without a limit plans as if it had this one. */
const LIMIT_BYTES_DEFAULT = 2 ** 30;
/** The default of HTTP/2. */
const WINDOW_BYTES_MIN = 64 * 1024;

/** Memory of the budget that one watch holds, until it is disposed of. */
export interface Reservation extends Disposable {
  readonly bytes: number;
  /** Changes the size at once, or returns false if the budget has no room for the growth. */
  tryResize(bytes: number): boolean;
  /** Gives back all memory, and waits for the new size. A reservation that is disposed of meanwhile resolves, too. */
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
  /** The smallest request is first, so that one large write does not wait for the backlogs of other clusters. */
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

  /** Returns the window of each watch. It is a power of two, so that it seldom changes while clusters come and go. */
  readonly windowBytes = (): number => {
    const evenBytes = 2 ** Math.floor(Math.log2(this.#windowsBytes / this.#clusterCount()));
    return Math.max(WINDOW_BYTES_MIN, Math.min(evenBytes, FLOW_CONTROL_WINDOW_BYTES));
  };

  /** Returns an empty reservation. A size above the whole budget counts as the whole budget, so that every request can be granted. */
  reserve(): Reservation {
    let heldBytes = 0;
    let queued: Request | undefined;
    const hold = (bytes: number): void => {
      this.#reservedBytes += bytes - heldBytes;
      heldBytes = bytes;
    };
    const release = (): void => {
      if (queued !== undefined) this.#queue.splice(this.#queue.indexOf(queued), 1);
      queued?.grant();
      hold(0);
    };
    return {
      get bytes() {
        return heldBytes;
      },
      tryResize: (wanted) => {
        const bytes = Math.min(wanted, this.#buffersBytes);
        const isNext = bytes < (this.#queue[0]?.bytes ?? Infinity);
        if (bytes > heldBytes && !(isNext && this.#fits(bytes - heldBytes))) return false;
        hold(bytes);
        this.#grant();
        return true;
      },
      request: (wanted) =>
        new Promise((resolve) => {
          release();
          const bytes = Math.min(wanted, this.#buffersBytes);
          const grant = (): void => {
            queued = undefined;
            hold(bytes);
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
