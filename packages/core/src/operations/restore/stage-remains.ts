import { randomUUID } from 'node:crypto';
import { lstat, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';
import { systemErrorCode } from '../../storage/common/local-errors.ts';
import { StageLock, isAtWork, MARKER, readMarker, type StageMarker } from './stage-marker.ts';

/**
 * Matches the names that a restore may leave in its working directory, besides the marker file. `content-*` is the result that was being
 * built, and `gone-*` is an entry that was being deleted.
 */
const LEFTOVER_NAME = /^(?:content|gone)-[0-9a-f-]{36}$/;

/**
 * Inspects the working directory `work`, in which a restore builds its result, for leftovers of a killed restore. Returns the content of
 * the marker file, which names the previous owner. Returns `foreign` if no restore made the path, and undefined if it does not exist.
 * @throws EtcdOpsError TARGET_OCCUPIED when a process is working there.
 */
export async function remainsAt(
  work: string,
  signal?: AbortSignal,
): Promise<Partial<StageMarker> | 'foreign' | undefined> {
  const entries = await namesIn(work);
  if (entries === undefined) return undefined;
  // The directory belongs to a restore if it has the marker file. Without it, the restore may have been killed before writing the
  // marker or after removing it, so the other names decide.
  const hasOnlyLeftovers =
    entries !== 'no directory' && entries.every((name) => name.startsWith(MARKER) || LEFTOVER_NAME.test(name));
  if (!hasOnlyLeftovers && !entries.includes(MARKER)) return 'foreign';
  const marker = await readMarker(work);
  if (await isAtWork(work, marker, { signal })) {
    throw occupied(work, `the process ${marker.pid} on ${marker.host} is restoring into it`);
  }
  return marker;
}

/**
 * Empties the working directory of a restore that appears to be dead. Each entry is renamed before it is deleted. If that restore resumes
 * after all, it therefore finds its files either complete or missing, and cannot move a half-deleted result to the final path.
 */
export async function clearRemains(work: string, kept: readonly string[]): Promise<void> {
  for (const name of await readdir(work)) {
    if (kept.includes(name)) continue;
    const gone = join(work, `gone-${randomUUID()}`);
    try {
      await rename(join(work, name), gone);
    } catch (error) {
      // The entry has been deleted or moved since the listing.
      if (systemErrorCode(error) === 'ENOENT') continue;
      throw error;
    }
    await rm(gone, { recursive: true, force: true });
  }
}

/**
 * Takes ownership of the working directory of a restore that appears to be dead, and then empties the directory. Ownership is taken first,
 * so that the other restore notices the takeover if it resumes. `left` is the content of that restore's marker file. `onStale` lets the
 * caller clean up the files that it left outside this directory.
 */
export async function inheritRemains(
  work: string,
  options: {
    lock: StageLock;
    left: Partial<StageMarker>;
    onStale: (marker: Partial<StageMarker>) => Promise<void>;
  },
): Promise<void> {
  const { lock, left, onStale } = options;
  await lock.take(left.note);
  await onStale(left);
  await clearRemains(work, lock.names);
}

/** Deletes a working directory that no process is using. Files that no restore created are kept. */
export async function removeRemains(
  work: string,
  { onStale, signal }: { onStale: (marker: Partial<StageMarker>) => Promise<void>; signal: AbortSignal | undefined },
): Promise<void> {
  const left = await remainsAt(work, signal);
  if (left === undefined || left === 'foreign') return;
  using lock = new StageLock(work, left.request);
  await inheritRemains(work, { lock, left, onStale });
  await lock.release();
}

export function occupied(path: string, rule: string): EtcdOpsError {
  return new EtcdOpsError('TARGET_OCCUPIED', { message: `${path}: ${rule}`, facts: { path } });
}

/** Lists a directory. Returns 'no directory' if the path is something else, and undefined if it does not exist. */
async function namesIn(work: string): Promise<string[] | 'no directory' | undefined> {
  try {
    return (await lstat(work)).isDirectory() ? await readdir(work) : 'no directory';
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(systemErrorCode(error) ?? '')) return undefined;
    throw error;
  }
}
