import { open } from 'node:fs/promises';
import { EtcdOpsError } from '../../base/errors.ts';
import { BESIDE_BYTES_MIN, copyBeside } from '../../base/file-copy/copy-beside.ts';
import type { SingleRuns } from '../../base/run-checksums.ts';
import type { LowerFile } from './lower-file.ts';

/**
 * Runs a scan of all pages. The runs of a large lower file are checked on another thread meanwhile instead of before each read, so nothing
 * that the scan makes may be used before this resolves.
 * @throws EtcdOpsError OBJECT_DAMAGED naming the bytes that differ, whatever the scan made of them; DISK_FAILED, CANCELLED.
 */
export async function scanChecked(
  lower: LowerFile | undefined,
  signal: AbortSignal | undefined,
  scan: (lower: LowerFile | undefined) => Promise<void>,
): Promise<void> {
  if (lower?.runs === undefined || lower.bytes < BESIDE_BYTES_MIN) return await scan(lower);
  const { path, bytes, runs } = lower;
  for (const outcome of await Promise.allSettled([checkRuns(path, runs, signal), scan({ path, bytes })])) {
    if (outcome.status === 'rejected') throw outcome.reason;
  }
}

async function checkRuns(path: string, runs: SingleRuns, signal: AbortSignal | undefined): Promise<void> {
  const { runBytes, count } = runs;
  try {
    await using file = await open(path, 'r');
    await copyBeside(file, undefined, {
      ...{ bytes: count * runBytes, pieceBytes: runBytes, signal },
      onPiece: ({ index, bytes, crc32 }) => runs.check(index, crc32, index * runBytes + bytes),
    });
  } catch (cause) {
    if (cause instanceof EtcdOpsError) throw cause;
    throw new EtcdOpsError('DISK_FAILED', { message: `Cannot read ${path}`, facts: { path }, cause });
  }
}
