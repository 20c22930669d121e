import { ERROR_CODES, isEtcdOpsError, restorableRanges, type FullEntry, type StoredHistory } from '@etcd-ops/core';
import { applyRestoreToFile } from '../restore/apply-restore.ts';
import { planClusterRestore } from '../restore/plan-restore.ts';
import type { RestoreBackups } from '../restore/restore-request.ts';

const UNUSABLE_BACKUP_EXIT_CODES: readonly number[] = [
  ERROR_CODES.OBJECT_DAMAGED.exit,
  ERROR_CODES.REVISION_NOT_RESTORABLE.exit,
];

/**
 * Provides the backups to the code that repairs a damaged data directory. Returns undefined if the cluster has no backups here. The
 * result's `restore` function writes one revision of the cluster's newest timeline as a snapshot file. It returns false if that revision is
 * damaged or missing.
 */
export function storedHistory(
  backups: RestoreBackups | undefined,
  clusterId: bigint | undefined,
  signal: AbortSignal,
): StoredHistory | undefined {
  if (backups?.kind !== 'repository') return undefined;
  const newest = restorableRanges(backups.inventory).at(-1);
  const { fulls = [] } = backups.inventory.timelines.find(({ timeline }) => timeline === newest?.timeline) ?? {};
  if (newest === undefined || !fulls.some((full) => isOfCluster(full, clusterId))) return undefined;
  return {
    revision: newest.to,
    async restore(path, { revision, history }) {
      try {
        await using planned = await planClusterRestore(
          {
            to: { kind: 'revision', timeline: newest.timeline, revision },
            bump: false,
            ...(history !== undefined && { keepHistory: history }),
          },
          { backups, signal },
        );
        // The result is only used for a salvage, so Kubernetes' encryption keys are not checked.
        await applyRestoreToFile({ ...planned, keyEvidence: { kind: 'none' } }, path, { signal });
        return true;
      } catch (error) {
        if (isEtcdOpsError(error) && UNUSABLE_BACKUP_EXIT_CODES.includes(error.exitCode)) return false;
        throw error;
      }
    },
  };
}

/** Returns whether a full snapshot may be from this cluster. An imported snapshot has the cluster id 0 if the real id was unknown. */
export function isOfCluster({ manifest }: FullEntry, clusterId: bigint | undefined): boolean {
  return clusterId === undefined || [0n, clusterId].includes(BigInt(`0x${manifest.clusterId}`));
}
