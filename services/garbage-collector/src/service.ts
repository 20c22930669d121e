import { fleetId, readSpecSource, TaskOutcome, type ClusterSpec } from '@etcd-ops/bus';
import {
  describeWriter,
  otherWriters,
  type ObjectStore,
  extendLocks,
  lockFailure,
  planLocks,
  readInventory,
} from '@etcd-ops/core';
import {
  createTaskService,
  hasOutdatedRetention,
  joinServices,
  keepSpec,
  requireSpec,
  settleRetention,
  withOffsiteFlags,
  withPeers,
  type Logger,
  type Metrics,
  type Service,
  type ServiceContext,
} from '@etcd-ops/service-kit';
import { collectGarbage, summarizeCollection, type CollectReport } from './collect.ts';
import { runCopyTask } from './copy-task.ts';
import { AbandonedSweep } from './sweep-abandoned.ts';
import { garbageCollectorSettings, type GarbageCollectorSettings } from './settings.ts';

const NAME = 'garbage-collector';
/**
 * The maximum number of attempts of a copy task. The attempts and their pauses take 15 minutes in total. A store outage of less than 15
 * minutes is therefore not reported.
 */
const COPY_ATTEMPTS_MAX = 20;
const KINDS = ['full', 'delta', 'leases', 'summary', 'orphan', 'damaged'] as const;
/** The reasons for which retention removes a backup. They are codes of the retention decisions in `@etcd-ops/core`. */
const CAUSES = ['beyond-policy', 'unneeded', 'superseded', 'stranded', 'orphan'] as const;
const STAGES = ['marked', 'waiting', 'held', 'refused'] as const;

/**
 * Creates the garbage collector, the only service that deletes expired backups. It removes the backups that the retention policy of a
 * cluster, or of one of the cluster's secondary stores, no longer keeps.
 */
export function createGarbageCollectorService(
  context: ServiceContext,
  settings: GarbageCollectorSettings = garbageCollectorSettings.parse({}),
): Service {
  const metrics = createGcMetrics(context.metrics);
  // Garbage collection and copying run in separate loops, so that a garbage collection never waits for a copy.
  return withPeers(context, { service: NAME, stores: 'all' }, (contextWithPeers) =>
    joinServices(NAME, [
      createCollectLoop(contextWithPeers, settings, metrics),
      createCopyLoop(contextWithPeers, settings, metrics),
    ]),
  );
}

function createCollectLoop(context: ServiceContext, settings: GarbageCollectorSettings, metrics: GcMetrics): Service {
  const collector = new Collector(context, settings, metrics);
  return createTaskService({
    name: NAME,
    context,
    kind: 'gc',
    concurrencyMax: settings.garbageCollectorConcurrency,
    async handler({ cluster }, { signal, lastDone }) {
      const spec = requireSpec(context, cluster);
      const store = await context.openStore(spec.store);
      const retention = await collector.settleRetention(spec, { store, signal });
      const report = await collector.run({ ...spec, retention }, store, signal);
      updateMetrics(metrics, cluster, report);
      // A dry run writes nothing.
      const keepOptions = { store, bus: context.bus, lastDone, clock: context.clock, logger: context.logger, signal };
      // `keepSpec` saves the cluster's spec in the repository.
      const keptSpec = report.dryRun ? {} : await keepSpec(spec, { ...keepOptions, isWithoutLease: true });
      const pendingFlag = retention.isPending === true && { isRetentionHeld: true };
      return TaskOutcome.of(
        'gc',
        { ...summarizeCollection(report), ...keptSpec, ...pendingFlag },
        { changed: report.changed },
      );
    },
  });
}

function createCopyLoop(context: ServiceContext, settings: GarbageCollectorSettings, metrics: GcMetrics): Service {
  const logger = context.logger.child({ service: NAME });
  const collectors = new Map<string, Collector>();
  return createTaskService({
    name: `${NAME}-copy`,
    context,
    kind: 'copy',
    concurrencyMax: settings.copyConcurrencyMax,
    // The first copy task that keeps failing gives up, and is recorded as a dead letter. The next copy task is retried without limit, and
    // the status shows its newest failure. If every task gave up, an outage of the destination would add a dead letter every 15 minutes.
    attemptsMax: (lastDone) => (lastDone?.ok === false ? Infinity : COPY_ATTEMPTS_MAX),
    async handler({ cluster, destination: name }, taskContext) {
      const spec = context.clusters.get(cluster);
      const destination = spec?.destinations?.find((one) => one.name === name);
      // While the task was queued, the destination was removed from the cluster's spec, or the cluster was removed from the fleet.
      if (spec === undefined || destination === undefined) return TaskOutcome.of('copy', {}, { changed: false });
      try {
        const [source, target] = [await context.openStore(spec.store), await context.openStore(destination.store)];
        const collector = collectors.get(name) ?? new Collector(context, settings, metrics);
        collectors.set(name, collector);
        const { bus, clock } = context;
        const { lastDone, signal } = taskContext;
        // Record the destination in the repository before copying to it. A later removal of the destination from the spec is then noticed,
        // even if no backup is taken in between.
        const keepOptions = { store: source, bus, lastDone, clock, logger, signal };
        const keptSpec = settings.garbageCollectorDryRun
          ? {}
          : await keepSpec(spec, { ...keepOptions, isWithoutLease: true });
        const retention = await collector.settleRetention(spec, keepOptions, { name, store: target });
        const collect = (): Promise<CollectReport> => collector.run({ ...spec, retention }, target, signal);
        const { summary } = await runCopyTask({
          spec,
          destination: { ...destination, retention },
          source,
          target,
          collect,
          clock,
          logger,
          context: taskContext,
        });
        return TaskOutcome.of('copy', { ...summary, ...keptSpec });
      } catch (error) {
        throw withOffsiteFlags(error, destination);
      }
    },
  });
}

/** Runs the garbage collection in one store per cluster, and remembers when it last removed the leftovers of crashed processes. */
class Collector {
  readonly #context: ServiceContext;
  readonly #settings: GarbageCollectorSettings;
  readonly #metrics: GcMetrics;
  readonly #logger: Logger;
  readonly #sweep: AbandonedSweep;

  constructor(context: ServiceContext, settings: GarbageCollectorSettings, metrics: GcMetrics) {
    this.#context = context;
    this.#settings = settings;
    this.#metrics = metrics;
    this.#logger = context.logger.child({ service: NAME });
    this.#sweep = new AbandonedSweep(this.#logger);
  }

  /**
   * Returns the retention policy in effect. If the spec shortens retention and that change is still pending, the policy in effect keeps
   * more backups than the spec asks for.
   */
  async settleRetention(
    spec: ClusterSpec,
    { store, signal }: { store: ObjectStore; signal: AbortSignal },
    destination?: { name: string; store: ObjectStore },
  ): ReturnType<typeof settleRetention> {
    const { bus, clock } = this.#context;
    const source = { ...(await readSpecSource(bus)), isScheduled: true };
    const arrival = { atMs: clock.now(), source, logger: this.#logger };
    // A task with an outdated spec must not record that spec's retention in the repository.
    const dryRun = this.#settings.garbageCollectorDryRun || (await hasOutdatedRetention(bus, spec));
    return await settleRetention(store, spec, { ...arrival, destination, dryRun, isWithoutLease: true, signal });
  }

  /**
   * Extends the object locks, and then applies retention. The locks come first so that, when retention runs, each full snapshot is locked
   * for as long as its deltas are. If the locks cannot be extended, retention still runs, but the task fails afterwards, because the
   * backups are less protected than configured.
   */
  async run(spec: ClusterSpec, store: ObjectStore, signal: AbortSignal): Promise<CollectReport> {
    if (spec.retention.extendLocks !== true || this.#settings.garbageCollectorDryRun) {
      return await this.#collect(spec, store, signal);
    }
    const { name: cluster } = spec;
    // `allSettled` holds back a failure until retention has run.
    const [locks] = await Promise.allSettled([
      extendObjectLocks(store, { cluster, nowMs: this.#context.clock.now(), signal }),
    ]);
    const report = await this.#collect(spec, store, signal);
    if (locks.status === 'rejected') throw locks.reason;
    const count = locks.value;
    if (count > 0) this.#logger.info('locks-extended', { cluster, store: store.description, count });
    return { ...report, locksExtended: count, changed: report.changed || count > 0 };
  }

  async #collect(spec: ClusterSpec, store: ObjectStore, signal: AbortSignal): Promise<CollectReport> {
    const { name: cluster } = spec;
    const { garbageCollectorOrphanGraceMs: orphanGraceMs, garbageCollectorDryRun: dryRun } = this.#settings;
    const now = (): number => this.#context.clock.now();
    const logFields = { cluster, store: store.description };
    const report = await collectGarbage({
      store,
      spec,
      orphanGraceMs,
      dryRun,
      now,
      signal,
      isOfOthers: async (listed) => {
        const writer = await fleetId(this.#context.bus);
        const [other] = await otherWriters(store, { cluster, writer, nowMs: now(), listed, signal });
        if (other === undefined) return false;
        const otherWriter = describeWriter(other.record);
        this.#logger.warn('retention-left', { ...logFields, of: otherWriter });
        return true;
      },
      sweep: async () => await this.#sweep.run({ store, cluster, olderThanMs: orphanGraceMs, nowMs: now(), signal }),
      onRemoved: ({ kind, code, bytes, keys, reason }) => {
        const cause = CAUSES.find((known) => known === code) ?? 'unneeded';
        this.#metrics.removed.add({ cluster, kind, cause });
        this.#metrics.removedBytes.add({ cluster, kind, cause }, bytes);
        this.#logger.info('removed', { ...logFields, kind, keys, reason });
      },
    });
    const { refused, marked, removed } = report;
    if (refused.problems.length > 0) {
      this.#logger.warn('removal-refused', { ...logFields, ...refused });
    }
    if (report.dryRun && removed.count + marked.count > 0) {
      this.#logger.info('removable', { ...logFields, marked, removed });
    }
    return report;
  }
}

type GcMetrics = ReturnType<typeof createGcMetrics>;

export function createGcMetrics(metrics: Metrics) {
  const labels = { cluster: 'cluster', kind: KINDS, cause: CAUSES } as const;
  return {
    removed: metrics.counter({
      name: 'gc_removed_total',
      help: 'Backups removed. A full snapshot and its manifest count as one backup.',
      labels,
    }),
    removedBytes: metrics.counter({
      name: 'gc_removed_bytes_total',
      help: 'Bytes removed.',
      labels,
    }),
    kept: metrics.gauge({
      name: 'gc_kept',
      help: 'Backups kept by the last garbage collection.',
      labels: { cluster: 'cluster', kind: KINDS },
    }),
    pending: metrics.gauge({
      name: 'gc_pending',
      help: 'Number of expired backups that are not yet deleted. This includes backups that were just marked for deletion, are in their grace period, or are being read. It also includes backups that the store refused to delete.',
      labels: { cluster: 'cluster', stage: STAGES },
    }),
    refused: metrics.counter({
      name: 'gc_refused_total',
      help: 'Number of times that the backup store refused to delete an object.',
      labels: { cluster: 'cluster' },
    }),
    swept: metrics.counter({
      name: 'gc_swept_total',
      help: 'Temporary files and unfinished uploads that were removed after a crash.',
      labels: { cluster: 'cluster' },
    }),
  };
}

export function updateMetrics(metrics: GcMetrics, cluster: string, report: CollectReport): void {
  for (const kind of KINDS) metrics.kept.set({ cluster, kind }, report.kept.byKind[kind] ?? 0);
  const { marked, waiting, held, refused, refusals, swept } = report;
  metrics.pending.set({ cluster, stage: 'marked' }, marked.count);
  metrics.pending.set({ cluster, stage: 'waiting' }, waiting);
  metrics.pending.set({ cluster, stage: 'held' }, held);
  metrics.pending.set({ cluster, stage: 'refused' }, refused.count);
  metrics.refused.add({ cluster }, refusals);
  metrics.swept.add({ cluster }, swept);
}

/**
 * Extends the object locks in the store, and returns the number of extended locks. A delta can be restored only together with its full
 * snapshot and the earlier deltas. Those objects must therefore stay locked for at least as long as the delta does.
 * @throws EtcdOpsError when the store has no locks, or refuses to extend a lock. The other locks are still extended.
 */
async function extendObjectLocks(
  store: ObjectStore,
  { cluster, nowMs, signal }: { cluster: string; nowMs: number; signal: AbortSignal },
): Promise<number> {
  const inventory = await readInventory(store, cluster, { signal });
  if (inventory.timelines.every(({ fulls }) => fulls.length === 0)) return 0;
  const report = await extendLocks(store, await planLocks(store, inventory, { nowMs, signal }), { signal });
  const failure = lockFailure(report);
  if (failure !== undefined) throw failure;
  return report.extended.length;
}
