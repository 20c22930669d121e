import {
  attemptKey,
  attempts,
  clusterKey,
  deletionWatches,
  deletionWatchKey,
  lastDone,
  lastDoneKey,
  mirrorReports,
  mirrorsPrefix,
  owners,
  positionKey,
  positions,
  readSummary,
  runningServices,
  standingAlarms,
  streamFacts,
  TASK_KINDS,
  type Bus,
  type ClusterSpec,
  type LastDone,
  type Owner,
  type StandingFailure,
  type StatusAnswer,
  type StatusRequest,
  type TaskKind,
} from '@etcd-ops/bus';
import { durableState } from './durable-state.ts';
import { firstPage } from './first-page.ts';
import { failuresOfCopy, failuresOfFailedTask, readDestinations } from './read-destinations.ts';
import { knownMirrors } from './known-mirrors.ts';
import { refusedDeletions } from './refused-deletions.ts';
import { standingAttempt } from './standing-attempt.ts';
import { readable } from './readable.ts';
import { readInstances, unableMachinesOf } from './unable-machines.ts';
import { failuresOfReplicas } from './verify-replicas.ts';

type ClusterStatus = StatusAnswer['clusters'][number];
type LastDoneByKind = readonly (readonly [string, LastDone | undefined])[];

/** The task kinds whose failed attempts are shown. A cluster has at most one queued task of each, so no id is needed to find its record. */
const KINDS_WITH_ATTEMPTS: readonly TaskKind[] = ['full', 'delta', 'gc', 'merge', 'defrag'];
const UNSCHEDULED_FAILURE_MS = 3_600_000;

/** The connections to two NATS accounts. `bus` has the state of the services. `ops` has clients' requests and the records of restores. */
interface Buses {
  bus: Bus;
  ops: Bus;
}

/** Handles `etcdops.status`. Without `limit`, the reply contains all clusters. Only the first page lists the services. */
export async function answerStatus(
  buses: Buses,
  all: readonly ClusterSpec[],
  { limit, after }: Omit<StatusRequest, 'cluster'>,
): Promise<StatusAnswer> {
  const isFirstPage = after === undefined;
  const remaining = all.filter(({ name }) => name > (after ?? ''));
  const specs =
    limit === undefined
      ? remaining
      : remaining.toSorted((left, right) => (left.name < right.name ? -1 : 1)).slice(0, limit);
  const [services, clusterStatuses] = await Promise.all([
    isFirstPage ? readable(runningServices(buses.bus)) : undefined,
    readStatus(buses, specs),
  ]);
  // If the services cannot be listed, each cluster's status names its store.
  const statuses =
    isFirstPage && services === undefined
      ? clusterStatuses.map((one, index) => ({ ...one, store: specs[index]!.store }))
      : clusterStatuses;
  const clusters = limit === undefined ? statuses : firstPage(statuses);
  return {
    ...(services && { services }),
    clusters,
    ...(clusters.length < remaining.length && { next: clusters.at(-1)!.cluster }),
  };
}

/** Reads the state of the clusters from NATS. Parts that cannot be read are omitted. */
async function readStatus(buses: Buses, clusters: readonly ClusterSpec[]): Promise<ClusterStatus[]> {
  const statuses: ClusterStatus[] = [];
  const [only, ...more] = clusters;
  // For a single cluster, read only its own mirror reports.
  const prefix = only === undefined || more.length > 0 ? 'mirror.' : mirrorsPrefix(only.name);
  const [mirrorEntries = [], instances] = await Promise.all([
    readable(mirrorReports(buses.bus).all(prefix)),
    readInstances(buses.bus),
  ]);
  for (const spec of clusters) {
    const mirrors = knownMirrors(mirrorEntries, spec.name, Date.now());
    const status = await readClusterStatus(buses, spec);
    statuses.push({
      ...status,
      ...(mirrors.length === 0 ? {} : { mirrors }),
      ...unableMachinesOf(spec.name, instances),
    });
  }
  return statuses;
}

/** Reads one cluster's status. `owner` is the watcher that captures the cluster, and `position` is the last uploaded revision. */
async function readClusterStatus({ bus, ops }: Buses, spec: ClusterSpec): Promise<ClusterStatus> {
  const cluster = spec.name;
  const [owner, position, events, last, attempted, watch] = await Promise.all([
    readable(owners(bus).get(clusterKey(cluster))),
    readable(positions(bus).get(positionKey(cluster))),
    readable(streamFacts(bus, cluster)),
    Promise.all(
      TASK_KINDS.map(
        async (kind) =>
          [
            kind,
            (await readable(lastDone(kind === 'restore' ? ops : bus).get(lastDoneKey(kind, cluster))))?.value,
          ] as const,
      ),
    ),
    readAttempts(bus, cluster),
    readable(deletionWatches(bus).get(deletionWatchKey(cluster))),
  ]);
  const deletions = standingAlarms(watch?.value, Date.now());
  const byKind = new Map(last);
  const durable = durableState(position?.value, byKind.get('full'));
  const copies = await readDestinations(bus, spec, [byKind.get('full'), byKind.get('delta')]);
  return {
    cluster,
    ...(owner === undefined ? {} : { owner: owner.value }),
    ...(position === undefined ? {} : { position: position.value }),
    ...(durable === undefined ? {} : { durable }),
    ...(events === undefined
      ? {}
      : { events: { messages: events.messages, bytes: events.bytes, lastSequence: events.lastSequence } }),
    last: Object.fromEntries(last.flatMap(([kind, done]) => (done === undefined ? [] : [[kind, done]]))),
    ...(copies.destinations.length === 0 ? {} : { destinations: copies.destinations }),
    ...(deletions === undefined ? {} : { deletions }),
    schedules: schedulesOf(spec),
    failures: standing(spec, owner?.value, [
      ...captureFailure(owner?.value),
      ...attempted,
      ...copies.failures,
      ...endedFailures(last),
    ]),
  };
}

export function schedulesOf({
  snapshots,
  retention,
  defrag,
  timezone,
}: ClusterSpec): NonNullable<ClusterStatus['schedules']> {
  return {
    timezone,
    full: snapshots.schedule,
    deltaPeriodMs: snapshots.deltaPeriodMs,
    gcPeriodMs: retention.gcPeriodMs,
    ...(defrag.enabled ? { defrag: defrag.schedule } : {}),
  };
}

/**
 * Returns the task failures that still apply, newest first. A failure is normally cleared when a task of the same kind succeeds. If that
 * kind of task has been disabled, no such task runs, so the failure expires at a restart or after an hour instead. A failure that happened
 * while the cluster was being removed expires in the same way.
 */
export function standing(
  spec: ClusterSpec,
  owner: Owner | undefined,
  failures: readonly StandingFailure[],
): StandingFailure[] {
  const { snapshots, defrag, proof, merging, destinations = [] } = spec;
  const isOff: Readonly<Record<string, boolean>> = {
    delta: snapshots.deltaPeriodMs === 0,
    defrag: !defrag.enabled,
    verify: !proof.enabled,
    merge: !merging.enabled,
    witness: proof.witnesses === 'off' && spec.compaction === undefined,
  };
  const isRemovedDestination = (of: string): boolean =>
    of.startsWith('copy.') && !destinations.some(({ name }) => of === `copy.${name}`);
  const expiredUpToMs = Math.max(
    Date.now() - UNSCHEDULED_FAILURE_MS,
    owner === undefined ? 0 : Date.parse(owner.since),
  );
  return (
    failures
      // The fact `unmanaged` marks a failure that happened while the cluster was being removed.
      .filter(({ of, at, facts }) => (isOff[of] !== true && !facts?.['unmanaged']) || Date.parse(at) > expiredUpToMs)
      .filter(({ of }) => !isRemovedDestination(of))
      .toSorted((left, right) => Date.parse(right.at) - Date.parse(left.at))
  );
}

/** Returns the last failure of capturing changes from etcd, unless capture is running again. */
export function captureFailure(owner: Owner | undefined): StandingFailure[] {
  const capture = owner?.capture;
  return capture?.failure === undefined || capture.watching ? [] : [{ of: 'capture', ...capture.failure }];
}

/** Returns the failures of tasks that are being retried. The record of a failure is deleted when its task succeeds. */
async function readAttempts(bus: Bus, cluster: string): Promise<StandingFailure[]> {
  const found = await Promise.all(
    KINDS_WITH_ATTEMPTS.map(async (kind) => {
      const key = attemptKey({ kind, cluster, id: '' });
      const attempt = await readable(attempts(bus).get(key));
      return attempt === undefined ? [] : standingAttempt(kind, attempt.value);
    }),
  );
  return found.flat();
}

/** Returns the failures of finished tasks: permanent failures, skipped objects, failed replicas and refused deletions. */
export function endedFailures(last: LastDoneByKind): StandingFailure[] {
  return last.flatMap(([kind, done]) => {
    if (done === undefined) return [];
    if (kind.startsWith('copy.')) return failuresOfCopy(kind, done);
    if (!done.ok) return failuresOfFailedTask(kind, done);
    if (kind === 'verify') return failuresOfReplicas(done);
    return kind === 'gc' ? refusedDeletions(kind, readSummary(kind, done.summary), done.finishedAt) : [];
  });
}
