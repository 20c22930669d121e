import type { FileHandle } from 'node:fs/promises';
import { currentPace, paceFor, PIECE_BYTES_MIN, type DiskPace } from '../disk/disk-pace.ts';
import { sharesDeviceWithEtcd } from '../disk/etcd-disk.ts';

/** The bytes written between two syncs. More would delay the following writes, and fewer would cause more file system commits. */
const SYNC_BYTES = 32 * 1024 * 1024;
/**
 * A throttled job may keep writing during a sync only if the disk is fast. The throttle allows more data between two syncs on a faster
 * disk. The disk counts as fast once that amount has reached this many bytes.
 */
const OVERLAP_BYTES_MIN = 4 * PIECE_BYTES_MIN;

/** Syncs a file repeatedly while it is being written, so that the final sync is short. It respects the job's I/O throttle. */
export class SyncBehind implements AsyncDisposable {
  readonly #file: FileHandle;
  readonly #pace: DiskPace | undefined;
  /** The sync in flight. It stays set after a failure, so that no further sync is started. */
  #syncing: Promise<unknown> | undefined;
  #unsyncedFrom: number;
  #failure: Error | undefined;

  /** `from` is the position at which the writes begin. */
  constructor(file: FileHandle, from = 0) {
    this.#unsyncedFrom = from;
    this.#file = file;
    this.#pace = paceFor(file);
  }

  /** Reports the position up to which the file has been written. The call waits only if the job is throttled, and never rejects. */
  async reached(position: number): Promise<void> {
    const pace = this.#pace;
    const bytes = position - this.#unsyncedFrom;
    if (pace !== undefined) {
      // The throttle limits how much is written between two syncs. Sync slightly before that limit is reached, because writes seldom add up
      // to exactly the limit, and one more write could double the amount to sync.
      if (bytes < pace.pieceBytes - PIECE_BYTES_MIN / 4) return;
      await this.#syncing;
      await pace.rest();
    } else if (bytes < SYNC_BYTES) return;
    if (this.#syncing !== undefined) return;
    this.#unsyncedFrom = position;
    this.#syncing = (pace?.sync(this.#file, bytes) ?? this.#file.datasync()).then(
      () => (this.#syncing = undefined),
      (error: unknown) => {
        this.#failure ??= error instanceof Error ? error : new Error(String(error));
      },
    );
    // On a slow disk, stop writing until the sync ends. Otherwise the sync would also flush the newly written data, and would take too
    // long.
    if (pace !== undefined && pace.pieceBytes < OVERLAP_BYTES_MIN) await this.#syncing;
  }

  /** Waits for the sync in flight, after which the file may be closed. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#syncing;
  }

  /** Throws if a background sync failed. The kernel reports a failed write only once, so the final sync may succeed despite the loss. */
  async finish(): Promise<void> {
    await this.#syncing;
    if (this.#failure !== undefined) throw this.#failure;
  }
}

/**
 * Returns whether to sync a file repeatedly while it is being written. If the job's I/O is throttled, even temporary files are synced.
 * Otherwise the kernel would flush them to disk in one large burst.
 */
export function isSyncedBehind(path: string, { isDurable }: { isDurable?: boolean | undefined }): boolean {
  return isDurable !== false || (currentPace() !== undefined && sharesDeviceWithEtcd(path) !== 'no');
}
