import { tryReadRecordedCluster } from '@etcd-ops/health/members';
import { fleetId, type Bus, type ClusterSpec } from '@etcd-ops/bus';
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
import { RepositoryClaim } from './repository-claim.ts';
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
  /** Lists the members for the writer record. */
  etcd?: Pick<EtcdCluster, 'memberList'>;
  /** The full is a safety backup beside the writer of the repository, which runs elsewhere. */
  isGuest?: boolean | undefined;
  signal: AbortSignal;
}

/** How the full compares with the recorded history. */
export interface FullAgainstHistory {
  timeline: number;
  /** This is the revision of the snapshot. */
  revision: number;
  /** The last revision that was backed up before this snapshot. */
  anchor: { revision: number } | undefined;
  /** True when the file contains the rows recorded for the anchor. */
  compared: boolean;
  isWatched: boolean;
}

/** TTL of the writer record that a full creates for a cluster without deltas; after that the watchers renew it. */
const UNWATCHED_TTL_MS = 180_000;
/** A guest waits for two deltas of the writer, but a repair must not wait long. */
const GUEST_WAIT_MS = { extra: 10_000, max: 60_000, poll: 1_000 };
/** For each cluster without deltas, its revision when a rival was first seen. A clone shares earlier rows, so only later ones are proof. */
const FIRST_HEADS = new WeakMap<Bus, Map<string, number>>();

/**
 * Keeps two different clusters, such as an original and its clone, from writing into one repository. Each installation announces itself
 * there with a writer record. While another writer (a rival) is active, a full snapshot is stored only if it adds no new revision, or if
 * both provably back up the same cluster. With deltas off, no watcher creates our writer record, so this does.
 * @throws EtcdOpsError REPOSITORY_IN_USE; STORE_..., CANCELLED.
 */
export async function guardFull(full: FullAgainstHistory, options: GuardedFull): Promise<void> {
  const { spec, bus, store, clock, logger, clusterId, signal } = options;
  const { revision, anchor, compared, isWatched, timeline } = full;
  const cluster = { clusterId: clusterId.toString(16), timeline };
  const own = { ...cluster, endpoints: spec.endpoints };
  const rivals = (await findRivals(options)).filter((entry) => !isAtSameAddress(entry, own));
  const isKnown = compared && anchor !== undefined && revision <= anchor.revision;
  const isProven = async (): Promise<boolean> =>
    options.isGuest === true ? await isCapturedByWriter(full, options) : provesOneCluster(full, options);
  if (rivals.length > 0 && !isKnown && !(await isProven())) throw refused(rivals, options);
  if (isWatched || (rivals.length > 0 && isKnown)) return;
  const writer = await fleetId(bus);
  const list = await options.etcd?.memberList({ signal }).catch(() => undefined);
  const members = list && membershipFields(nextMembership(await tryReadRecordedCluster(store, spec.name), list));
  const claim = new RepositoryClaim({
    store,
    facts: () =>
      writerFacts(spec, { writer, isAlone: false, seenAtMs: clock.now(), cluster: { ...cluster, ...members } }),
    ttlMs: () => UNWATCHED_TTL_MS,
    clock,
    onProblem: (reason) => logger.warn({ cluster: spec.name, reason }, 'Could not store the writer record'),
  });
  await claim.take('same-cluster', signal);
}

/** Returns the error for a full that does not continue the recorded history, when that history belongs to another active writer. */
export async function refusalOfForeignCluster(options: GuardedFull): Promise<Error | undefined> {
  try {
    const rivals = await findRivals(options, { returning: true });
    return rivals.length === 0 ? undefined : refused(rivals, options);
  } catch (error) {
    options.logger.debug(
      { reason: describeError(error) },
      'Could not check whether another writer uses the repository',
    );
    return undefined;
  }
}

async function findRivals({ spec, bus, store, clock, signal }: GuardedFull, { returning = false } = {}) {
  const writer = await fleetId(bus);
  return await otherWriters(store, { cluster: spec.name, writer, nowMs: clock.now(), returning, signal });
}

/**
 * For clusters without deltas: true when the other writer has stored a full since this one first looked, and this file contains its rows.
 */
function provesOneCluster(
  { revision, anchor, compared, isWatched }: FullAgainstHistory,
  options: GuardedFull,
): boolean {
  if (isWatched) return false;
  const heads = FIRST_HEADS.get(options.bus) ?? new Map<string, number>();
  FIRST_HEADS.set(options.bus, heads);
  const first = heads.get(options.spec.name);
  if (first === undefined) heads.set(options.spec.name, revision);
  return first !== undefined && compared && anchor !== undefined && anchor.revision > first;
}

/**
 * Returns whether the repository's writer backs up the cluster of this snapshot. The snapshot must contain the last stored rows, and the
 * writer must soon reach the snapshot's revision. A modified clone fails the first test if the original is busy, and the second if it is
 * idle.
 */
async function isCapturedByWriter(
  { revision, timeline, compared, isWatched }: FullAgainstHistory,
  { spec, store, clock, signal }: GuardedFull,
): Promise<boolean> {
  if (!compared || !isWatched) return false;
  const timeoutMs = Math.min(2 * spec.snapshots.deltaPeriodMs + GUEST_WAIT_MS.extra, GUEST_WAIT_MS.max);
  const read = async () => await repositoryHead(await withFreshEnd(store, spec.name), spec.name);
  const polling = { everyMs: GUEST_WAIT_MS.poll, pausesFirst: true, timeoutMs, signal, clock };
  const head = await readUntil(read, (found) => found?.timeline !== timeline || found.revision >= revision, polling);
  return head?.timeline === timeline && head.revision >= revision;
}

function refused(
  rivals: Awaited<ReturnType<typeof findRivals>>,
  { spec, store, clusterId, clock }: GuardedFull,
): Error {
  const cluster = { clusterId: clusterId.toString(16), timeline: 1 };
  return repositoryInUse(
    store,
    writerFacts(spec, { writer: '', isAlone: false, seenAtMs: clock.now(), cluster }),
    rivals,
  );
}
