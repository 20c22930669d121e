import { chains, monotonicMs, systemClock } from '@etcd-ops/core';
import type { BackupRepository } from '../reads/read-context.ts';
import { waitMsOf, type LocalRollbackContext, type RollbackRequest } from './rollback-request.ts';

const POLL_MS = 500;
/**
 * How long to wait if the repository has no delta yet, because a daemon may have just started. The wait is a little longer than the default
 * delta interval.
 */
const FIRST_DELTA_MS = 25_000;

/** The end of the backups in the cluster's newest timeline. */
export interface BackupsEnd {
  timeline: number;
  /** The newest restorable revision. */
  revision: number;
  hasDeltas: boolean;
  /** Returns the first restorable revision at or after the given revision. */
  restorableFrom: (revision: number) => number;
}

export function endOfBackups({ inventory }: BackupRepository): BackupsEnd {
  const newest = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  const allChains = newest === undefined ? [] : chains(newest);
  return {
    timeline: newest?.timeline ?? 0,
    revision: Math.max(0, ...allChains.map(({ to }) => to)),
    hasDeltas: newest !== undefined && newest.deltas.length > 0,
    restorableFrom: (revision) =>
      Math.min(...allChains.filter(({ to }) => to >= revision).map(({ from }) => Math.max(from, revision))),
  };
}

/** Polls the repository until the backups include `revision`, and returns their end. After a timeout, that end is below `revision`. */
export async function awaitBackups(
  revision: number,
  request: RollbackRequest,
  context: LocalRollbackContext,
): Promise<BackupsEnd> {
  const { backups, signal, onProgress, beforeWait } = context;
  // The argument asks for a repository that can be searched. With it, the result is never undefined.
  const readEnd = async (): Promise<BackupsEnd> => endOfBackups((await backups.repository(true))!);
  let end = await readEnd();
  if (end.revision < revision) await beforeWait?.();
  const endsMs = monotonicMs() + Math.min(waitMsOf(request), end.hasDeltas ? Infinity : FIRST_DELTA_MS);
  if (end.revision < revision) onProgress?.({ phase: 'await-backups' });
  while (end.revision < revision && monotonicMs() < endsMs) {
    await backups.flush?.();
    await systemClock.sleep(POLL_MS, signal);
    end = await readEnd();
  }
  return end;
}
