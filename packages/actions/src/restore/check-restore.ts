import { refuseOccupiedMember, refusePartialBump } from '@etcd-ops/core';
import type { MemberPlan } from './member-directories.ts';
import type { PlannedRestore } from './plan-restore.ts';

export interface RestoreChecks {
  /** Checks that the target directories are free. It is set if they are on this host. */
  directories: boolean;
  /** Checks that a key decrypts the backups. A plan that is only shown needs no key. */
  identity: boolean;
  /**
   * Refuses `--safe-bump` unless all members are restored together, because separate runs would choose different revisions. A plan that is
   * only shown skips this check, so that the user can pass its number to every member.
   */
  bump: boolean;
}

/**
 * Refuses what `applyClusterRestore` would refuse, with the engine's own checks, but writes nothing.
 * @throws EtcdOpsError MEMBER_ALONE, USAGE, TARGET_OCCUPIED, IDENTITY_MISSING, and what the store throws.
 */
export async function checkRestore(
  { safeBump, bumped, wanted, checkOptions, checkIdentity }: PlannedRestore,
  { members: dataDirs, initialCluster, token }: MemberPlan,
  checks: RestoreChecks,
): Promise<void> {
  if (checks.bump && safeBump !== undefined) refusePartialBump(safeBump, { dataDirs, initialCluster });
  if (checks.directories) {
    checkOptions?.({ dataDirs, initialCluster, token, target: wanted.target, bumpRevision: bumped?.by });
    for (const member of dataDirs) await refuseOccupiedMember(member);
  }
  if (checks.identity) await checkIdentity?.();
}
