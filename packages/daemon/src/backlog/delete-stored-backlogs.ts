/**
 * Deletes the `-stored-backlog` directories, which hold etcd's values in plain text, once the backups are shown to have every change in
 * them. The name is not enough, because it stands for the digest of only one revision, and backups may have been lost since.
 */
import type { ClusterSpec } from '@etcd-ops/bus';
import { monotonicMs, repeatEvery } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import { deleteSetAside, listStoredBacklogs } from '../run/set-aside.ts';
import { compareBacklog, type BacklogComparison } from './compare-backlog.ts';

interface DeletionOptions extends Omit<BacklogComparison, 'cluster'> {
  stateDir: string;
  clusters: () => readonly ClusterSpec[];
  logger: Pick<Logger, 'info' | 'debug'>;
}

/** The pause doubles after each comparison, because a comparison may download backups, and its result seldom changes. */
const PAUSE_MS = { first: 5_000, max: 6 * 3_600_000 };

/** Compares each directory once, and returns whether any is left. It never throws. */
export async function deleteStoredBacklogs(options: DeletionOptions): Promise<boolean> {
  const { stateDir, logger, signal } = options;
  let isAnyLeft = false;
  for (const cluster of options.clusters()) {
    for (const files of await listStoredBacklogs(stateDir, cluster.name)) {
      const facts = { cluster: cluster.name, path: files.path };
      try {
        const { match } = await compareBacklog({ files, cluster: cluster.name, signal }, { ...options, cluster });
        if (match === 'same-rows') {
          await deleteSetAside(files.path);
          logger.info('backlog-deleted', facts);
          continue;
        }
      } catch (error) {
        logger.debug('backlog-failed', { ...facts, error });
      }
      isAnyLeft = true;
    }
  }
  return isAnyLeft;
}

export async function keepDeletingStoredBacklogs(options: DeletionOptions & { signal: AbortSignal }): Promise<void> {
  let [dueMs, pauseMs] = [-Infinity, PAUSE_MS.first];
  const attempt = async (): Promise<void> => {
    if (monotonicMs() < dueMs) return;
    const isAnyLeft = await deleteStoredBacklogs(options);
    pauseMs = isAnyLeft ? Math.min(2 * pauseMs, PAUSE_MS.max) : PAUSE_MS.first;
    dueMs = monotonicMs() + pauseMs;
  };
  await repeatEvery(attempt, { everyMs: PAUSE_MS.first, signal: options.signal });
}
