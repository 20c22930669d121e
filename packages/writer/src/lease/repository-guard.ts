import { tryReadRecordedCluster } from '@etcd-ops/health/members';
import { fleetId, positionKey, positions, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import {
  describeError,
  isAtSameAddress,
  membershipFields,
  nextMembership,
  otherWriters,
  readUntil,
  repositoryHead,
  withFreshEnd,
  type ObjectStore,
} from '@etcd-ops/core';
import { RepositoryLease } from './repository-lease.ts';
import { repositoryInUse } from './repository-in-use.ts';
import type { EtcdCluster } from '@etcd-ops/etcd-client';
import { writerFacts } from './writer-facts.ts';
import type { Clock, Logger } from '@etcd-ops/service-kit';

export interface GuardedFull {
  spec: ClusterSpec;
  bus: Bus;
  store: ObjectStore;
  clock: Clock;
  logger: Logger;
  clusterId: bigint;
  /** Lists the etcd members, which are included in this installation's writer record in the store. */
  etcd?: Pick<EtcdCluster, 'memberList'>;
  /** True for a one-off full snapshot that is added to a repository whose active daemon or fleet runs elsewhere. */
  isGuest?: boolean | undefined;
  signal: AbortSignal;
}

/** How a new full snapshot compares with the existing backups. */
export interface FullAgainstHistory {
  timeline: number;
  revision: number;
  /** The last revision that was backed up before this snapshot. */
  anchor: { revision: number } | undefined;
  /** True if the snapshot has the same changes at the `anchor` revision as the backups. */
  compared: boolean;
  /** True if a watcher captures the cluster's changes, which means that it has deltas. */
  isWatched: boolean;
}

/** The TTL of the lease that is acquired before a full snapshot of a cluster without deltas. The watchers renew the lease afterwards. */
const UNWATCHED_TTL_MS = 180_000;
/**
 * How long a one-off snapshot waits for the active daemon's uploads. The wait is long enough for two deltas, but has a maximum, because a
 * repair may be waiting for the snapshot.
 */
const GUEST_WAIT_MS = { extra: 10_000, max: 60_000, poll: 1_000 };
/**
 * For each cluster without deltas, its revision when a competing daemon or fleet was first seen. Only changes after that revision can show
 * that the competitor backs up the same cluster, because a clone has the earlier changes too.
 */
const FIRST_REVISIONS = new WeakMap<Bus, Map<string, number>>();

/**
 * Checks the lease before a full snapshot is uploaded. While another writer is active, the snapshot is allowed only if it adds no new
 * revision, or if both writers are shown to back up the same cluster. For a cluster without deltas, no watcher acquires the lease, so this
 * function acquires it. Returns whether the snapshot was allowed beside another writer.
 * @throws EtcdOpsError REPOSITORY_IN_USE; STORE_..., CANCELLED.
 */
export async function guardFull(full: FullAgainstHistory, options: GuardedFull): Promise<{ isBesideOther: boolean }> {
  const { spec, bus, store, clock, logger, clusterId, signal } = options;
  const { revision, anchor, compared, isWatched, timeline } = full;
  const cluster = { clusterId: clusterId.toString(16), timeline };
  const ownEtcd = { ...cluster, endpoints: spec.endpoints };
  // A writer that reaches etcd at the same address backs up the same cluster, and so is no rival.
  const others = await findRivals(options);
  const rivals = others.filter((entry) => !isAtSameAddress(entry, ownEtcd));
  const isAtAnchor = compared && anchor !== undefined && revision <= anchor.revision;
  // The anchor may be a change that this writer has captured but not uploaded. The other writer may have a different one at that revision.
  const addsNoRevision = isAtAnchor && !(isWatched && rivals.length > 0 && (await isInBacklog(revision, options)));
  const isSameCluster = async (): Promise<boolean> =>
    options.isGuest === true ? await isCapturedByWriter(full, options) : provesOneCluster(full, options);
  if (rivals.length > 0 && !addsNoRevision && !(await isSameCluster())) throw inUseError(rivals, options);
  // The lease is not taken if a watcher does that, or if the snapshot was allowed only because it adds nothing.
  if (isWatched || (rivals.length > 0 && addsNoRevision)) return { isBesideOther: others.length > 0 };
  const writer = await fleetId(bus);
  const memberList = await options.etcd?.memberList({ signal }).catch(() => undefined);
  const members =
    memberList && membershipFields(nextMembership(await tryReadRecordedCluster(store, spec.name), memberList));
  const lease = new RepositoryLease({
    store,
    facts: () =>
      writerFacts(spec, { writer, isAlone: false, seenAtMs: clock.now(), cluster: { ...cluster, ...members } }),
    ttlMs: () => UNWATCHED_TTL_MS,
    clock,
    onProblem: (error) => logger.warn('writer-record-refused', { cluster: spec.name, reason: describeError(error) }),
  });
  await lease.take('same-cluster', signal);
  return { isBesideOther: others.length > 0 };
}

async function isInBacklog(revision: number, { bus, spec }: GuardedFull): Promise<boolean> {
  const uploaded = (await positions(bus).get(positionKey(spec.name)))?.value;
  return uploaded !== undefined && uploaded.revision < revision;
}

/** Returns the error for a full snapshot that does not continue the existing backups, if another writer is active in the repository. */
export async function refusalOfForeignCluster(options: GuardedFull): Promise<Error | undefined> {
  try {
    const rivals = await findRivals(options, { returning: true });
    return rivals.length === 0 ? undefined : inUseError(rivals, options);
  } catch (error) {
    options.logger.debug('writers-unseen', { reason: describeError(error) });
    return undefined;
  }
}

async function findRivals({ spec, bus, store, clock, signal }: GuardedFull, { returning = false } = {}) {
  const writer = await fleetId(bus);
  return await otherWriters(store, { cluster: spec.name, writer, nowMs: clock.now(), returning, signal });
}

/**
 * Returns whether two writers of a cluster without deltas back up the same cluster. The other writer must have uploaded a full snapshot
 * since this writer first noticed it, and this writer's new snapshot must contain the changes from that upload.
 */
function provesOneCluster(
  { revision, anchor, compared, isWatched }: FullAgainstHistory,
  options: GuardedFull,
): boolean {
  if (isWatched) return false;
  const firstRevisions = FIRST_REVISIONS.get(options.bus) ?? new Map<string, number>();
  FIRST_REVISIONS.set(options.bus, firstRevisions);
  const firstRevision = firstRevisions.get(options.spec.name);
  if (firstRevision === undefined) firstRevisions.set(options.spec.name, revision);
  return firstRevision !== undefined && compared && anchor !== undefined && anchor.revision > firstRevision;
}

/**
 * Returns whether the repository's active writer backs up the same cluster from which this snapshot was taken. There are two tests: the
 * snapshot must contain the last uploaded changes, and the writer's uploads must soon reach the snapshot's revision. A clone that has
 * received its own writes fails the first test if the original cluster is busy, and the second test if the original is idle.
 */
async function isCapturedByWriter(
  { revision, timeline, compared, isWatched }: FullAgainstHistory,
  { spec, store, clock, signal }: GuardedFull,
): Promise<boolean> {
  if (!compared || !isWatched) return false;
  const timeoutMs = Math.min(2 * spec.snapshots.deltaPeriodMs + GUEST_WAIT_MS.extra, GUEST_WAIT_MS.max);
  const read = async () => await repositoryHead(await withFreshEnd(store, spec.name), spec.name);
  const polling = { everyMs: GUEST_WAIT_MS.poll, pausesFirst: true, timeoutMs, signal, clock };
  // Polls until the backups reach the snapshot's revision, or a new timeline begins.
  const head = await readUntil(read, (end) => end?.timeline !== timeline || end.revision >= revision, polling);
  return head?.timeline === timeline && head.revision >= revision;
}

function inUseError(
  rivals: Awaited<ReturnType<typeof findRivals>>,
  { spec, store, clusterId, clock }: GuardedFull,
): Error {
  // The error names only the host, the cluster id and the endpoints, so the timeline and the writer id are placeholders.
  const cluster = { clusterId: clusterId.toString(16), timeline: 1 };
  return repositoryInUse(
    store,
    writerFacts(spec, { writer: '', isAlone: false, seenAtMs: clock.now(), cluster }),
    rivals,
  );
}
