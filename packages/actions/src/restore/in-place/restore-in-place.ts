/**
 * Implements `restore --replace`, which restores a stopped single-member etcd in its existing data directory.
 *
 * 1. `stopped-member.ts` locks the directory, and reads its owner, membership and revision.
 * 2. The plan keeps that membership, and bumps the revision and the raft term above any values that a client can have seen.
 * 3. `fill-member.ts` restores into a staging folder next to the old data, and `swap-member.ts` swaps the old and the new data. The Jobs of
 *    the Kubernetes operator also use these two steps.
 *
 * The old data is never deleted, and is not moved until the new data is complete.
 */
import { randomBytes } from 'node:crypto';
import { lchown, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import {
  computeMembership,
  EtcdOpsError,
  firstFailure,
  isEtcdOpsError,
  type Membership,
  type MemberSpec,
  type RestoreAroundReport,
  Warning,
  raisedTerm,
} from '@etcd-ops/core';
import { v2Warnings } from '../applications/v2-warning.ts';
import { applyClusterRestore, type RestoreDestination } from '../apply-restore.ts';
import type { MemberPlan } from '../member-directories.ts';
import type { PlannedRestore } from '../plan-restore.ts';
import type { RestoreContext } from '../restore-request.ts';
import { withBumpFor } from '../revision-bump.ts';
import { discardFill, fillMember } from './fill-member.ts';
import { asideName } from './folder-names.ts';
import type { StoppedMember } from './stopped-member.ts';
import { swapMember } from './swap-member.ts';

export interface InPlacePlan {
  restore: PlannedRestore;
  old: StoppedMember;
  directories: MemberPlan;
  /** The member and cluster IDs to keep. Absent if neither the old data nor the backups have them. They then follow from the flags. */
  membership: Membership | undefined;
}

/**
 * Adapts a restore plan to the member whose data it replaces.
 * @throws EtcdOpsError MEMBER_ALONE, USAGE.
 */
export function planInPlace(planned: PlannedRestore, old: StoppedMember, given: MemberPlan): InPlacePlan {
  const membership = keptMembership(planned, old, given);
  const spec = (membership?.members ?? given.initialCluster)[0]!;
  const { dataDir, walDir } = old;
  const { plan } = planned;
  refuseLowBump(planned, old);
  const emptyWarnings = old.hasData ? [] : [new Warning('nothingReplaced', { path: dataDir })];
  return {
    old,
    membership,
    directories: {
      initialCluster: [spec],
      token: given.token,
      members: [{ spec, member: spec.name, dataDir, ...(walDir === undefined ? {} : { walDir }) }],
    },
    restore: {
      // The old data can be ahead of the backups, if an earlier restore bumped the revision and was never backed up.
      ...withBumpFor({ ...planned, highestSeen: old.revision }, { dataDirs: [spec], initialCluster: [spec] }),
      plan: {
        ...plan,
        warnings: [...plan.warnings, ...emptyWarnings, ...v2Warnings(old.v2Keys ?? [], old)],
      },
      keyEvidence: old.database === undefined ? undefined : { kind: 'database', path: old.database },
    },
  };
}

/**
 * Performs the in-place restore. Returns the report, and the folders to which the old data was moved.
 * @throws EtcdOpsError as `applyClusterRestore`; DATA_DIR_IN_USE if etcd was started in the meantime.
 */
export async function applyInPlace(
  { restore, old, directories: { members, ...cluster }, membership }: InPlacePlan,
  { owner = old.owner, sha256 = false }: Pick<RestoreDestination, 'owner' | 'sha256'>,
  context: Pick<RestoreContext, 'signal' | 'onProgress'>,
): Promise<{ report: RestoreAroundReport; movedTo: string[] }> {
  const { dataDir, walDir } = old;
  const target = { id: randomBytes(4).toString('hex'), dataDir, walDir, owner };
  const report = await fillMember(target, (staged) => {
    const dataDirs = [{ member: members[0]!.member, ...staged }];
    const raftTerm = raisedTerm(Date.now(), old.term);
    return applyClusterRestore(restore, { ...cluster, dataDirs, membership, raftTerm, sha256 }, context);
  });
  try {
    await swapMember(target);
  } catch (thrown) {
    const error = firstFailure(thrown);
    // The swap was refused before it changed anything, so the staged data can be deleted. After any other error, it is still needed.
    if (isEtcdOpsError(error, 'DATA_DIR_IN_USE')) {
      await discardFill(target);
    }
    throw error;
  }
  const movedTo: string[] = [];
  for (const directory of walDir === undefined ? [dataDir] : [dataDir, walDir]) {
    const aside = join(directory, asideName(target.id));
    // Give this folder to etcd's user too. Some start scripts run as that user, and traverse the whole data directory.
    if (owner !== undefined) {
      await lchown(aside, owner.uid, owner.gid);
    }
    // `rmdir` removes the folder only if it is empty, which means that there was no old data.
    await rmdir(aside).catch(() => movedTo.push(aside));
  }
  const restored = { ...report.members[0]!, dataDir, walDir: walDir ?? join(dataDir, 'member', 'wal') };
  const kept = { dataDir: join(dataDir, asideName(target.id)), walDir: walDir && join(walDir, asideName(target.id)) };
  // The warning about v2 keys must now name the folder to which the old data was moved.
  const warnings = report.warnings.flatMap((one) => (one.id === 'v2KeysLost' ? v2Warnings(old.v2Keys!, kept) : one));
  return { report: { ...report, members: [restored], warnings }, movedTo };
}

/** Returns the ids that the restored member keeps, from its old data or else from the backups. Refuses a multi-member cluster. */
function keptMembership(
  { recordedMembers: recorded = [], plan }: PlannedRestore,
  old: StoppedMember,
  given: MemberPlan,
): Membership | undefined {
  const members = old.members ?? recorded;
  const [ownMember] = members;
  // Check whether the backups list this member as part of the cluster. If the member lost its disk and restarted empty, its own data may
  // wrongly show a single-member cluster.
  const isRecorded = recorded.some(({ peerUrls }) => peerUrls.some((url) => ownMember?.peerUrls.includes(url)));
  const several = [members, given.initialCluster, isRecorded ? recorded : []].find(({ length }) => length > 1);
  if (several !== undefined) {
    throw oneOfSeveral(old.dataDir, several);
  }
  if (ownMember === undefined) {
    if (old.hasData) {
      throw unknownMembers(old.dataDir);
    }
    return undefined;
  }
  // etcd stores a member's name only after the member has started.
  const member = { id: ownMember.id, name: ownMember.name || given.members[0]!.member, peerUrls: ownMember.peerUrls };
  const backedUp = BigInt(`0x${plan.full.manifest.clusterId}`);
  // An imported backup has the cluster id 0 if the real one is unknown. The id is then derived as etcd would derive it.
  const clusterId = old.clusterId ?? (backedUp || computeMembership([member], given.token).clusterId);
  return { clusterId, members: [member] };
}

/** Refuses a bump of the user's choice that does not lead above the revision of the old data. */
function refuseLowBump({ bumped, changes }: PlannedRestore, { revision: oldRevision = 0 }: StoppedMember): void {
  if (!changes.safeBump && bumped !== undefined && bumped.revision <= oldRevision) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `--bump-revision bumps the revision only to ${bumped.revision}, but clients have already seen revision ${oldRevision}`,
        zh: `--bump-revision 只把 revision 提升到 ${bumped.revision}，而客户端已见过 revision ${oldRevision}`,
      },
      remedy: {
        en: 'Omit --bump-revision and --mark-compacted. --replace bumps the revision far enough by itself.',
        zh: '请去掉 --bump-revision 和 --mark-compacted。--replace 会自动把 revision 提升到足够高。',
      },
    });
  }
}

function oneOfSeveral(path: string, members: readonly MemberSpec[]): EtcdOpsError {
  const names = members.map(({ name, peerUrls }) => name || peerUrls.join(' ')).toSorted();
  return new EtcdOpsError('MEMBER_ALONE', {
    message: {
      en: `${path} belongs to a cluster with several members (${names.join(', ')}), and one member cannot be restored on its own`,
      zh: `${path} 属于包含多个成员（${names.join('、')}）的集群，不能只恢复其中一个成员`,
    },
    remedy: {
      en: 'Nothing was changed. To revert keys in the running cluster, use `etcd-ops rollback`. To create new data directories for all members, use `etcd-ops restore --all-members`.',
      zh: '未改动任何内容。`etcd-ops rollback` 可回退运行中集群的 key；`etcd-ops restore --all-members` 可为所有成员生成新目录。',
    },
    facts: { path },
  });
}

function unknownMembers(path: string): EtcdOpsError {
  return new EtcdOpsError('MEMBER_ALONE', {
    message: {
      en: `Cannot determine whether this etcd has other members: the data in ${path} is damaged, and the backups do not record the members`,
      zh: `无法从 ${path} 中已损坏的数据或备份得知该 etcd 是否还有其他成员`,
    },
    remedy: {
      en: 'If it is the only member, move the folder "member" out of the data directory, and run this command again with the --name and --initial-cluster that etcd uses.',
      zh: '若没有其他成员，请把 "member" 目录移出数据目录，再带上 etcd 所用的 --name 与 --initial-cluster 重新执行本命令。',
    },
    facts: { path },
  });
}
