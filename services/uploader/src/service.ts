import { streamFacts, TaskOutcome, type ClusterSpec } from '@etcd-ops/bus';
import { followMajority } from '@etcd-ops/health/members';
import {
  createTaskService,
  keepSpec,
  RepositoryPresence,
  packingOf,
  requireSpec,
  runTogether,
  withPeers,
  type Service,
  type ServiceContext,
} from '@etcd-ops/service-kit';
import { storingMs, useTemporaryFolder, type Identities } from '@etcd-ops/core';
import { UploadGuard } from '@etcd-ops/writer';
import { awaitDefragmentation } from './await-defragmentation.ts';
import { extendLateCut, flushTask, runDeltaTask, type DeltaTaskOptions } from './delta-task.ts';
import { runFullTask, summaryOf } from './full-task.ts';
import { endWithoutSpace, fullBackoffMs } from './full-pause.ts';
import { GuardedReview } from './guarded-review.ts';
import { KeptFulls } from './kept-fulls.ts';
import { measureFull } from './measure-full.ts';
import { createUploaderMetrics, type UploaderMetrics } from './metrics.ts';
import { recallBackups } from './recall-backups.ts';
import { drainRemovedClusters } from './removed-clusters.ts';
import { uploaderSettings, type UploaderSettings } from './settings.ts';
import { Spool } from './spool.ts';
import type { SpooledFull } from './spooled-full.ts';

export interface UploaderOptions extends UploaderSettings {
  /** Set for a one-off backup that a user has requested. It may recreate a repository that has disappeared. */
  isOnRequest?: boolean;
  /** Set for a one-off full snapshot into a repository that a daemon on another host writes to. */
  isGuest?: boolean;
  /**
   * Loads the private keys that decrypt a cluster's backups. It is set only in a process that already has those keys for another purpose.
   * The uploaders of a fleet get no private keys.
   */
  identities?: (cluster: string) => Promise<Identities | undefined>;
}

/** Creates the uploader, for full snapshots and deltas. It is stateless, so any number of replicas can run, and a crash is harmless. */
export function createUploaderService(context: ServiceContext, settings: UploaderOptions): Service {
  // `withPeers` leaves a cluster to another machine if this one is missing a certificate or a key for it.
  const needs = { service: 'uploader', etcd: 'maintenanceAuth', stores: 'first', encrypts: true } as const;
  return withPeers(context, needs, (contextWithPeers) => createUploader(contextWithPeers, settings));
}

function createUploader(context: ServiceContext, settings: UploaderOptions): Service {
  // Deltas and full snapshots have separate worker loops, so that a delta never waits for a snapshot.
  let loops: readonly Service[] = [];
  return {
    name: 'uploader',
    async run(signal) {
      // This must run before any `await`. In a daemon, the restorer service also registers a temporary directory. It must register after
      // the uploader does, because the directory that is registered last takes precedence.
      let folder = context.spoolDir;
      using _temporaryFolder = useTemporaryFolder({ folder: () => folder, settings: ['ETCD_OPS_SPOOL_DIR'] });
      await using spool = await Spool.open(folder);
      folder = spool.directory;
      const metrics = createUploaderMetrics(context.metrics);
      const stopMeasuring = context.metrics.onScrape(async () => {
        const { bytes, freeBytes } = await spool.usage();
        metrics.spoolBytes.set({}, bytes);
        metrics.spoolFreeBytes.set({}, freeBytes);
      });
      const presence = new RepositoryPresence(context.bus);
      const kept = new KeptFulls<SpooledFull>(() => spool.isSpaceLow());
      // Forget a cluster only when its name is added again, because a removed cluster's last changes must not go to an unmounted disk.
      const stopForgetting = context.clusters.subscribe(({ kind, spec }) => {
        if (kind !== 'added') return;
        presence.forget(spec.name);
        void kept.drop(spec.name).catch(() => undefined);
      });
      loops = [
        createDeltaService(context, settings, metrics, presence),
        createFullService(context, settings, metrics, { spool, presence, kept }),
      ];
      try {
        await runTogether(loops, signal);
      } finally {
        stopForgetting();
        stopMeasuring();
      }
    },
    health() {
      const healths = loops.map((loop) => loop.health());
      const detail = loops.map(({ name }, index) => `${name}: ${healths[index]!.detail}`).join('; ');
      return {
        live: healths.every(({ live }) => live),
        ready: loops.length > 0 && healths.every(({ ready }) => ready),
        detail: detail === '' ? 'not started' : detail,
      };
    },
  };
}

/** Uploads everything in a cluster's event stream, without using the task queue or contacting etcd. */
export async function storeEventStream(
  context: ServiceContext,
  spec: ClusterSpec,
  signal: AbortSignal,
): Promise<TaskOutcome<'delta'>> {
  const prepare = createDeltaPreparer(context, uploaderSettings.parse({}), createUploaderMetrics(context.metrics));
  // The caller has compared the stream with the backups, so it may fill a gap while another writer is active.
  const { guard: _, ...options } = await prepare(spec, signal);
  const task = flushTask(spec.name, (await streamFacts(context.bus, spec.name)).lastSequence, context.clock);
  const { store, packing } = options;
  const review = await GuardedReview.start({ spec, taskId: task.id, context, store, packing, signal });
  return await runDeltaTask(task, { ...options, review });
}

/** Returns a function that opens a cluster's store and builds the options of a delta task. */
function createDeltaPreparer(
  context: ServiceContext,
  settings: UploaderOptions,
  metrics: UploaderMetrics,
  presence = new RepositoryPresence(context.bus),
) {
  const { bus, openStore, logger, clock } = context;
  const { deltaObjectBytesMax } = settings;
  return async (spec: ClusterSpec, signal: AbortSignal): Promise<DeltaTaskOptions> => {
    const store = await openStore(spec.store);
    const requireRepository = settings.isOnRequest === true ? undefined : () => presence.require(spec, store);
    await requireRepository?.();
    const packing = await packingOf(store, spec, { logger, signal });
    const uploads = new UploadGuard({ spec, bus, store, clock, signal });
    const guard = { uploads, lateAfterMs: storingMs(spec.snapshots.deltaPeriodMs) };
    return { bus, store, requireRepository, packing, deltaObjectBytesMax, logger, metrics, clock, guard, signal };
  };
}

function createDeltaService(
  context: ServiceContext,
  settings: UploaderOptions,
  metrics: UploaderMetrics,
  presence: RepositoryPresence,
): Service {
  const { bus, logger, clock } = context;
  const prepare = createDeltaPreparer(context, settings, metrics, presence);
  const tasks = createTaskService({
    name: 'uploader-delta',
    context,
    kind: 'delta',
    concurrencyMax: settings.deltaConcurrencyMax,
    waitsForStores: settings.isOnRequest !== true,
    measure: async ({ cluster }) => ({ bytes: (await streamFacts(bus, cluster)).bytes }),
    attemptsMax: settings.taskAttemptsMax,
    backoffMs: settings.taskBackoffMs,
    ackWaitMs: settings.taskAckWaitMs,
    async handler(task, { signal, lastDone, isRedelivered }) {
      const spec = requireSpec(context, task.cluster);
      const options = await prepare(spec, signal);
      const { store, packing } = options;
      const review = await GuardedReview.start({ spec, taskId: task.id, context, store, packing, signal });
      // `extendLateCut` makes a task that has waited long cover the whole stream.
      const outcome = await runDeltaTask(await extendLateCut(task, options), { ...options, review });
      const reviewed = await review.summarize({ isRepeated: isRedelivered });
      // `keepSpec` saves the cluster's settings in the repository. If `allowStale` is set, the settings may be temporary, because a user
      // may have set it for just one emergency backup. The full snapshot task then decides whether they are saved.
      const mayBeTemporary = spec.snapshots.allowStale === true;
      const keepSpecOptions = { store, bus, lastDone, isOneOff: settings.isOnRequest, clock, logger, signal };
      const specSummary = mayBeTemporary
        ? {}
        : await keepSpec(spec, { ...keepSpecOptions, recipients: packing.recipients });
      const summary = { ...outcome.summary, ...specSummary, ...reviewed };
      return TaskOutcome.of('delta', summary, { changed: reviewed.alarms !== undefined || outcome.changed });
    },
  });
  // Beside the queued tasks, upload the last changes of clusters that were removed from the fleet.
  const drain = (signal: AbortSignal): Promise<void> =>
    drainRemovedClusters(context, async (task, spec) => runDeltaTask(task, await prepare(spec, signal)), signal);
  return { ...tasks, run: (signal) => runTogether([tasks, { run: drain }], signal) };
}

function createFullService(
  context: ServiceContext,
  settings: UploaderOptions,
  metrics: UploaderMetrics,
  { spool, presence, kept }: { spool: Spool; presence: RepositoryPresence; kept: KeptFulls<SpooledFull> },
): Service {
  const { bus, etcd, openStore, logger, clock } = context;
  const { spoolBytesMax, deltaObjectBytesMax } = settings;
  return createTaskService({
    name: 'uploader-full',
    context,
    kind: 'full',
    concurrencyMax: settings.fullConcurrencyMax,
    waitsForStores: settings.isOnRequest !== true,
    measure: async ({ cluster }) => await measureFull(requireSpec(context, cluster), context),
    attemptsMax: settings.taskAttemptsMax,
    backoffMs: (attempt, { code }) => fullBackoffMs(attempt, code, settings),
    ackWaitMs: settings.taskAckWaitMs,
    async handler(task, taskContext) {
      const spec = requireSpec(context, task.cluster);
      const store = await openStore(spec.store);
      // Only a snapshot that a user has requested may recreate a repository that has disappeared.
      const isRequested = task.cause === 'request' || settings.isOnRequest === true;
      const requireRepository = isRequested ? undefined : () => presence.require(spec, store);
      await requireRepository?.();
      // NATS has no record of an earlier task, so look in the repository. If it has a snapshot that serves this task, take no new one.
      const { full, ...recalled } =
        taskContext.lastDone === undefined ? await recallBackups(task, store, taskContext.signal) : {};
      const summaryFields = { ...recalled, store: store.description };
      if (full !== undefined) {
        return TaskOutcome.of('full', { ...summaryOf(full), ...summaryFields }, { doneAtMs: full.createdAtMs });
      }
      // Connect to the majority if the configured member is down or has left the cluster.
      await followMajority(spec, context, taskContext.signal);
      return await etcd.use(spec, { signal: taskContext.signal }, async (cluster) => {
        await awaitDefragmentation(cluster, spec, { bus, clock, signal: taskContext.signal });
        const packing = await packingOf(store, spec, { logger, signal: taskContext.signal });
        const reviewOptions = {
          spec,
          taskId: task.id,
          context,
          store,
          packing,
          isCatchUp: true,
          signal: taskContext.signal,
        };
        // Only a catch-up (`after`) extracts changes from the snapshot that need a review.
        const review = task.after === undefined ? undefined : await GuardedReview.start(reviewOptions);
        const options = {
          spec,
          bus,
          store,
          requireRepository,
          packing,
          review,
          // Ignore a private key that cannot be read. A backup does not need the key, and the restorer service already reports the problem.
          identities: async () => await settings.identities?.(spec.name).catch(() => undefined),
          etcd: cluster,
          spool,
          kept,
          spoolBytesMax,
          deltaObjectBytesMax,
          isOneOff: settings.isOnRequest,
          logger,
          metrics,
          clock,
        };
        const outcome = await runFullTask(task, { ...options, isGuest: settings.isGuest, context: taskContext }).catch(
          (error: unknown) => {
            // `endWithoutSpace` makes the error final if the task has repeatedly run out of disk space.
            throw endWithoutSpace(error, taskContext.attempt, settings);
          },
        );
        const reviewed = await review?.summarize({ isRepeated: taskContext.isRedelivered });
        return TaskOutcome.of('full', { ...outcome.summary, ...summaryFields, ...reviewed });
      });
    },
  });
}
