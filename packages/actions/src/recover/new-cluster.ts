import { EtcdOpsError, isEtcdOpsError, orError, parseInitialCluster, type MemberSpec } from '@etcd-ops/core';
import { EtcdMember, type EtcdAccess, type EtcdTlsAccess, type MemberStatus } from '@etcd-ops/etcd-client';
import {
  accessFailureOf,
  AdvisedError,
  assessCluster,
  findListeningAddresses,
  hasVote,
  readMembers,
  readPeerCluster,
  sharesPeerUrl,
  wayOutOf,
  type Assessment,
  type MemberFacts,
} from '@etcd-ops/health/members';
import { pollCluster } from '../members/member-context.ts';
import { clusterIdOf, type QuorumRecord } from './quorum-record.ts';

/**
 * The state of the cluster that `recover quorum` has built. `absent`: it is not seen to run. `starting`: some members run, and it has taken
 * no write yet. `running`: it has a quorum. `over`: it was in service, and has lost its quorum again.
 */
export type NewClusterState = 'absent' | 'starting' | 'running' | 'over';

export interface NewCluster {
  clusterId: bigint;
  members: readonly MemberSpec[];
  /** Revision with which its members begin. */
  startRevision: number;
}

export function newClusterOf(record: QuorumRecord): NewCluster {
  const { initialCluster, revision, startRevision = revision } = record;
  return { clusterId: clusterIdOf(record), members: parseInitialCluster(initialCluster), startRevision };
}

/**
 * Returns the connection settings for the new cluster. They keep the recorded addresses of its members, because the given endpoint may be a
 * lost host.
 */
function accessTo({ clusterId, members }: NewCluster, { recorded, ...access }: EtcdAccess): EtcdAccess {
  if (recorded === undefined) return access;
  const kept = recorded.members.filter((old) => members.some((member) => sharesPeerUrl(old, member)));
  return { ...access, recorded: { ...recorded, clusterId, members: kept, endpoints: access.endpoints } };
}

/**
 * Probes whether the new cluster of a quorum recovery has been started, and returns its state.
 * @throws EtcdOpsError DATA_DIR_IN_USE when members of another cluster answer as well, or when an etcd runs that may belong to either
 * cluster; ETCD_AUTH, ETCD_TLS when its members refuse the user or the certificates.
 */
export async function findNewCluster(
  wanted: NewCluster,
  given: EtcdAccess,
  signal: AbortSignal,
): Promise<NewClusterState> {
  const access = accessTo(wanted, given);
  const found = await probeClientUrls(wanted, access, signal);
  if (!isEtcdOpsError(found)) return found;
  const state = await probePeerUrls(wanted, access.tls);
  if (state !== 'over') return state;
  // The new cluster may have reached its first quorum just now, so its client URLs are tried again.
  const again = await probeClientUrls(wanted, access, signal);
  if (!isEtcdOpsError(again)) return again;
  // Members run, and refuse the user or the certificates.
  if (!again.retriable) throw again;
  return state;
}

/**
 * Returns the failure when no member answers a request for its status.
 * @throws EtcdOpsError DATA_DIR_IN_USE
 */
async function probeClientUrls(
  { clusterId, startRevision }: NewCluster,
  access: EtcdAccess,
  signal: AbortSignal,
): Promise<NewClusterState | EtcdOpsError> {
  const facts = await orError(async () => await readMembers(access, { signal, hash: 'never', quotas: false }));
  if (isEtcdOpsError(facts)) {
    if (facts.code === 'ETCD_WRONG_CLUSTER') throw besideOld(facts);
  } else if (facts.clusterId !== clusterId) {
    return 'absent';
  } else if (assessCluster(facts).quorum.value === 'yes') {
    return 'running';
  }
  const statuses = await readStatuses(access, signal);
  if (statuses.length === 0) return isEtcdOpsError(facts) ? facts : 'running';
  const own = statuses.filter((status) => status.clusterId === clusterId);
  if (own.length === 0) return 'absent';
  // A leader has a quorum, also where the login fails or the other members cannot be reached from here.
  if (own.some(({ leaderId }) => leaderId !== 0n)) return 'running';
  return Math.max(...own.map(({ revision }) => revision)) > startRevision ? 'over' : 'starting';
}

/**
 * Determines the state of the new cluster from its peer URLs. An etcd older than 3.6 that has found no quorum since its start
 * answers no client, and can be recognised only on its peer URL.
 */
async function probePeerUrls(
  { clusterId, members }: NewCluster,
  tls: EtcdTlsAccess | undefined,
): Promise<NewClusterState> {
  const running = await findListeningAddresses(members.flatMap(({ peerUrls }) => peerUrls));
  if (running.length === 0) return 'absent';
  const answers = await Promise.all(running.map(async (url) => await readPeerCluster(url, tls)));
  const known = answers.filter((answer) => answer !== undefined);
  if (known.length === 0) throw ofUnknownCluster(running);
  if (known.some((one) => one.clusterId !== clusterId)) return 'absent';
  return known.some(({ hadQuorum }) => hadQuorum) ? 'over' : 'starting';
}

/** Reads the status of each endpoint without logging in, because etcd cannot check a password without a quorum. */
async function readStatuses(access: EtcdAccess, signal: AbortSignal): Promise<MemberStatus[]> {
  const { auth: _, maintenanceAuth: __, ...anonymous } = access;
  const statuses = await Promise.all(
    access.endpoints.map(async (endpoint) => {
      using member = new EtcdMember(endpoint, anonymous);
      return await orError(async () => await member.status({ signal, timeoutMs: access.connectTimeoutMs }));
    }),
  );
  return statuses.flatMap((status) => (isEtcdOpsError(status) ? [] : [status]));
}

/**
 * Waits until all members run, and compares their data.
 * @throws EtcdOpsError ETCD_UNREACHABLE after the timeout; DATA_DIR_IN_USE when an old member has returned; PROOF_FAILED; CANCELLED.
 */
export async function compareNewMembers(
  wanted: NewCluster,
  given: EtcdAccess,
  { signal, timeoutMs }: { signal: AbortSignal; timeoutMs: number },
): Promise<Assessment> {
  const { clusterId } = wanted;
  const access = accessTo(wanted, given);
  const read = async (hash: 'always' | 'never'): Promise<Assessment> =>
    assessCluster(await readMembers(access, { signal, hash, quotas: false }));
  try {
    let missing: string[] = [];
    const end = await pollCluster<true | EtcdOpsError>(timeoutMs, signal, async () => {
      const cluster = await read('never');
      const { members, facts, quorum } = cluster;
      if (facts.clusterId !== clusterId) return oldMembersRunningError(members);
      const old = facts.endpoints.find(({ failure }) => failure?.code === 'ETCD_WRONG_CLUSTER');
      if (old !== undefined) return old.failure;
      // One that has started and is connected to the others runs, even if its client URL cannot be reached from here.
      missing = members
        .filter((member) => !hasVote(member) || (member.status === undefined && member.clientUrls.length === 0))
        .map(({ word }) => word);
      return accessFailureOf(cluster) ?? (missing.length === 0 && quorum.value === 'yes' ? true : undefined);
    });
    if (end === undefined) throw notStarted(missing, timeoutMs);
    if (end !== true) throw end;
    const cluster = await read('always');
    const { value, reason } = cluster.equal;
    if (value !== 'no') return cluster;
    throw new AdvisedError('PROOF_FAILED', {
      message: {
        en: `The members of the new cluster hold different data: ${reason.en}`,
        zh: `新集群各成员的数据不一致：${reason.zh}`,
      },
      wayOut: wayOutOf(cluster, 'member-differs', 'members-differ'),
    });
  } catch (error) {
    throw isEtcdOpsError(error, 'ETCD_WRONG_CLUSTER') ? besideOld(error) : error;
  }
}

function notStarted(missing: readonly string[], timeoutMs: number): EtcdOpsError {
  const names = missing.length === 0 ? 'The new cluster' : missing.join(', ');
  return new EtcdOpsError('ETCD_UNREACHABLE', {
    message: {
      en: `${names} did not start within ${Math.round(timeoutMs / 1_000)} s`,
      zh: `${names} 未在 ${Math.round(timeoutMs / 1_000)} 秒内启动`,
    },
    remedy: {
      en: 'Run the script for each host; then run the same command again: it compares the members.',
      zh: '请为每台主机执行其脚本，然后重新执行同一命令：它会比较各成员。',
    },
  });
}

function besideOld(cause: EtcdOpsError): EtcdOpsError {
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: { en: `An old member runs beside the new cluster: ${cause.message}`, zh: '有旧成员与新集群同时在运行' },
    remedy: {
      en: 'Stop etcd on its host, and run the script for that host; then run the same command again.',
      zh: '请在其主机上停止 etcd，并执行该主机的脚本；然后重新执行同一命令。',
    },
  });
}

function ofUnknownCluster(peerUrls: readonly string[]): EtcdOpsError {
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: {
      en: `An etcd runs at ${peerUrls.join(', ')}, but answers no client, and does not say whether it belongs to the old or the new cluster`,
      zh: `${peerUrls.join('、')} 上有 etcd 在运行，但它不响应客户端，也无法确定它属于旧集群还是新集群`,
    },
    remedy: {
      en: 'Stop an old member. New ones answer once most of them run: start the others with their scripts. Then run the same command again.',
      zh: '若是旧成员，请停止它。新成员要在多数启动之后才会响应：请用各自的脚本启动其余成员，然后重新执行同一命令。',
    },
  });
}

/**
 * Builds the error for old members that run again. It prefers those that answer, because their member list also has stopped and replaced
 * ones.
 */
function oldMembersRunningError(members: readonly MemberFacts[]): EtcdOpsError {
  const answering = members.filter(({ status }) => status !== undefined);
  const endpoints = (answering.length === 0 ? members : answering).flatMap(({ endpoint }) => endpoint ?? []);
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: {
      en: `An old member runs again at ${endpoints.join(', ')}: together with others it could form a second cluster`,
      zh: `旧成员又在 ${endpoints.join('、')} 上运行：它可能与其他旧成员组成第二个集群`,
    },
    remedy: {
      en: 'Stop etcd there, and run the script for that host; then run the same command again.',
      zh: '请停止那里的 etcd，并执行该主机的脚本；然后重新执行同一命令。',
    },
  });
}
