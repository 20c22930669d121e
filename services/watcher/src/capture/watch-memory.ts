import type { FrameGatherer } from './frame-gatherer.ts';
import type { MemoryBudget, Reservation } from './memory-budget.ts';

/** A watch holds this much without a reservation, so the ordinary writes of a cluster never wait for other clusters. */
const UNRESERVED_BYTES = 128 * 1024;
/** Rows are copied while a response is assembled, and again by the client of NATS. By default, etcd accepts values of up to 1.5 MiB. */
export const COPIES_BYTES_MAX = 4 * 2 ** 20;

export interface WatchMemoryOptions {
  budget: MemoryBudget;
  gatherer: FrameGatherer;
  gatheredBytesMax: number;
  /** Returns the limit for responses that wait for their turn while a backlog is fetched in segments, and otherwise 0. */
  segmentsBytes: () => number;
  /** Reports that the watch waits until NATS has acknowledged its own rows, and that this wait has ended. */
  onPressure: (paused: boolean) => void;
}

/**
 * Keeps one watch within the watcher's `MemoryBudget`. Before a response is read, the watch reserves all that the response can need. If the
 * budget has no room, the watch first waits until its own rows are published, and then queues for memory. No watch queues while it holds
 * memory, so watches cannot deadlock.
 */
export class WatchMemory implements Disposable {
  readonly #options: WatchMemoryOptions;
  readonly #reservation: Reservation;
  /** The size of the response that is arriving, or that waits to be read. */
  #responseBytes = 0;
  /** It is set while a response waits for the watch's own rows. */
  #afterOwnRows: (() => void) | undefined;
  #isQueued = false;

  constructor(options: WatchMemoryOptions) {
    this.#options = options;
    this.#reservation = options.budget.reserve();
  }

  /** True while the watch waits for memory that other clusters hold. */
  get isQueued(): boolean {
    return this.#isQueued;
  }

  /** True if this watch holds memory while another waits for some. */
  get delaysOthers(): boolean {
    return this.#options.budget.isExhausted && this.#reservation.bytes > 0;
  }

  /** Returns nothing if a response of this size may be read now, and otherwise a promise that resolves when it may. */
  admit(responseBytes: number): Promise<void> | undefined {
    this.#responseBytes = responseBytes;
    return this.#tryAdmit() ? undefined : this.#awaitRoom();
  }

  responseEnded(): void {
    this.#responseBytes = 0;
    this.release();
  }

  /** Ends a wait. The rows that were delivered keep their memory until they are published. */
  watchEnded(): void {
    if (this.#isQueued) this.#reservation[Symbol.dispose]();
    this.#isQueued = false;
    this.responseEnded();
  }

  /** Gives back what the watch no longer needs. */
  release(): void {
    if (this.#isQueued) return;
    const { bytes } = this.#reservation;
    const neededBytes = this.#neededBytes();
    if (neededBytes < bytes) this.#reservation.tryResize(neededBytes);
    if (bytes > 0 && neededBytes === 0) this.#options.gatherer.freeIfEmpty();
    this.#afterOwnRows?.();
  }

  [Symbol.dispose](): void {
    this.watchEnded();
    this.#reservation[Symbol.dispose]();
  }

  #tryAdmit(): boolean {
    // The rest of a revision must arrive before any of it can be published, however large it is.
    return this.#reservation.tryResize(this.#neededBytes()) || this.#options.gatherer.hasPartialRevision;
  }

  async #awaitRoom(): Promise<void> {
    const { gatherer, onPressure } = this.#options;
    if (gatherer.unpublishedBytes > 0) {
      onPressure(true);
      await new Promise<void>((resolve) => {
        this.#afterOwnRows = () => {
          if (this.#mayGoOn()) resolve();
        };
      });
      this.#afterOwnRows = undefined;
      onPressure(false);
      if (this.#responseBytes === 0 || this.#tryAdmit()) return;
    }
    gatherer.freeIfEmpty();
    this.#isQueued = true;
    await this.#reservation.request(this.#neededBytes());
    this.#isQueued = false;
  }

  #mayGoOn(): boolean {
    return this.#responseBytes === 0 || this.#options.gatherer.unpublishedBytes === 0 || this.#tryAdmit();
  }

  #neededBytes(): number {
    const { gatherer, gatheredBytesMax, segmentsBytes } = this.#options;
    // Segments arrive in any order, so all their memory is reserved at once.
    if (segmentsBytes() > 0) return segmentsBytes() + gatheredBytesMax + COPIES_BYTES_MAX;
    const rowBytes = gatherer.unpublishedBytes + this.#responseBytes;
    if (rowBytes <= UNRESERVED_BYTES) return 0;
    const gatheredBytes = Math.max(gatherer.unpublishedBytes, Math.min(rowBytes, gatheredBytesMax));
    return gatheredBytes + Math.min(2 * rowBytes, COPIES_BYTES_MAX);
  }
}
