import type { FrameGatherer } from './frame-gatherer.ts';
import type { MemoryBudget, Reservation } from './memory-budget.ts';

/** A watch may use this much memory without a reservation, so that capturing ordinary writes never waits for other clusters. */
const UNRESERVED_BYTES = 128 * 1024;
/**
 * The extra memory for copies of keys and values. They are copied when a response is assembled, and again by the NATS client. By default,
 * etcd accepts values of up to 1.5 MiB.
 */
export const COPIES_BYTES_MAX = 4 * 2 ** 20;

export interface WatchMemoryOptions {
  budget: MemoryBudget;
  gatherer: FrameGatherer;
  gatheredBytesMax: number;
  /** Returns the memory limit for buffered responses while past revisions are fetched with segments. At other times it returns 0. */
  segmentsBytes: () => number;
  /** Called with true when the watch pauses until NATS has acknowledged its buffered changes, and with false when it resumes. */
  onPressure: (paused: boolean) => void;
}

/**
 * Keeps one watch within the watcher's `MemoryBudget`. Before the watch reads a response, it reserves all memory that the response can
 * need. If the budget is exhausted, the watch waits until the changes that it has buffered are published. Only then does it queue for more
 * memory. Because a queued watch never holds reserved memory, watches cannot deadlock.
 */
export class WatchMemory implements Disposable {
  readonly #options: WatchMemoryOptions;
  readonly #reservation: Reservation;
  /** The size of the response that is arriving, or that waits to be read. */
  #responseBytes = 0;
  /** The callback that resumes reading. It is set while a response has to wait until this watch's buffered changes are published. */
  #onRowsPublished: (() => void) | undefined;
  #isQueued = false;

  constructor(options: WatchMemoryOptions) {
    this.#options = options;
    this.#reservation = options.budget.reserve();
  }

  /** True while this watch waits for memory that other clusters are using. */
  get isQueued(): boolean {
    return this.#isQueued;
  }

  /** True if this watch has memory reserved while another watch is waiting for memory. */
  get delaysOthers(): boolean {
    return this.#options.budget.isExhausted && this.#reservation.bytes > 0;
  }

  /** Returns undefined if a response of this size may be read now. Otherwise it returns a promise that resolves when reading is allowed. */
  admit(responseBytes: number): Promise<void> | undefined {
    this.#responseBytes = responseBytes;
    return this.#tryAdmit() ? undefined : this.#awaitMemory();
  }

  responseEnded(): void {
    this.#responseBytes = 0;
    this.release();
  }

  /** Stops waiting for memory, because the watch has ended. Its changes keep their memory until they are published. */
  watchEnded(): void {
    // Disposing of a queued reservation withdraws its request.
    if (this.#isQueued) this.#reservation[Symbol.dispose]();
    this.#isQueued = false;
    this.responseEnded();
  }

  /** Releases the memory that the watch no longer needs. */
  release(): void {
    if (this.#isQueued) return;
    const { bytes } = this.#reservation;
    const neededBytes = this.#neededBytes();
    if (neededBytes < bytes) this.#reservation.tryResize(neededBytes);
    if (bytes > 0 && neededBytes === 0) this.#options.gatherer.freeIfEmpty();
    this.#onRowsPublished?.();
  }

  [Symbol.dispose](): void {
    this.watchEnded();
    this.#reservation[Symbol.dispose]();
  }

  #tryAdmit(): boolean {
    // Always admit the rest of a partly received revision, however large it is, because no part of a revision can be published before all
    // of it has arrived.
    return this.#reservation.tryResize(this.#neededBytes()) || this.#options.gatherer.hasPartialRevision;
  }

  async #awaitMemory(): Promise<void> {
    const { gatherer, onPressure } = this.#options;
    if (gatherer.unpublishedBytes > 0) {
      onPressure(true);
      await new Promise<void>((resolve) => {
        this.#onRowsPublished = () => {
          if (this.#mayStopWaiting()) resolve();
        };
      });
      this.#onRowsPublished = undefined;
      onPressure(false);
      // A response size of 0 means that the watch has ended in the meantime.
      if (this.#responseBytes === 0 || this.#tryAdmit()) return;
    }
    gatherer.freeIfEmpty();
    this.#isQueued = true;
    await this.#reservation.request(this.#neededBytes());
    this.#isQueued = false;
  }

  #mayStopWaiting(): boolean {
    return this.#responseBytes === 0 || this.#options.gatherer.unpublishedBytes === 0 || this.#tryAdmit();
  }

  #neededBytes(): number {
    const { gatherer, gatheredBytesMax, segmentsBytes } = this.#options;
    // When past revisions are fetched with segments, the responses arrive in any order. The memory for all of them is therefore reserved at
    // once.
    if (segmentsBytes() > 0) return segmentsBytes() + gatheredBytesMax + COPIES_BYTES_MAX;
    const rowBytes = gatherer.unpublishedBytes + this.#responseBytes;
    if (rowBytes <= UNRESERVED_BYTES) return 0;
    // Reserve for the buffered rows, up to the size at which the watch pauses, and for two copies of them.
    const gatheredBytes = Math.max(gatherer.unpublishedBytes, Math.min(rowBytes, gatheredBytesMax));
    return gatheredBytes + Math.min(2 * rowBytes, COPIES_BYTES_MAX);
  }
}
