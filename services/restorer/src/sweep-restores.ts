import { rmdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { readQueuedRestores } from '@etcd-ops/bus';
import {
  findKilledRestores,
  isEtcdOpsError,
  repeatEvery,
  type KilledRestore,
  removeKilledRestore,
} from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { withPinnedTargets } from './pinned-targets.ts';
import { isPending, readJob } from './read-job.ts';
import type { RestorerSettings } from './settings.ts';

/** The interval between checks of the queue. A killed worker's task stays queued for 30 s by default, so at least one check sees it. */
const IDLE_PAUSE_MS = 15_000;
const BUSY_PAUSE_MS = 2_000;
const QUEUED_MAX = 64;
/** Matches the suffix of the directory name that `request-members.ts` generates for a request without `dataDir`. */
export const DEFAULT_FOLDER = /-[0-9a-f]{8}$/;

/**
 * Deletes the partial restores of killed workers after their jobs have ended. A retry normally cleans up, but there is no retry if the job
 * was cancelled, has used all its attempts, or was finished on another host. The restore roots are searched at start-up, and whenever a
 * restore has left the queue.
 */
export function sweepPartialRestores(
  context: ServiceContext,
  { restoreRoots: roots, restorePool }: Pick<RestorerSettings, 'restoreRoots' | 'restorePool'>,
): Disposable {
  const stop = new AbortController();
  const { signal } = stop;
  let queuedIds: string[] = [];
  let isSweepDue = true;
  const sweep = async (): Promise<void> => {
    // If NATS is unreachable, it is unknown which jobs have ended, so nothing is deleted.
    const tasks = await readQueuedRestores(context.ops, restorePool, QUEUED_MAX).catch(() => undefined);
    const queuedNow = tasks?.map(({ id }) => id) ?? queuedIds;
    // A sweep is due if a task has left the queue, or might have left it unnoticed. It stays due until it has succeeded.
    isSweepDue ||= tasks === undefined || queuedIds.some((id) => !queuedNow.includes(id));
    queuedIds = queuedNow;
    if (isSweepDue && tasks !== undefined) isSweepDue = !(await sweepOnce(context, roots, signal));
  };
  const everyMs = (): number => (queuedIds.length > 0 ? BUSY_PAUSE_MS : IDLE_PAUSE_MS);
  // The loop rejects only when it is stopped.
  if (roots.length > 0) repeatEvery(sweep, { everyMs, atOnce: true, signal }).catch(() => undefined);
  return { [Symbol.dispose]: () => stop.abort() };
}

/** Deletes the partial restores of ended jobs once. Returns false if a deletion failed and must be retried. */
export async function sweepOnce(
  context: ServiceContext,
  roots: readonly string[],
  signal: AbortSignal,
): Promise<boolean> {
  let isComplete = true;
  for (const killed of await findKilledRestores(roots, signal)) {
    // `request` is the id of the job, and `work` is its staging directory.
    const facts = { taskId: killed.request, path: killed.work };
    try {
      if (!(await hasEnded(killed.request, context, signal))) continue;
      await removePartialRestore(killed, roots);
      context.logger.info('partial-restore-removed', facts);
    } catch (error) {
      signal.throwIfAborted();
      isComplete = false;
      context.logger.warn('partial-restore-left', { ...facts, error });
    }
  }
  return isComplete;
}

async function hasEnded(id: string, context: ServiceContext, signal: AbortSignal): Promise<boolean> {
  try {
    return !isPending(await readJob(id, context, { of: () => undefined }, signal));
  } catch (error) {
    // A job that cannot be found has ended. Either its record has expired, or NATS has lost its data.
    if (isEtcdOpsError(error, 'STORE_NOT_FOUND')) return true;
    throw error;
  }
}

async function removePartialRestore({ work, request }: KilledRestore, roots: readonly string[]): Promise<void> {
  const dataDir = dirname(work);
  await withPinnedTargets([{ member: '', dataDir }], roots, ([pinned]) =>
    removeKilledRestore({ work: join(pinned!.dataDir, basename(work)), request }),
  );
  // Remove the empty parent directory only if the restorer generated its name. The user may have prepared other empty directories.
  if (!DEFAULT_FOLDER.test(dirname(dataDir))) return;
  for (const folder of [dataDir, dirname(dataDir)]) await rmdir(folder).catch(() => undefined);
}
