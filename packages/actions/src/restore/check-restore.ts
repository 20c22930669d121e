import { refuseOccupiedMember } from '@etcd-ops/core';
import type { MemberPlan } from './member-directories.ts';
import type { PlannedRestore } from './plan-restore.ts';

export interface RestoreChecks {
  /** Whether to check that the target directories are unused. It is set if the directories are on this host. */
  directories: boolean;
  /** Whether to check that a key can decrypt the backups. Showing a plan requires no key. */
  identity: boolean;
}

/**
 * Runs the restore engine's own checks without writing anything, and throws the errors that `applyClusterRestore` would throw.
 * @throws EtcdOpsError USAGE, TARGET_OCCUPIED, IDENTITY_MISSING, and errors of the store.
 */
export async function checkRestore(
  { bumped, wanted, checkOptions, checkIdentity }: PlannedRestore,
  { members: dataDirs, initialCluster, token }: MemberPlan,
  checks: RestoreChecks,
): Promise<void> {
  if (checks.directories) {
    checkOptions?.({ dataDirs, initialCluster, token, target: wanted.target, bumpRevision: bumped?.by });
    for (const member of dataDirs) await refuseOccupiedMember(member);
  }
  if (checks.identity) await checkIdentity?.();
}
