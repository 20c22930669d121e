import {
  isEtcdOpsError,
  makeScratch,
  orError,
  restorableRanges,
  verifyRepository,
  type HashKVResult,
} from '@etcd-ops/core';
import type { Fact } from '@etcd-ops/health/members';
import type { RestoreBackups } from '../restore/restore-request.ts';

export interface BackupsContext {
  signal: AbortSignal;
  openBackups: () => Promise<RestoreBackups>;
  /** The temporary directory in which the comparison builds a database from the backups. */
  tempDir?: string | undefined;
}

/**
 * Checks a member's data against the backups. This is used when there is no majority of members to compare with. It restores the newest
 * backup in a temporary folder, and compares the HashKV of the restored data and of the member at that backup's revision. `yes` means that
 * they are equal.
 * @param hashAt Returns the HashKV of the member at a revision.
 */
export async function compareWithBackups(
  backups: RestoreBackups | undefined,
  hashAt: (revision: number) => Promise<HashKVResult>,
  { signal, tempDir }: Omit<BackupsContext, 'openBackups'>,
): Promise<Omit<Fact, 'atMs'>> {
  const backupsEnd = backups?.kind === 'repository' ? restorableRanges(backups.inventory).at(-1)?.to : undefined;
  if (backups?.kind !== 'repository' || backupsEnd === undefined) {
    return { value: 'unknown', reason: { en: 'there is no backup', zh: '没有备份' } };
  }
  const { store, inventory, identities } = backups;
  const comparison = await orError(async () => {
    const { hash, revision, compactRevision } = await hashAt(backupsEnd);
    await using scratch = await makeScratch(tempDir);
    const { proofs } = await verifyRepository({
      store,
      inventory,
      identities,
      depth: 'prove',
      scope: { kind: 'newest' },
      // etcd reports -1 as the compact revision of a member that was never compacted.
      clusterHashes: [{ with: 'cluster', hash, revision, compactRevision: compactRevision > 0 ? compactRevision : -1 }],
      // Compare with the member's hash only, and not with stored witnesses.
      witnessesMax: 0,
      scratchDir: scratch.path,
      signal,
    });
    return proofs.flatMap(({ comparisons = [] }) => comparisons).find((one) => one.with === 'cluster');
  });
  if (isEtcdOpsError(comparison) || comparison === undefined || comparison.outcome === 'unusable') {
    const why =
      (isEtcdOpsError(comparison) ? comparison.message : comparison?.reason) ??
      'the backups cannot be read on this machine';
    const reason = {
      en: `its data cannot be compared with the backups at revision ${backupsEnd}: ${why}`,
      zh: `无法在 revision ${backupsEnd} 与备份比较（${why}）`,
    };
    return { value: 'unknown', reason };
  }
  return comparison.outcome === 'equal'
    ? {
        value: 'yes',
        reason: {
          en: `its data matches the backups up to revision ${backupsEnd}`,
          zh: `截至 revision ${backupsEnd}，其数据与备份相同`,
        },
      }
    : {
        value: 'no',
        reason: {
          en: `its data differs from the backups at revision ${backupsEnd}`,
          zh: `在 revision ${backupsEnd}，其数据与备份不同`,
        },
      };
}
