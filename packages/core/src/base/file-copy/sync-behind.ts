import type { FileHandle } from 'node:fs/promises';

/** Bytes written between two syncs. Larger pieces delay the writes that follow them; smaller ones cost a commit each. */
const SYNC_BYTES = 32 * 1024 * 1024;

/** Syncs a file in pieces while it is written, which leaves little for the final sync. */
export class SyncBehind implements AsyncDisposable {
  readonly #file: FileHandle;
  #syncing: Promise<unknown> | undefined;
  #syncedFrom = 0;
  #failure: Error | undefined;

  constructor(file: FileHandle) {
    this.#file = file;
  }

  /** Reports the position up to which the file is written. */
  reached(position: number): void {
    if (this.#syncing !== undefined || position - this.#syncedFrom < SYNC_BYTES) return;
    this.#syncedFrom = position;
    this.#syncing = this.#file.datasync().then(
      () => (this.#syncing = undefined),
      (error: unknown) => {
        this.#failure ??= error instanceof Error ? error : new Error(String(error));
      },
    );
  }

  /** Waits for the sync in flight, after which the file may be closed. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#syncing;
  }

  /** Throws if a sync failed: the system reports a failed delayed write only once, possibly to one of these instead of the final one. */
  async finish(): Promise<void> {
    await this.#syncing;
    if (this.#failure !== undefined) throw this.#failure;
  }
}
