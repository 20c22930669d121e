import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, isEtcdOpsError, parseInitialCluster, type MemberSpec } from '@etcd-ops/core';
import { etcdAccess } from '@etcd-ops/service-kit';
import { orError } from '@etcd-ops/actions';
import type { ClusterToChange } from '../first-backup/cluster-to-change.ts';
import { votersOf, type ClusterFacts } from '../members/member-facts.ts';
import { describeQuorum, quorumOf } from '../members/quorum.ts';
import { readMembers } from '../members/read-members.ts';
import { say } from '../output/say.ts';
import type { RecoverQuorumOptions } from './quorum-options.ts';

export interface LastState {
  /** All members of the cluster. */
  members: MemberSpec[];
  /** Peer URLs of the members that answer on their client URLs. */
  answering: string[];
  /** Why no member could be asked for its last state. */
  unsaved?: EtcdOpsError;
}

/**
 * Backs up the live members, if any answers.
 * @throws EtcdOpsError NOTHING_TO_DO while there is a quorum; USAGE when the members are not known; as `backupFirst`.
 */
export async function saveLastState(
  target: ClusterToChange<RecoverQuorumOptions>,
  { stateDir, signal }: { stateDir: string; signal: AbortSignal },
): Promise<LastState> {
  const { options } = target;
  const { cluster, facts } = await askOldMembers(target.cluster, signal);
  if (facts instanceof EtcdOpsError) {
    say({
      en: `no old member can be asked, so the backups alone count (${facts.message})`,
      zh: `无法访问任何旧成员，只能使用备份（${facts.message}）`,
    });
    return { members: membersOf(options, undefined), answering: [], unsaved: facts };
  }
  const voters = votersOf(facts.members);
  if (quorumOf(voters).mayFail >= 0) {
    throw new EtcdOpsError('NOTHING_TO_DO', {
      message: `The cluster has a quorum: ${describeQuorum(voters).en}`,
      remedy: 'For a single lost member, run `etcd-ops recover member`.',
    });
  }
  const members = membersOf(options, facts);
  const live = facts.members.filter(({ status }) => status !== undefined);
  const answering = live.flatMap(({ peerUrls }) => peerUrls);
  if (options.plan) return { members, answering };
  const { backupFirst } = await import('../first-backup/backup-first.ts');
  const endpoints = live.flatMap(({ endpoint }) => endpoint ?? []);
  const { revision } = await backupFirst({ ...cluster, endpoints }, { ...options, stateDir, allowStale: true }, signal);
  say({
    en: `stored the last state of the live member: revision ${revision}`,
    zh: `已保存存活成员的最后状态：revision ${revision}`,
  });
  return { members, answering };
}

/**
 * Reads what the old members answer. Without a quorum etcd accepts no password, but still a client certificate.
 * @throws EtcdOpsError ETCD_NO_LOGIN when a member lives and refuses both: its last state may be newer than the backups.
 */
async function askOldMembers(
  cluster: ClusterSpec,
  signal: AbortSignal,
): Promise<{ cluster: ClusterSpec; facts: ClusterFacts | EtcdOpsError }> {
  const read = async (one: ClusterSpec): Promise<ClusterFacts | EtcdOpsError> =>
    await orError(async () => await readMembers(etcdAccess(one), { signal, hash: 'never' }));
  const facts = await read(cluster);
  if (!isEtcdOpsError(facts, 'ETCD_NO_LOGIN')) return { cluster, facts };
  const { auth: _, maintenanceAuth: __, ...withoutUser } = cluster;
  const again = cluster.tls?.certFile === undefined ? facts : await read(withoutUser);
  if (again instanceof EtcdOpsError) throw facts;
  return { cluster: withoutUser, facts: again };
}

function membersOf({ initialCluster }: RecoverQuorumOptions, facts: ClusterFacts | undefined): MemberSpec[] {
  if (initialCluster !== undefined) return parseInitialCluster(initialCluster);
  const known = facts?.members.filter(({ name, isLearner }) => name !== '' && !isLearner) ?? [];
  if (known.length > 0) return known.map(({ name, peerUrls }) => ({ name, peerUrls }));
  throw new EtcdOpsError('USAGE', {
    message: 'No old member answers, so the members of the new cluster have to be named',
    remedy:
      'Stop etcd on every host; then give --initial-cluster m1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380,m3=https://10.0.0.3:2380.',
  });
}
