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
 * The state of the cluster that `recover quorum` has built.
 * - `absent`: no running member was found.
 * - `starting`: some members are running, and the cluster has accepted no write yet.
 * - `running`: the cluster has a quorum.
 * - `over`: the cluster was in service, and has lost its quorum again.
 */
export type NewClusterState = 'absent' | 'starting' | 'running' | 'over';

export interface NewCluster {
  clusterId: bigint;
  members: readonly MemberSpec[];
  /** The revision at which the new members start. */
  startRevision: number;
}

export function newClusterOf(record: QuorumRecord): NewCluster {
  const { initialCluster, revision, startRevision = revision } = record;
  return { clusterId: clusterIdOf(record), members: parseInitialCluster(initialCluster), startRevision };
}

/** Returns the new cluster's connection settings with its members' recorded addresses, because the given endpoint may be a lost host. */
function accessTo({ clusterId, members }: NewCluster, { recorded, ...access }: EtcdAccess): EtcdAccess {
  if (recorded === undefined) return access;
  const kept = recorded.members.filter((old) => members.some((member) => sharesPeerUrl(old, member)));
  return { ...access, recorded: { ...recorded, clusterId, members: kept, endpoints: access.endpoints } };
}

/**
 * Probes whether the new cluster of a quorum recovery has been started, and returns its state.
 * @throws EtcdOpsError DATA_DIR_IN_USE if members of another cluster respond as well, or if a running etcd may belong to either cluster;
 * ETCD_AUTH, ETCD_TLS if the new members reject the user or the certificates.
 */
export async function findNewCluster(
  wanted: NewCluster,
  given: EtcdAccess,
  signal: AbortSignal,
): Promise<NewClusterState> {
  const access = accessTo(wanted, given);
  const found = await probeClientUrls(wanted, access, signal);
  if (!isEtcdOpsError(found)) return found;
  // An error means that no client URL responds, so the peer URLs are tried next.
  const state = await probePeerUrls(wanted, access.tls);
  if (state !== 'over') return state;
  // The new cluster may have reached its first quorum just now, so its client URLs are tried again.
  const again = await probeClientUrls(wanted, access, signal);
  if (!isEtcdOpsError(again)) return again;
  // An error that is not retriable means that members are running, but reject the user or the certificates.
  if (!again.retriable) throw again;
  return state;
}

/**
 * Determines the state of the new cluster from its client URLs. Returns the error if no member responds to a status request.
 * @throws EtcdOpsError DATA_DIR_IN_USE
 */
async function probeClientUrls(
  { clusterId, startRevision }: NewCluster,
  access: EtcdAccess,
  signal: AbortSignal,
): Promise<NewClusterState | EtcdOpsError> {
  const facts = await orError(async () => await readMembers(access, { signal, hash: 'never', quotas: false }));
  if (isEtcdOpsError(facts)) {
    if (facts.code === 'ETCD_WRONG_CLUSTER') throw oldMemberBesideError(facts);
  } else if (facts.clusterId !== clusterId) {
    // Another cluster responds at these URLs.
    return 'absent';
  } else if (assessCluster(facts).quorum.value === 'yes') {
    return 'running';
  }
  // No quorum was confirmed. Ask each endpoint without a login.
  const statuses = await readStatuses(access, signal);
  if (statuses.length === 0) return isEtcdOpsError(facts) ? facts : 'running';
  const own = statuses.filter((status) => status.clusterId === clusterId);
  if (own.length === 0) return 'absent';
  // If there is a leader, the cluster has a quorum, even if the login fails or the other members are unreachable from this machine.
  if (own.some(({ leaderId }) => leaderId !== 0n)) return 'running';
  // A revision above the start shows that the cluster has accepted writes before it lost its leader.
  return Math.max(...own.map(({ revision }) => revision)) > startRevision ? 'over' : 'starting';
}

/**
 * Determines the state of the new cluster from its peer URLs. Before etcd 3.6, a member that has had no quorum since it started does not
 * respond to clients, and can be recognised only on its peer URL.
 */
async function probePeerUrls(
  { clusterId, members }: NewCluster,
  tls: EtcdTlsAccess | undefined,
): Promise<NewClusterState> {
  const running = await findListeningAddresses(members.flatMap(({ peerUrls }) => peerUrls));
  if (running.length === 0) return 'absent';
  const answers = await Promise.all(running.map(async (url) => await readPeerCluster(url, tls)));
  const known = answers.filter((answer) => answer !== undefined);
  if (known.length === 0) throw unknownClusterError(running);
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
 * Waits until all members are running, and compares their data.
 * @throws EtcdOpsError ETCD_UNREACHABLE after the timeout; DATA_DIR_IN_USE if an old member is running again; PROOF_FAILED; CANCELLED.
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
    // The probe returns undefined to keep waiting, true when all members run, or an error. A thrown retriable error would be retried.
    const outcome = await pollCluster<true | EtcdOpsError>(timeoutMs, signal, async () => {
      const cluster = await read('never');
      const { members, facts, quorum } = cluster;
      if (facts.clusterId !== clusterId) return oldMembersRunningError(members);
      const oldEndpoint = facts.endpoints.find(({ failure }) => failure?.code === 'ETCD_WRONG_CLUSTER');
      if (oldEndpoint !== undefined) return oldEndpoint.failure;
      // A member that has started and is connected to its peers counts as running, even if its client URL is unreachable from this machine.
      missing = members
        .filter((member) => !hasVote(member) || (member.status === undefined && member.clientUrls.length === 0))
        .map(({ word }) => word);
      return accessFailureOf(cluster) ?? (missing.length === 0 && quorum.value === 'yes' ? true : undefined);
    });
    if (outcome === undefined) throw notStarted(missing, timeoutMs);
    if (outcome !== true) throw outcome;
    const cluster = await read('always');
    const { value, reason } = cluster.equal;
    if (value !== 'no') return cluster;
    throw new AdvisedError('PROOF_FAILED', {
      message: {
        en: `The members of the new cluster have different data: ${reason.en}`,
        zh: `新集群各成员的数据不一致：${reason.zh}`,
      },
      wayOut: wayOutOf(cluster, 'member-differs', 'members-differ'),
    });
  } catch (error) {
    throw isEtcdOpsError(error, 'ETCD_WRONG_CLUSTER') ? oldMemberBesideError(error) : error;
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
      en: 'Run the generated script for each host. Then run the same command again to compare the members.',
      zh: '请为每台主机执行其脚本，然后重新执行同一命令：它会比较各成员。',
    },
  });
}

function oldMemberBesideError(cause: EtcdOpsError): EtcdOpsError {
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: {
      en: `An old member is running alongside the new cluster: ${cause.message}`,
      zh: '有旧成员与新集群同时在运行',
    },
    remedy: {
      en: "Stop etcd on the old member's host, and run the generated script for that host. Then run the same command again.",
      zh: '请在其主机上停止 etcd，并执行该主机的脚本；然后重新执行同一命令。',
    },
  });
}

function unknownClusterError(peerUrls: readonly string[]): EtcdOpsError {
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: {
      en: `An etcd is running at ${peerUrls.join(', ')}, but does not respond to clients, so it is unknown whether it belongs to the old or the new cluster`,
      zh: `${peerUrls.join('、')} 上有 etcd 在运行，但它不响应客户端，也无法确定它属于旧集群还是新集群`,
    },
    remedy: {
      en: 'If that etcd is an old member, stop it. A new member responds only once a majority is running, so start the other members with their generated scripts. Then run the same command again.',
      zh: '若是旧成员，请停止它。新成员要在多数启动之后才会响应：请用各自的脚本启动其余成员，然后重新执行同一命令。',
    },
  });
}

/**
 * Builds the error for members of the old cluster that are running again. If at least one member responds, the error names only the
 * responding members, because the old cluster's member list also includes stopped and replaced members.
 */
function oldMembersRunningError(members: readonly MemberFacts[]): EtcdOpsError {
  const answering = members.filter(({ status }) => status !== undefined);
  const endpoints = (answering.length === 0 ? members : answering).flatMap(({ endpoint }) => endpoint ?? []);
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: {
      en: `An old member is running again at ${endpoints.join(', ')}, and could form a second cluster with other old members`,
      zh: `旧成员又在 ${endpoints.join('、')} 上运行：它可能与其他旧成员组成第二个集群`,
    },
    remedy: {
      en: 'Stop etcd on that host, and run the generated script for the host. Then run the same command again.',
      zh: '请停止那里的 etcd，并执行该主机的脚本；然后重新执行同一命令。',
    },
  });
}
