import { setTimeout as delay } from 'node:timers/promises';
import { isEtcdOpsError, type EtcdOpsError } from '@etcd-ops/core';
import {
  alarmsInStatus,
  EtcdCluster,
  EtcdMember,
  quotaOf,
  type EtcdAccess,
  type CallOptions,
  type MemberStatus,
  type MemberInfo,
} from '@etcd-ops/etcd-client';
import { orError } from '@etcd-ops/actions';
import { advertisedEndpoints, plainEndpoint } from './advertised-endpoints.ts';
import { agreementOf } from './judge-members.ts';
import { memberName, type ClusterFacts, type MemberFacts } from './member-facts.ts';

/** `auto`: only databases that are hashed quickly. */
export type HashMode = 'auto' | 'always' | 'never';

export interface ReadMembersOptions {
  signal: AbortSignal;
  hash: HashMode;
  /** Quotas by endpoint, reused by later calls, because the metrics that contain them are large. */
  quotas?: Map<string, number | undefined>;
}

/** Long enough for a busy member, and short enough for an interactive command. */
const TIMEOUT_MS_MAX = 5_000;
/** An election takes one to two seconds with etcd's defaults. */
const ELECTION_MS_MAX = 3_000;
const ELECTION_PAUSE_MS = 250;
/** `auto` hashes databases up to this size: a member serves no writes meanwhile, some tenths of a second. */
const HASHED_BYTES_MAX = 100_000_000;

type Asked = MemberHealth & { member: EtcdMember };

/**
 * Reads the member list and queries each member, also those missing in the given endpoints.
 * @throws EtcdOpsError when no endpoint answers.
 */
export async function readMembers(given: EtcdAccess, options: ReadMembersOptions): Promise<ClusterFacts> {
  const { signal } = options;
  const access: EtcdAccess = {
    ...given,
    connectTimeoutMs: Math.min(given.connectTimeoutMs ?? TIMEOUT_MS_MAX, TIMEOUT_MS_MAX),
    requestTimeoutMs: Math.min(given.requestTimeoutMs ?? TIMEOUT_MS_MAX, TIMEOUT_MS_MAX),
  };
  await using cluster = await EtcdCluster.connect(access, { signal });
  using others = new DisposableStack();
  const [list, asked] = await Promise.all([
    cluster.memberList({ signal }),
    Promise.all(cluster.members().map(async (member) => await ask(member, signal))),
  ]);
  const found = await Promise.all(
    list.map(async (info): Promise<[MemberInfo, Asked | undefined]> => {
      const known = asked.find(({ status }) => status?.memberId === info.id) ?? failedEndpointOf(info, asked);
      if (known !== undefined) return [info, known];
      for (const url of advertisedEndpoints(info, access.endpoints)) {
        const member = others.use(new EtcdMember(url, access));
        member.expectCluster(cluster.clusterId);
        const answer = await ask(member, signal);
        // Behind a load balancer, the URL may lead to another member.
        if (answer.status === undefined || answer.status.memberId === info.id) return [info, answer];
      }
      return [info, undefined];
    }),
  );
  const members = await Promise.all(
    found.map(async ([info, answer]): Promise<MemberFacts> => {
      if (answer === undefined) return info;
      const { member: _, ...health } = answer;
      const quotaBytes = await readQuota(health, { access, quotas: options.quotas });
      return { ...info, ...health, ...(quotaBytes === undefined ? {} : { quotaBytes }) };
    }),
  );
  const statuses = members.flatMap(({ status }) => status ?? []);
  const clients = new Map(found.flatMap(([{ id }, answer]) => (answer === undefined ? [] : [[id, answer.member]])));
  const hashed = isHashed(options.hash, members) ? await withHashes(members, clients, signal) : members;
  return { clusterId: cluster.clusterId, members: hashed.toSorted(byName), alarms: alarmsInStatus(statuses) };
}

function byName(left: MemberInfo, right: MemberInfo): number {
  return memberName(left).localeCompare(memberName(right), 'en', { numeric: true });
}

/** No member serves reads during an election, so a failed read is repeated once it may be over. */
async function ask(member: EtcdMember, signal: AbortSignal): Promise<Asked> {
  const deadline = performance.now() + ELECTION_MS_MAX;
  for (;;) {
    const health = await askHealth(member, { signal });
    if (health.failure?.code !== 'ETCD_NO_LEADER' || performance.now() > deadline) return { ...health, member };
    await delay(ELECTION_PAUSE_MS);
  }
}

function failedEndpointOf({ clientUrls }: MemberInfo, asked: readonly Asked[]): Asked | undefined {
  const urls = clientUrls.map(plainEndpoint);
  return asked.find(({ status, endpoint: given }) => {
    const endpoint = plainEndpoint(given);
    return status === undefined && urls.some((url) => url === endpoint || url.endsWith(`://${endpoint}`));
  });
}

async function readQuota(
  { endpoint, status }: MemberHealth,
  { access, quotas }: { access: EtcdAccess; quotas: ReadMembersOptions['quotas'] },
): Promise<number | undefined> {
  if (status === undefined) return undefined;
  if (status.quotaBytes !== undefined) return status.quotaBytes;
  if (quotas?.has(endpoint) === true) return quotas.get(endpoint);
  const quota = await quotaOf(endpoint, access);
  quotas?.set(endpoint, quota);
  return quota;
}

function isHashed(mode: HashMode, members: readonly MemberFacts[]): boolean {
  if (mode !== 'auto') return mode === 'always';
  return members.every(({ status }) => (status?.dbInUseBytes ?? 0) <= HASHED_BYTES_MAX);
}

/** A compaction during the first round makes the hashes incomparable; the second round is at a newer revision. */
async function withHashes(
  members: readonly MemberFacts[],
  clients: ReadonlyMap<bigint, EtcdMember>,
  signal: AbortSignal,
): Promise<MemberFacts[]> {
  const first = await hashAll(members, clients, signal);
  const hashes = first.filter(({ hash }) => hash !== undefined).length;
  return hashes > 1 && agreementOf(first) === 'unknown' ? await hashAll(members, clients, signal) : first;
}

async function hashAll(
  members: readonly MemberFacts[],
  clients: ReadonlyMap<bigint, EtcdMember>,
  signal: AbortSignal,
): Promise<MemberFacts[]> {
  // Learners do not serve HashKV.
  const voters = members.filter(({ status }) => status?.isLearner === false);
  const heads = await Promise.all(
    voters.map(async ({ id }) => await orError(async () => (await clients.get(id)!.status({ signal })).revision)),
  );
  const revision = Math.min(...heads.filter((head) => typeof head === 'number'));
  const hashed = new Map<bigint, MemberFacts>();
  // One after another, so that a quorum keeps serving writes.
  for (const member of Number.isFinite(revision) ? voters : []) {
    const hash = await orError(async () => await clients.get(member.id)!.hashKV(revision, { signal }));
    if (!isEtcdOpsError(hash)) hashed.set(member.id, { ...member, hash });
    else if (hash.code === 'ETCD_AUTH') hashed.set(member.id, { ...member, hashRefused: true });
  }
  return members.map((member) => hashed.get(member.id) ?? member);
}

/** What a member answers. One that is cut off from the leader has both a status and a failure. */
interface MemberHealth {
  endpoint: string;
  status?: MemberStatus;
  /** Duration of a linearizable read through the member. Learners serve no such reads: for them, of a status request. */
  latencyMs?: number;
  failure?: EtcdOpsError;
}

/**
 * Asks a member for its status, and whether it serves linearizable reads.
 * @throws EtcdOpsError CANCELLED; every other failure is part of the answer.
 */
async function askHealth(member: EtcdMember, options: CallOptions): Promise<MemberHealth> {
  const health: MemberHealth = { endpoint: member.endpoint };
  try {
    health.status = await member.status(options);
    // Not counted: the first request also opened the connection.
    const startedMs = performance.now();
    if (health.status.isLearner) await member.status(options);
    else await member.linearizableRead(options);
    health.latencyMs = Math.round((performance.now() - startedMs) * 10) / 10;
  } catch (error) {
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    health.failure = error;
  }
  return health;
}
