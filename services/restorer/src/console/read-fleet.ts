import { setTimeout as delay } from 'node:timers/promises';
import {
  attempts,
  clusterKey,
  deletionWatches,
  lastDone,
  mirrorReports,
  mistakenFolders,
  owners,
  positions,
  readDelivery,
  runningServices,
  type Bus,
  type ClusterSpec,
  type DeletionAlarm,
  type DeletionWatch,
  type FleetAnswer,
  type ClusterReport,
  type LastDone,
  type MirrorReport,
  type Owner,
  type Position,
  type RunningServices,
  type StandingFailure,
  type Stored,
} from '@etcd-ops/bus';
import { locateStore, MESSAGE_LENGTH_MAX, withoutKnownAlarms, withStoreOutages } from '@etcd-ops/health';
import { monotonicMs } from '@etcd-ops/core';
import { truncated } from '@etcd-ops/texts';
import { durableState } from '../durable-state.ts';
import { knownMirrors } from '../known-mirrors.ts';
import { firstPage } from '../first-page.ts';
import { captureFailure, endedFailures, schedulesOf, standing } from '../read-status.ts';
import { readable } from '../readable.ts';
import { standingAttempt } from '../standing-attempt.ts';
import { readInstances, unableMachinesOf } from '../unable-machines.ts';
import { buildReport } from './build-report.ts';
import type { LeaseReadings } from './lease-readings.ts';
import type { OpenAlarms } from './open-alarms.ts';
import type { RepositoryReadings } from './repository-readings.ts';

/** How long the list of cluster reports is cached, so that all its pages are consistent and several gateways can share it. */
const LISTING_TTL_MS = 2_000;
/** How long the list of running services is cached. A report never waits for a new list: detecting a missing service takes a second. */
const SERVICES_FRESH_MS = 5_000;
/** How long the list of running services stays in reports if it cannot be refreshed. */
const SERVICES_USABLE_MS = 30_000;
/** The first inspection comes early, because a lost metadata file can be rewritten only if an earlier inspection has read it. */
const FIRST_RECONCILE_MS = 15_000;

/** The cluster reports, still without the state of their repositories, together with the known deletion alarms. */
interface Listing {
  lines: ClusterReport[];
  alarms: Map<string, DeletionAlarm[]>;
}

/** What the KV buckets of NATS hold about one cluster. */
interface ClusterRecords {
  /** The instance of the watcher service that captures the cluster's changes, and the last report of that instance. */
  owner?: Owner;
  /** The newest revision that the uploader has uploaded. */
  position?: Position;
  watch?: DeletionWatch;
  /** The last finished task of each kind, such as `full` or `copy.<destination>`. */
  done: Map<string, LastDone>;
  attempts: StandingFailure[];
  mirrors: Stored<MirrorReport>[];
}

/** Builds the report of each cluster for `etcdops.fleet`. It scans whole KV buckets, because ten thousand single reads take seconds. */
export class FleetReader {
  readonly #buses: { bus: Bus; ops: Bus };
  readonly #specs: () => readonly ClusterSpec[];
  readonly #alarms: OpenAlarms;
  readonly #repositories: RepositoryReadings;
  readonly #leases: LeaseReadings;
  #cachedListing: { at: string; atMs: number; listing: Promise<Listing> } | undefined;
  #servicesAskedMs = 0;
  #services: { atMs: number; running: RunningServices } | undefined;

  constructor(
    buses: { bus: Bus; ops: Bus },
    specs: () => readonly ClusterSpec[],
    alarms: OpenAlarms,
    { repositories, leases }: { repositories: RepositoryReadings; leases: LeaseReadings },
  ) {
    this.#buses = buses;
    this.#specs = specs;
    this.#alarms = alarms;
    this.#repositories = repositories;
    this.#leases = leases;
  }

  /**
   * Returns the next page of reports, sorted by cluster name.
   * @param confirm If set, the cached state of repositories is first checked against their stores. A name checks that cluster, and `true`
   * checks the clusters with the oldest cached state.
   */
  async page(after: string | undefined, confirm?: true | string): Promise<FleetAnswer> {
    void this.#refreshServices();
    if (
      this.#cachedListing === undefined ||
      monotonicMs() - this.#cachedListing.atMs > LISTING_TTL_MS ||
      confirm !== undefined
    ) {
      const isShown = true;
      const listing = this.#buildListing(isShown);
      listing.catch(() => (this.#cachedListing = undefined));
      this.#cachedListing = { at: new Date().toISOString(), atMs: monotonicMs(), listing };
    }
    const { at, listing } = this.#cachedListing;
    const { lines: reports, alarms } = await listing;
    const confirmedField =
      confirm === undefined ? {} : { confirmed: await this.#repositories.confirm(reports, confirm, Date.now()) };
    const allReports = reports.map((report) =>
      withoutKnownAlarms(this.#repositories.addTo(report), alarms.get(report.cluster) ?? []),
    );
    const pageStart = after === undefined ? 0 : allReports.findIndex(({ cluster }) => cluster > after);
    const remaining = pageStart < 0 ? [] : allReports.slice(pageStart);
    const clusters = firstPage(remaining);
    const hasMore = clusters.length < remaining.length;
    const nextField = hasMore ? { next: clusters.at(-1)!.cluster } : {};
    const areServicesKnown = monotonicMs() - (this.#services?.atMs ?? 0) < SERVICES_USABLE_MS;
    const servicesField = areServicesKnown ? { services: this.#services!.running } : {};
    return { at, total: allReports.length, clusters, ...servicesField, ...confirmedField, ...nextField };
  }

  /** Keeps inspecting and repairing the repositories while no monitor or console requests reports. It never rejects. */
  async reconcile(signal: AbortSignal): Promise<void> {
    for (let pauseMs = FIRST_RECONCILE_MS; ; pauseMs = this.#repositories.probePeriodMs) {
      await delay(pauseMs, undefined, { signal, ref: false }).catch(() => undefined);
      if (signal.aborted) return;
      // Ignore errors, because each service reports an outage of NATS itself.
      // Skip the round if a client's request has built the reports recently.
      if (monotonicMs() - (this.#cachedListing?.atMs ?? 0) >= pauseMs) {
        await this.#buildListing(false).catch(() => undefined);
      }
    }
  }

  async #refreshServices(): Promise<void> {
    if (monotonicMs() - this.#servicesAskedMs < SERVICES_FRESH_MS) return;
    const atMs = (this.#servicesAskedMs = monotonicMs());
    const running = await runningServices(this.#buses.bus).catch(() => undefined);
    this.#services = running && { atMs, running };
  }

  /** Builds the reports of all clusters. `isShown` is false if no client has requested them, and only background repairs need them. */
  async #buildListing(isShown: boolean): Promise<Listing> {
    const [byCluster, delivery, instances] = await Promise.all([
      readAllRecords(this.#buses),
      readable(readDelivery(this.#buses.bus)),
      readInstances(this.#buses.bus),
    ]);
    const clusters = this.#specs().map(
      (spec) => [spec, byCluster.get(clusterKey(spec.name)) ?? emptyRecords()] as const,
    );
    const watches = clusters.flatMap(([{ name }, { watch }]) => (watch === undefined ? [] : [[name, watch] as const]));
    const watchedSince = new Map(clusters.map(([{ name }, { owner }]) => [name, owner?.since]));
    const alarms = isShown ? await this.#alarms.of(new Map(watches), Date.now(), watchedSince) : undefined;
    const reports = clusters
      .map(([spec, records]) => ({
        ...toClusterReport(spec, records, alarms?.get(spec.name)),
        ...unableMachinesOf(spec.name, instances),
        ...(delivery && { undelivered: delivery.failures }),
        ...(delivery?.hasNoReceiver && { hasNoReceiver: delivery.hasNoReceiver }),
      }))
      .toSorted((left, right) => (left.cluster < right.cluster ? -1 : 1));
    await this.#repositories.refresh(reports, Date.now(), isShown);
    return {
      lines: withStoreOutages(isShown ? await this.#leases.addTo(reports, Date.now()) : reports),
      alarms: new Map(watches.map(([name, watch]) => [name, watch.alarms.map(({ alarm }) => alarm)])),
    };
  }
}

function emptyRecords(): ClusterRecords {
  return { done: new Map(), attempts: [], mirrors: [] };
}

async function readAllRecords({ bus, ops }: { bus: Bus; ops: Bus }): Promise<Map<string, ClusterRecords>> {
  const [ownerEntries, state, restores] = await Promise.all([
    owners(bus).all(),
    positions(bus).scan(),
    // Read the last restores from the clients' NATS account (`ops`), where they are recorded.
    bus === ops ? [] : lastDone(ops).all('last.restore.'),
  ]);
  // One scan returns all kinds of state. The keys are `position.<cluster>`, `mirror.<cluster>.…` and `<last|attempt>.<kind>.<cluster>`, to
  // which a copy adds `.<destination>`.
  const durable = positions(bus).select(state, /^position\.[^.]+$/);
  const watches = deletionWatches(bus).select(state, /^position\.[^.]+\.deletions$/);
  const done = lastDone(bus).select(state, /^last\./);
  const failedAttempts = attempts(bus).select(state, /^attempt\./);
  const mirrorEntries = mirrorReports(bus).select(state, /^mirror\./);
  const byCluster = new Map<string, ClusterRecords>();
  const recordsOf = (cluster: string): ClusterRecords => {
    const found = byCluster.get(cluster) ?? emptyRecords();
    byCluster.set(cluster, found);
    return found;
  };
  for (const { key, value } of ownerEntries) recordsOf(key).owner = value;
  for (const { key, value } of durable) recordsOf(key.split('.')[1]!).position = value;
  for (const { key, value } of watches) recordsOf(key.split('.')[1]!).watch = value;
  for (const { key, value } of [...done, ...restores]) {
    const [, kind = '', cluster = '', destination] = key.split('.');
    recordsOf(cluster).done.set(destination === undefined ? kind : `${kind}.${destination}`, value);
  }
  for (const { key, value } of failedAttempts) {
    const [, kind = '', cluster = '', destination] = key.split('.');
    recordsOf(cluster).attempts.push(...standingAttempt(kind === 'copy' ? `copy.${destination}` : kind, value));
  }
  for (const report of mirrorEntries) recordsOf(report.key.split('.')[1]!).mirrors.push(report);
  return byCluster;
}

function toClusterReport(
  spec: ClusterSpec,
  records: ClusterRecords,
  deletions: ClusterReport['deletions'],
): ClusterReport {
  const { owner, position, done, attempts: failedAttempts, mirrors: mirrorEntries } = records;
  const failures = standing(spec, owner, [...captureFailure(owner), ...failedAttempts, ...endedFailures([...done])]);
  const durable = durableState(position, done.get('full'));
  const mirrors = knownMirrors(mirrorEntries, spec.name, Date.now());
  const report = buildReport({
    cluster: spec.name,
    labels: spec.labels,
    owner,
    durable,
    last: Object.fromEntries(done),
    mirrors: mirrors.length === 0 ? undefined : mirrors,
    deletions,
    schedules: schedulesOf(spec),
    failures: failures
      // The failures are sorted newest first. Keep one for each source (`of`).
      .filter(({ of }, index) => failures.findIndex((newest) => newest.of === of) === index)
      .map((failure) => ({ ...failure, message: truncated(failure.message, MESSAGE_LENGTH_MAX) })),
  });
  return { ...report, ...describeStores(spec, done) };
}

function describeStores(
  spec: ClusterSpec,
  done: ClusterRecords['done'],
): Pick<ClusterReport, 'store' | 'destinations' | 'mistakenFolders'> {
  const destinations = spec.destinations?.map(({ name, periodMs, store }) => {
    const copiedAt = done.get(`copy.${name}`)?.tick;
    return { name, periodMs, store: locateStore(store), ...(copiedAt === undefined ? {} : { copiedAt }) };
  });
  const folders = mistakenFolders(spec);
  return {
    store: locateStore(spec.store),
    ...(destinations && { destinations }),
    ...(folders.length === 0 ? {} : { mistakenFolders: folders }),
  };
}
