import { EtcdOpsError, type DataDirState, type RestorePlan, type RestoreTarget } from '@etcd-ops/core';
import { findListeningAddresses } from '@etcd-ops/health/members';
import type { LocalizedText } from '@etcd-ops/texts';
import type { MemberPlan } from '../restore/member-directories.ts';
import { wasRestored } from './decide.ts';

export interface SeveralOptions {
  name: string;
  allMembersLost: boolean;
  revision?: number | undefined;
  snapshot?: string | undefined;
  timeline?: number | undefined;
}

/** Returns the restore target: the newest state, or the specific point in time that the user has chosen for all members. */
export function wantedMoment({ revision, snapshot, timeline }: SeveralOptions): RestoreTarget {
  if (snapshot !== undefined) return { kind: 'snapshot', key: snapshot };
  const inTimeline = timeline === undefined ? {} : { timeline };
  return revision === undefined ? { kind: 'latest', ...inTimeline } : { kind: 'revision', revision, ...inTimeline };
}

/**
 * The advice for a member without data that may be starting for the first time. A new cluster may be backed up before all its members have
 * started. The empty directory of a member that starts late then looks like lost data.
 */
const FIRST_START = {
  en: 'If this member starts for the first time, give --initial-cluster-state=existing to the ensure command. The data directory then stays empty, and the member gets its data from the other members. Remove the flag once the member has started. ',
  zh: '若该成员是首次启动，请为 ensure 加上 --initial-cluster-state=existing：其目录保持为空，数据由其他成员发送；启动之后请去掉该参数。',
};
export const RECOVER_FROM_DIRECTORIES = {
  en: 'If most members cannot start, run `etcd-ops recover quorum` with --from-data-dir to recover the newest state from their data directories. ',
  zh: '若多数成员都无法启动，可用 `etcd-ops recover quorum` 加 --from-data-dir，取得各数据目录中仍保留的最新状态。',
};
const REPLACE_OR_ALL = {
  en: 'If the other members still have their data, start them and replace this member: run etcdctl member remove and member add, empty the data directory, and give --initial-cluster-state=existing to both the ensure command and etcd. If all members are lost, give --all-members-lost on each host.',
  zh: '若其他成员的数据还在，请启动它们并替换该成员：etcdctl member remove、member add，使用空目录，并在此处和 etcd 上都加 --initial-cluster-state=existing。若全部成员都已丢失，请为每个成员加上 --all-members-lost。',
};

/**
 * Refuses to restore one member of a cluster alone: all members must be restored together, to the same revision. A single restored member
 * would begin a new raft log. It would then apply the other members' committed entries again, although its database already holds some of
 * them. The member would silently diverge.
 *
 * The restore is refused even if the other members are unreachable. After a power failure, all of them may be about to start.
 * @throws EtcdOpsError MEMBER_ALONE
 */
export async function refuseAlone(
  { reason, found }: { reason: string; found: DataDirState['kind'] },
  {
    options,
    members,
    newest,
  }: { options: SeveralOptions; members: MemberPlan; newest: Pick<RestorePlan, 'revision' | 'timeline'> | undefined },
): Promise<void> {
  if (members.initialCluster.length === 1) return;
  const path = members.members[0]!.dataDir;
  if (!options.allMembersLost) {
    const answeringUrls = await findListeningAddresses(
      members.initialCluster.flatMap(({ name, peerUrls }) => (name === options.name ? [] : peerUrls)),
    );
    const others =
      answeringUrls.length === 0
        ? 'the other members do not answer, and their data may still exist'
        : `other members answer at ${answeringUrls.join(', ')}`;
    const firstAdvice = found === 'missing' ? FIRST_START : RECOVER_FROM_DIRECTORIES;
    throw new EtcdOpsError('MEMBER_ALONE', {
      message: `${path}: ${reason}. This member cannot be restored on its own, because ${others}`,
      remedy: { en: firstAdvice.en + REPLACE_OR_ALL.en, zh: firstAdvice.zh + REPLACE_OR_ALL.zh },
      facts: { path },
    });
  }
  // With --all-members-lost, the restore is allowed, but only to a fixed point in time, which is then the same on all hosts.
  if ((options.revision ?? options.snapshot) !== undefined) return;
  const newestHint =
    newest === undefined
      ? ''
      : `. For the newest backup, give --revision ${newest.revision} --timeline ${newest.timeline}`;
  throw new EtcdOpsError('MEMBER_ALONE', {
    message: {
      en: `${path}: ${reason}. The member was not restored, because no revision was specified. New backups may still arrive, so each member could get a different revision`,
      zh: `不能单独恢复 ${path}：备份仍在增长，各成员会得到不同的 revision`,
    },
    remedy: {
      en: `Specify the same revision for all members${newestHint}. When all members have started, remove --all-members-lost and the flags that select the revision.`,
      zh: `请为所有成员指定同一个 revision${newest === undefined ? '' : `：目前最新的是 --revision ${newest.revision} --timeline ${newest.timeline}`}。所有成员启动后，请去掉 --all-members-lost 和用于指定 revision 的参数。`,
    },
    facts: { path },
  });
}

/**
 * Warns if this member is intact while the other members are being restored, because its data would diverge from theirs. There is no
 * warning if this member was itself restored, because it then has the same data.
 */
export function besideRestoredWarnings(state: DataDirState, { allMembersLost }: SeveralOptions): LocalizedText[] {
  if (!allMembersLost || state.kind !== 'healthy' || state.facts.members === 1 || wasRestored(state.facts)) return [];
  return [
    {
      en: 'This member still has its data, so not all members are lost. Do not start it together with members that are restored from a backup. You can keep this member, and replace the lost members instead of restoring them. Alternatively, move this data directory aside and restore this member, too.',
      zh: '该成员的数据仍在，因此并非全部成员都已丢失。请勿让它与从备份恢复的成员一起启动：可以保留该成员，并更换丢失的成员，而不是从备份恢复它们；也可以移走此数据目录，把该成员也从备份恢复。',
    },
  ];
}

/**
 * Warns if a backup is newer than the requested revision, so that a `--revision` that was forgotten in a unit file does not restore an old
 * state unnoticed.
 */
export function olderStateWarnings(
  { revision }: { revision: number },
  newest: RestorePlan | undefined,
): LocalizedText[] {
  if (newest === undefined || newest.revision <= revision) return [];
  return [
    {
      en: `A newer backup exists: revision ${newest.revision} of timeline ${newest.timeline}. --revision or --snapshot is meant for this restore only, so remove the flag when all members have started.`,
      zh: `还捕获了更新的数据：最新的是时间线 ${newest.timeline} 的 revision ${newest.revision}。--revision 或 --snapshot 只用于本次恢复，请在全部成员启动后将其去掉。`,
    },
  ];
}
