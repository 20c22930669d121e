import type { FileHandle } from 'node:fs/promises';
import { currentPace } from '../../disk/disk-pace.ts';
import { BESIDE_BYTES_MIN, copyBeside, type CopyBesideOptions } from '../../file-io/copy-beside.ts';
import { SyncBehind } from '../../file-io/sync-behind.ts';
import type { RunChecker } from '../../base/run-checksums.ts';
import type { FullCheck } from './full-check.ts';
import { SpaceGuard } from '../../disk/space-guard.ts';

export interface CopyByRunsOptions extends Pick<CopyBesideOptions, 'bytes' | 'writtenBytes' | 'busyUntil' | 'signal'> {
  /** The path of the target file. It is omitted if the source is only verified. */
  path?: string;
  /** Start to sync the file while it is written; default: true. */
  isDurable?: boolean | undefined;
  onBytes?: ((bytes: number) => void) | undefined;
}

/**
 * Returns whether to copy and verify a file on worker threads. The threads are started only for a large file that has CRCs, and they cannot
 * be used with I/O throttling.
 */
export function isCopiedByRuns(check: FullCheck, bytes: number): check is FullCheck & { runs: RunChecker } {
  return check.runs?.pieceBytes !== undefined && bytes >= BESIDE_BYTES_MIN && currentPace() === undefined;
}

/**
 * Copies a large file on worker threads, and checks each run against its CRC. The caller checks the last run with `runs.finish()`. Returns
 * the number of bytes read.
 */
export async function copyByRuns(
  source: FileHandle,
  target: FileHandle,
  runs: RunChecker,
  { path, bytes, writtenBytes, busyUntil, signal, isDurable = true, onBytes }: CopyByRunsOptions,
): Promise<number> {
  await using syncing = isDurable ? new SyncBehind(target) : undefined;
  const spaceGuard = path === undefined ? undefined : SpaceGuard.around(path);
  let done = 0;
  await copyBeside(source, target, {
    bytes,
    writtenBytes,
    pieceBytes: runs.pieceBytes!,
    busyUntil,
    signal,
    onPiece: (piece) => {
      runs.addSum(piece.crc32, piece.bytes);
      done += piece.bytes;
      spaceGuard?.wrote(piece.bytes);
      void syncing?.reached(done);
      onBytes?.(done);
    },
  });
  await syncing?.finish();
  return done;
}
