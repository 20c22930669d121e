import type { FileHandle } from 'node:fs/promises';
import { currentPace, paceFor, PIECE_BYTES_MIN, type DiskPace } from '../disk/disk-pace.ts';
import { sharesDeviceWithEtcd } from '../disk/etcd-disk.ts';

/**
 * The number of bytes written between two syncs. A larger amount would delay the following writes, and a smaller amount would cause more
 * file system commits.
 */
const SYNC_BYTES = 32 * 1024 * 1024;
/**
 * A throttled job may keep writing during a sync only on a fast disk. A disk counts as fast if the throttle allows this many bytes between
 * two syncs.
 */
const OVERLAP_BYTES_MIN = 4 * PIECE_BYTES_MIN;

/** Syncs a file repeatedly while it is being written, so that the final sync is short. It respects the job's I/O throttle. */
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

  /** Reports the position up to which the file has been written. The call waits only if the job is throttled, and never rejects. */
  async reached(position: number): Promise<void> {
    const pace = this.#pace;
    const bytes = position - this.#syncedFrom;
    if (pace !== undefined) {
      // Sync slightly before the throttle's limit is reached. Writes seldom add up to exactly that limit, and one more write could double
      // the amount to sync.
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
    // On a slow disk, stop writing until the sync ends. Otherwise the sync would also flush the newly written data, and would take too
    // long.
    if (pace !== undefined && pace.pieceBytes < OVERLAP_BYTES_MIN) await this.#syncing;
  }

  /** Waits for the sync in flight, after which the file may be closed. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#syncing;
  }

  /**
   * Throws if any background sync failed. This check is needed because the kernel reports a failed write only once, so the final sync may
   * succeed although data was lost.
   */
  async finish(): Promise<void> {
    await this.#syncing;
    if (this.#failure !== undefined) throw this.#failure;
  }
}

/**
 * Returns whether to sync a file while it is being written. A throttled job also syncs temporary files, because the kernel would otherwise
 * write them in one burst.
 */
export function isSyncedBehind(path: string, { isDurable }: { isDurable?: boolean | undefined }): boolean {
  return isDurable !== false || (currentPace() !== undefined && sharesDeviceWithEtcd(path) !== 'no');
}
