import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, isEtcdOpsError, type MemberSpec } from '@etcd-ops/core';
import { EtcdMember, type EtcdTlsAccess, type MemberStatus } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';
import { orError } from '@etcd-ops/actions';
import { livePeers } from '../ensure/live-peers.ts';
import { agreementOf, divergedMembers } from '../members/judge-members.ts';
import { isHealthy, memberName, votersOf, type ClusterFacts, type MemberFacts } from '../members/member-facts.ts';
import { quorumOf } from '../members/quorum.ts';
import { readMembers } from '../members/read-members.ts';
import { clusterOfPeer } from './peer-cluster.ts';
import { until } from './until.ts';

/** `starting`: some of its members run, and it took no write yet. `over`: it took writes, and has lost its quorum again. */
export type NewClusterState = 'absent' | 'starting' | 'running' | 'over';

export interface NewCluster {
  clusterId: bigint;
  members: readonly MemberSpec[];
  /** Revision with which its members begin. */
  startRevision: number;
}

export interface Compared {
  hashes: 'equal' | 'unknown';
  /** The user lacks the role root. */
  isRefused: boolean;
  members: { name: string; hash?: string }[];
  revision?: number;
}

/** How often the hashes are compared while compactions change them. */
const COMPARISONS_MAX = 5;

/**
 * @throws EtcdOpsError DATA_DIR_IN_USE when members of another cluster answer as well, or when an etcd runs that may belong to either
 * cluster; ETCD_AUTH, ETCD_TLS when its members refuse the user or the certificates.
 */
export async function findNewCluster(
  wanted: NewCluster,
  cluster: ClusterSpec,
  signal: AbortSignal,
): Promise<NewClusterState> {
  const found = await stateByClients(wanted, cluster, signal);
  if (!isEtcdOpsError(found)) return found;
  const state = await stateByPeers(wanted, etcdAccess(cluster).tls);
  if (state !== 'over') return state;
  // Its first quorum may be a moment old: members answer clients from then on.
  const again = await stateByClients(wanted, cluster, signal);
  if (!isEtcdOpsError(again)) return again;
  // Members run, and refuse the user or the certificates.
  if (!again.retriable) throw again;
  return state;
}

/**
 * Returns the failure when no member answers a request for its status.
 * @throws EtcdOpsError DATA_DIR_IN_USE
 */
async function stateByClients(
  { clusterId, startRevision }: NewCluster,
  cluster: ClusterSpec,
  signal: AbortSignal,
): Promise<NewClusterState | EtcdOpsError> {
  const facts = await orError(async () => await readMembers(etcdAccess(cluster), { signal, hash: 'never' }));
  if (isEtcdOpsError(facts)) {
    if (facts.code === 'ETCD_WRONG_CLUSTER') throw besideOld(facts);
  } else if (facts.clusterId !== clusterId) {
    return 'absent';
  } else if (quorumOf(votersOf(facts.members)).mayFail >= 0) {
    return 'running';
  }
  const statuses = await statusesOf(cluster, signal);
  if (statuses.length === 0) return isEtcdOpsError(facts) ? facts : 'running';
  const own = statuses.filter((status) => status.clusterId === clusterId);
  if (own.length === 0) return 'absent';
  // A leader has a quorum, also where the login fails or the other members cannot be reached from here.
  if (own.some(({ leaderId }) => leaderId !== 0n)) return 'running';
  return Math.max(...own.map(({ revision }) => revision)) > startRevision ? 'over' : 'starting';
}

/** An etcd older than 3.6 that has found no quorum since its start answers no client, and can be recognised only on its peer URL. */
async function stateByPeers(
  { clusterId, members }: NewCluster,
  tls: EtcdTlsAccess | undefined,
): Promise<NewClusterState> {
  const running = await livePeers(members);
  if (running.length === 0) return 'absent';
  const answers = await Promise.all(running.map(async (url) => await clusterOfPeer(url, tls)));
  const known = answers.filter((answer) => answer !== undefined);
  if (known.length === 0) throw ofUnknownCluster(running);
  if (known.some((one) => one.clusterId !== clusterId)) return 'absent';
  return known.some(({ hadQuorum }) => hadQuorum) ? 'over' : 'starting';
}

/** Without a quorum etcd checks no password, but answers a request for its status without one. */
async function statusesOf(cluster: ClusterSpec, signal: AbortSignal): Promise<MemberStatus[]> {
  const { auth: _, maintenanceAuth: __, ...access } = etcdAccess(cluster);
  const statuses = await Promise.all(
    cluster.endpoints.map(async (endpoint) => {
      using member = new EtcdMember(endpoint, access);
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
  { clusterId }: NewCluster,
  cluster: ClusterSpec,
  { signal, timeoutMs }: { signal: AbortSignal; timeoutMs: number },
): Promise<Compared> {
  const read = async (hash: 'always' | 'never'): Promise<ClusterFacts> =>
    await readMembers(etcdAccess(cluster), { signal, hash });
  try {
    let missing: string[] = [];
    const end = await until<true | EtcdOpsError>(timeoutMs, signal, async () => {
      const { members, clusterId: found } = await read('never');
      if (found !== clusterId) return oldRuns(members);
      missing = members.filter((member) => !isHealthy(member, members)).map(memberName);
      return missing.length === 0 && quorumOf(votersOf(members)).mayFail >= 0 ? true : undefined;
    });
    if (end === undefined) throw notStarted(missing, timeoutMs);
    if (end !== true) throw end;
    let facts = await read('always');
    for (let count = 1; needsHashes(facts.members) && count < COMPARISONS_MAX; count++) {
      facts = await read('always');
    }
    return judge(facts);
  } catch (error) {
    throw isEtcdOpsError(error, 'ETCD_WRONG_CLUSTER') ? besideOld(error) : error;
  }
}

/** True until a difference is found, or the hashes of all members are equal. A single member has nothing to be compared with. */
function needsHashes(members: readonly MemberFacts[]): boolean {
  const agreement = agreementOf(members);
  if (agreement === 'different') return false;
  return members.some(({ hash }) => hash === undefined) || (members.length > 1 && agreement === 'unknown');
}

/** @throws EtcdOpsError PROOF_FAILED when members differ. */
export function judge({ members }: ClusterFacts): Compared {
  if (agreementOf(members) === 'different') {
    const names = divergedMembers(members).join(', ');
    throw new EtcdOpsError('PROOF_FAILED', {
      message: `The members of the new cluster hold different data${names === '' ? '' : `: ${names}`}`,
      remedy: 'Replace the member that differs: `etcd-ops recover member`.',
    });
  }
  const revision = members[0]!.hash?.revision;
  return {
    hashes: needsHashes(members) ? 'unknown' : 'equal',
    isRefused: members.some(({ hashRefused }) => hashRefused === true),
    members: members.map((member) => ({
      name: memberName(member),
      ...(member.hash === undefined ? {} : { hash: member.hash.hash.toString(16).padStart(8, '0') }),
    })),
    ...(revision === undefined ? {} : { revision }),
  };
}

function notStarted(missing: readonly string[], timeoutMs: number): EtcdOpsError {
  const names = missing.length === 0 ? 'The new cluster' : missing.join(', ');
  return new EtcdOpsError('ETCD_UNREACHABLE', {
    message: `${names} did not start within ${Math.round(timeoutMs / 1_000)} s`,
    remedy: 'Run the printed commands for each host; then run the same command again: it compares the members.',
  });
}

function besideOld(cause: EtcdOpsError): EtcdOpsError {
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: `An old member runs beside the new cluster: ${cause.message}`,
    remedy: 'Stop etcd on its host, and run the printed command for that host; then run the same command again.',
  });
}

function ofUnknownCluster(peerUrls: readonly string[]): EtcdOpsError {
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: `An etcd runs at ${peerUrls.join(', ')}, but answers no client, and does not say whether it belongs to the old or the new cluster`,
    remedy:
      'Stop an old member. New ones answer once most of them run: start the others with the printed commands. Then run the same command again.',
  });
}

/** The list of an old member names also those that are stopped, or belong to the new cluster by now. */
function oldRuns(members: readonly MemberFacts[]): EtcdOpsError {
  const answering = members.filter(({ status }) => status !== undefined);
  const endpoints = (answering.length === 0 ? members : answering).flatMap(({ endpoint }) => endpoint ?? []);
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: `An old member runs again at ${endpoints.join(', ')}: together with others it could form a second cluster`,
    remedy: 'Stop etcd there, and run the printed command for that host; then run the same command again.',
  });
}
