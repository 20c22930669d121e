/**
 * `restore --replace` takes a stopped single etcd back in its own data directory.
 *
 * 1. `stopped-member.ts` locks the directory, and reads its owner, membership and revision.
 * 2. The plan keeps that membership, and raises the revision and the raft term above all that a client can have seen.
 * 3. `fill-member.ts` restores beside the old data, and `swap-member.ts` exchanges the two. The operator's Jobs use these two steps, too.
 *
 * The old data is never deleted, and is not moved before the new data is whole.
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
  planSafeBump,
  type RestoreAroundReport,
  Warning,
  raisedTerm,
} from '@etcd-ops/core';
import { v2Warnings } from '../applications/v2-warning.ts';
import { applyClusterRestore, type RestorePlace } from '../apply-restore.ts';
import type { MemberPlan } from '../member-directories.ts';
import type { PlannedRestore } from '../plan-restore.ts';
import type { RestoreContext } from '../restore-request.ts';
import { FILE_BUMP, isNewestState } from '../stale-watches.ts';
import { discardFill, fillMember } from './fill-member.ts';
import { asideName } from './folder-names.ts';
import type { StoppedMember } from './stopped-member.ts';
import { swapMember } from './swap-member.ts';

/** After a crash, clients have seen revisions that only the log has. etcd commits its database far more often than this. */
const UNCOMMITTED_REVISIONS_MAX = 1_000_000;

export interface InPlacePlan {
  restore: PlannedRestore;
  old: StoppedMember;
  directories: MemberPlan;
  /** The member and cluster ids to keep. Absent if neither the old data nor the backups name the member, in which case the flags apply. */
  membership: Membership | undefined;
}

/**
 * Fits a restore to the member that it replaces.
 * @param planned Has no safe bump, because the old data may need a larger one.
 * @throws EtcdOpsError MEMBER_ALONE, USAGE.
 */
export function planInPlace(planned: PlannedRestore, old: StoppedMember, given: MemberPlan): InPlacePlan {
  const membership = keptMembership(planned, old, given);
  const spec = (membership?.members ?? given.initialCluster)[0]!;
  const { dataDir, walDir } = old;
  const { plan, changes } = planned;
  const revision = raisedRevision(planned, old);
  const by = revision - plan.revision;
  return {
    old,
    membership,
    directories: {
      initialCluster: [spec],
      token: given.token,
      members: [{ spec, member: spec.name, dataDir, ...(walDir === undefined ? {} : { walDir }) }],
    },
    restore: {
      ...planned,
      plan: {
        ...plan,
        warnings: [...plan.warnings, ...oldDataWarnings(planned, old), ...v2Warnings(old.v2Keys ?? [], old)],
      },
      keyEvidence: old.database === undefined ? undefined : { kind: 'database', path: old.database },
      // An alarm of the old cluster would keep the new one from taking writes.
      changes: { ...changes, bumpRevision: by, clearAlarms: true },
      bumped: { by, revision },
    },
  };
}

/**
 * Returns the report, and the folders that now keep the old data.
 * @throws EtcdOpsError as `applyClusterRestore`; DATA_DIR_IN_USE if etcd was started meanwhile.
 */
export async function applyInPlace(
  { restore, old, directories: { members, ...cluster }, membership }: InPlacePlan,
  { owner = old.owner, sha256 = false }: Pick<RestorePlace, 'owner' | 'sha256'>,
  context: Pick<RestoreContext, 'signal' | 'onProgress'>,
): Promise<{ report: RestoreAroundReport; movedTo: string[] }> {
  const { dataDir, walDir } = old;
  const place = { id: randomBytes(4).toString('hex'), dataDir, walDir, owner };
  const report = await fillMember(place, (staged) => {
    const dataDirs = [{ member: members[0]!.member, ...staged }];
    const raftTerm = raisedTerm(Date.now(), old.term);
    return applyClusterRestore(restore, { ...cluster, dataDirs, membership, raftTerm, sha256 }, context);
  });
  try {
    await swapMember(place);
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (isEtcdOpsError(error, 'DATA_DIR_IN_USE')) {
      await discardFill(place);
    }
    throw error;
  }
  const movedTo: string[] = [];
  for (const directory of walDir === undefined ? [dataDir] : [dataDir, walDir]) {
    const aside = join(directory, asideName(place.id));
    // Start scripts that walk the data directory do so as the user of etcd.
    if (owner !== undefined) {
      await lchown(aside, owner.uid, owner.gid);
    }
    // Only an empty folder can be removed.
    await rmdir(aside).catch(() => movedTo.push(aside));
  }
  const placed = { ...report.members[0]!, dataDir, walDir: walDir ?? join(dataDir, 'member', 'wal') };
  const kept = { dataDir: join(dataDir, asideName(place.id)), walDir: walDir && join(walDir, asideName(place.id)) };
  const warnings = report.warnings.flatMap((one) => (one.id === 'v2KeysLost' ? v2Warnings(old.v2Keys!, kept) : one));
  return { report: { ...report, members: [placed], warnings }, movedTo };
}

function keptMembership(
  { recordedMembers: recorded = [], plan }: PlannedRestore,
  old: StoppedMember,
  given: MemberPlan,
): Membership | undefined {
  const members = old.members ?? recorded;
  const [own] = members;
  // A member that has lost its disk may have started as a cluster of its own.
  const isRecorded = recorded.some(({ peerUrls }) => peerUrls.some((url) => own?.peerUrls.includes(url)));
  const several = [members, given.initialCluster, isRecorded ? recorded : []].find(({ length }) => length > 1);
  if (several !== undefined) {
    throw oneOfSeveral(old.dataDir, several);
  }
  if (own === undefined) {
    if (old.hasData) {
      throw unknownMembers(old.dataDir);
    }
    return undefined;
  }
  // etcd stores the name only when the member has started.
  const member = { id: own.id, name: own.name || given.members[0]!.member, peerUrls: own.peerUrls };
  const backedUp = BigInt(`0x${plan.full.manifest.clusterId}`);
  const clusterId = old.clusterId ?? (backedUp || computeMembership([member], given.token).clusterId);
  return { clusterId, members: [member] };
}

/**
 * Chooses the revision after the bump. It must also exceed that of the old data, because the backups may have missed the bump of an earlier
 * restore.
 */
function raisedRevision({ plan: { revision }, captured, bumped }: PlannedRestore, old: StoppedMember): number {
  const reached = old.revision ?? 0;
  if (bumped !== undefined && bumped.revision <= reached) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `--bump-revision leads to revision ${bumped.revision}, but clients have already seen ${reached}`,
        zh: `--bump-revision 只提高到 revision ${bumped.revision}，而客户端已见过 ${reached}`,
      },
      remedy: {
        en: 'Omit it and --mark-compacted, because --replace raises the revision far enough.',
        zh: '请去掉它和 --mark-compacted：--replace 会把 revision 提得足够高。',
      },
    });
  }
  const safe =
    captured === undefined ? revision + FILE_BUMP : planSafeBump(captured, { revision, nowMs: Date.now() }).revision;
  return bumped?.revision ?? Math.max(safe, reached + UNCOMMITTED_REVISIONS_MAX);
}

function oldDataWarnings({ plan, captured, origin }: PlannedRestore, old: StoppedMember): Warning[] {
  const { hasData, dataDir, clusterId, revision = 0 } = old;
  if (!hasData) {
    return [new Warning('nothingReplaced', { path: dataDir })];
  }
  // An import has the id 0 if its cluster is not known.
  const [own, backedUp] = [clusterId?.toString(16), origin?.clusterId ?? '0'];
  if (own !== undefined && backedUp !== '0' && own !== backedUp) {
    return [new Warning('replacesOtherCluster', { own, backedUp })];
  }
  const isAhead = captured !== undefined && isNewestState(plan, captured) && revision > plan.revision;
  return isAhead ? [new Warning('replacesNewerData', { revision })] : [];
}

function oneOfSeveral(path: string, members: readonly MemberSpec[]): EtcdOpsError {
  const names = members.map(({ name, peerUrls }) => name || peerUrls.join(' ')).toSorted();
  return new EtcdOpsError('MEMBER_ALONE', {
    message: {
      en: `${path} belongs to one of several members (${names.join(', ')}), which cannot go back alone`,
      zh: `${path} 属于多个成员（${names.join('、')}）之一，不能单独回到过去`,
    },
    remedy: {
      en: 'Nothing was touched. `etcd-ops rollback` takes the keys of the running cluster back, and `etcd-ops restore --all-members` writes new directories for all members.',
      zh: '未改动任何内容。`etcd-ops rollback` 可回退运行中集群的 key；`etcd-ops restore --all-members` 可为所有成员生成新目录。',
    },
    facts: { path },
  });
}

function unknownMembers(path: string): EtcdOpsError {
  return new EtcdOpsError('MEMBER_ALONE', {
    message: {
      en: `Neither the damaged data in ${path} nor the backups say whether this etcd has other members`,
      zh: `无法从 ${path} 中已损坏的数据或备份得知该 etcd 是否还有其他成员`,
    },
    remedy: {
      en: 'If it has none, move the folder "member" out of there, and repeat this with the --name and --initial-cluster of etcd.',
      zh: '若没有，请把其中的 "member" 目录移走，再带上 etcd 的 --name 与 --initial-cluster 重新执行。',
    },
    facts: { path },
  });
}
