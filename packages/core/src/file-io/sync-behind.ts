import type { FileHandle } from 'node:fs/promises';
import { currentPace, paceFor, PIECE_BYTES_MIN, type DiskPace } from '../disk/disk-pace.ts';
import { sharesDeviceWithEtcd } from '../disk/etcd-disk.ts';

/** Bytes written between two syncs. Larger pieces delay the writes that follow them; smaller ones cost a commit each. */
const SYNC_BYTES = 32 * 1024 * 1024;
/** On a disk that is fast enough for pieces of this size, a paced job goes on writing during a sync. */
const OVERLAP_BYTES_MIN = 4 * PIECE_BYTES_MIN;

/** Syncs a file in pieces while it is written, which leaves little for the final sync. It keeps its job's pace. */
export class SyncBehind implements AsyncDisposable {
  readonly #file: FileHandle;
  readonly #pace: DiskPace | undefined;
  #syncing: Promise<unknown> | undefined;
  #syncedFrom: number;
  #failure: Error | undefined;

  /** `from` is the position at which the writes begin. */
  constructor(file: FileHandle, from = 0) {
    this.#syncedFrom = from;
    this.#file = file;
    this.#pace = paceFor(file);
  }

  /** Reports the position up to which the file is written. Only a paced job has to wait. It never rejects. */
  async reached(position: number): Promise<void> {
    const pace = this.#pace;
    const bytes = position - this.#syncedFrom;
    if (pace !== undefined) {
      // Writes are seldom exactly a piece, and waiting for one more could double it.
      if (bytes < pace.pieceBytes - PIECE_BYTES_MIN / 4) return;
      await this.#syncing;
      await pace.rest();
    } else if (bytes < SYNC_BYTES) return;
    if (this.#syncing !== undefined) return;
    this.#syncedFrom = position;
    this.#syncing = (pace?.sync(this.#file, bytes) ?? this.#file.datasync()).then(
      () => (this.#syncing = undefined),
      (error: unknown) => {
        this.#failure ??= error instanceof Error ? error : new Error(String(error));
      },
    );
    // A sync also takes along what is written while it starts, which a slow disk has no time for.
    if (pace !== undefined && pace.pieceBytes < OVERLAP_BYTES_MIN) await this.#syncing;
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

/** Whether to sync a file while it is written. A paced job syncs scratch files too, or the kernel would write them in one burst. */
export function isSyncedBehind(path: string, { isDurable }: { isDurable?: boolean | undefined }): boolean {
  return isDurable !== false || (currentPace() !== undefined && sharesDeviceWithEtcd(path) !== 'no');
}
