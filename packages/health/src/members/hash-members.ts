import { EtcdOpsError, isEtcdOpsError, orError } from '@etcd-ops/core';
import { hashOfPeer, type EtcdAccess, type EtcdMember, type HashKv } from '@etcd-ops/etcd-client';
import { memberName, revisionsDiffer, type MemberFacts } from './member-facts.ts';
import { urlsFromHere } from './member-urls.ts';

export interface HashOptions {
  clients: ReadonlyMap<bigint, EtcdMember>;
  access: EtcdAccess;
  clusterId: bigint;
  signal: AbortSignal | undefined;
  /** If true, the leader is not asked for its hash when a majority agrees without it. All writes wait while the leader hashes. */
  isMajorityEnough: boolean;
}

/** A compaction between the responses of two members makes their hashes incomparable, so hashing is tried up to this many times. */
const ROUNDS_MAX = 3;

/** Adds to each member its HashKV at a common revision, or the error that prevented it. */
export async function hashMembers(members: readonly MemberFacts[], options: HashOptions): Promise<MemberFacts[]> {
  for (let round = 1; ; round++) {
    const hashed = await hashRound(members, options);
    const ranges = new Set(hashed.flatMap(({ hash }) => (hash === undefined ? [] : [hashRange(hash)])));
    const isCompacted = hashed.some(({ hashFailure }) => hashFailure?.code === 'ETCD_COMPACTED');
    if ((ranges.size <= 1 && !isCompacted) || round === ROUNDS_MAX) return hashed;
  }
}

/** Returns the range of revisions that a hash covers. Only hashes of the same range can be compared. */
export function hashRange({ revision, compactRevision }: HashKv): string {
  return `${revision} ${compactRevision}`;
}

/** Hashes the members one at a time, so that a quorum keeps serving writes. All are hashed at the revision of the first response. */
async function hashRound(members: readonly MemberFacts[], options: HashOptions): Promise<MemberFacts[]> {
  const answers = new Map<bigint, HashKv | EtcdOpsError>();
  let revision: number | undefined;
  const ordered = hashingOrder(members);
  for (const member of options.isMajorityEnough ? withLeaderLast(ordered) : ordered) {
    const isLeader = member.status?.isLeader === true;
    if (isLeader && options.isMajorityEnough && hasMajorityHash(members, answers, options.access)) continue;
    const answer = await orError(async () => await requestHash(member, revision, options));
    if (answer === undefined) continue;
    answers.set(member.id, answer);
    if (!isEtcdOpsError(answer)) revision ??= answer.revision;
  }
  return members.map((member) => {
    const answer = answers.get(member.id);
    if (answer === undefined) return member;
    return isEtcdOpsError(answer) ? { ...member, hashFailure: answer } : { ...member, hash: answer };
  });
}

/**
 * Orders the members for hashing. The first member determines the revision at which all are hashed. With a quorum, the member with the
 * median revision goes first, because a lagging member's revision may already be compacted on the others. Without a quorum, no member can
 * catch up, so the member with the lowest revision goes first.
 */
function hashingOrder(members: readonly MemberFacts[]): MemberFacts[] {
  const voters = members
    .filter(({ status }) => status?.isLearner === false)
    .toSorted(
      (left, right) => (left.readRevision ?? left.status!.revision) - (right.readRevision ?? right.status!.revision),
    );
  const served = voters.filter(({ readRevision }) => readRevision !== undefined);
  const first = served[Math.floor((served.length - 1) / 2)] ?? voters[0];
  return first === undefined ? [] : [...new Set([first, ...voters, ...members])];
}

/** Unless the members' revisions differ, moves the leader to the end of the hashing order, because all writes wait while it hashes. */
function withLeaderLast(ordered: readonly MemberFacts[]): readonly MemberFacts[] {
  if (ordered.some((one) => ordered.some((other) => revisionsDiffer(one, other)))) return ordered;
  // Followers come first, then the leader, then members that served no read. Learners are left out.
  const rank = ({ status, readRevision }: MemberFacts): number =>
    readRevision === undefined ? 2 : Number(status!.isLeader);
  return ordered.filter(({ isLearner }) => !isLearner).toSorted((left, right) => rank(left) - rank(right));
}

/** Returns whether the hashes so far are equal, come from a majority, and include a member at a configured endpoint. */
function hasMajorityHash(
  members: readonly MemberFacts[],
  answers: ReadonlyMap<bigint, HashKv | EtcdOpsError>,
  { endpoints }: EtcdAccess,
): boolean {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const hashed = voters.flatMap(({ id, endpoint = '', isShared }) => {
    const answer = answers.get(id);
    if (answer === undefined || isEtcdOpsError(answer)) return [];
    return [{ hash: `${hashRange(answer)} ${answer.hash}`, isGiven: !isShared && endpoints.includes(endpoint) }];
  });
  const agree = new Set(hashed.map(({ hash }) => hash)).size === 1;
  return agree && hashed.length * 2 > voters.length && hashed.some(({ isGiven }) => isGiven);
}

/** Hashes one member at `revision`, or at its newest revision if that is undefined. Returns undefined if it cannot be asked. */
async function requestHash(
  member: MemberFacts,
  revision: number | undefined,
  options: HashOptions,
): Promise<HashKv | undefined> {
  const { clients, access, clusterId, signal } = options;
  const { id, status, readRevision, peer, peerUrls } = member;
  if (status?.isLearner === false) {
    const client = clients.get(id)!;
    const head = readRevision === undefined ? status : await client.linearizableRead({ signal });
    const hash = await hashAt(revision, head.revision, async (at) => await client.hashKV(at, { signal }));
    if (hash.memberId === id) return hash;
    throw new EtcdOpsError('ETCD_FAILED', {
      message: `${client.endpoint} was answered by a different member, not by ${memberName(member)}`,
    });
  }
  // Request HashKV at the peer URL in two cases: for a learner, which refuses HashKV from clients, and if the client URL is unreachable.
  const [peerUrl] = urlsFromHere(peerUrls, access.endpoints);
  const isRunning = status !== undefined || (peer === 'listens' && member.isConnected !== false);
  if (!isRunning || revision === undefined || peerUrl === undefined) return undefined;
  const ask = async (at: number): Promise<HashKv> => ({
    ...(await hashOfPeer({ peerUrl, clusterId, revision: at, tls: access.tls, signal })),
    memberId: id,
  });
  return await hashAt(revision, status?.revision ?? revision, ask);
}

/**
 * Requests HashKV at `revision`. If that is the member's newest revision (`head`), the request uses revision 0 instead, to avoid etcd's
 * cache. etcd caches a hash at each compaction, and returns it if a request names that revision (server/storage/mvcc/hash.go). The cached
 * hash would not show later damage, and a restarted member no longer has it.
 */
async function hashAt(
  revision: number | undefined,
  head: number,
  ask: (revision: number) => Promise<HashKv>,
): Promise<HashKv> {
  if (revision !== undefined && head > revision) return await ask(revision);
  const newest = await ask(0);
  if (revision === undefined || newest.revision === revision) return newest;
  // A write has arrived since `head` was read.
  if (newest.revision > revision) return await ask(revision);
  throw new EtcdOpsError('ETCD_FAILED', {
    message: `it is only at revision ${newest.revision}, and the other members were hashed at revision ${revision}`,
  });
}
