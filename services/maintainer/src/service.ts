import { defragAndDisarm, type DefragReport } from '@etcd-ops/actions/defrag';
import { positions, TaskOutcome } from '@etcd-ops/bus';
import {
  createTaskService,
  joinServices,
  requireSpec,
  withPeers,
  type Metrics,
  type Service,
  type ServiceContext,
} from '@etcd-ops/service-kit';
import { compactHistory } from './compact-history.ts';
import { ATTEMPTS_MAX, attemptsWithin, FIRST_PAUSE_MS, pauseAfter, windowEndOf } from './defrag-window.ts';
import { isFullRunning } from './running-full.ts';
import { createWitnessMetrics, runWitnessTask } from './witness-task.ts';
import { maintainerSettings, type MaintainerSettings } from './settings.ts';

const NAME = 'maintainer';

/** Creates the maintainer service, which compacts and defragments running clusters, and records the hashes of their data. */
export function createMaintainerService(
  context: ServiceContext,
  settings: MaintainerSettings = maintainerSettings.parse({}),
): Service {
  return withPeers(context, { service: NAME, etcd: 'maintenanceAuth', stores: 'first' }, (own) =>
    joinServices(NAME, [createDefragLoop(own, settings), createWitnessLoop(own, settings)]),
  );
}

function createWitnessLoop(context: ServiceContext, settings: MaintainerSettings): Service {
  const metrics = createWitnessMetrics(context.metrics);
  const { bus, clock, logger } = context;
  return createTaskService({
    name: 'maintainer-witness',
    context,
    kind: 'witness',
    concurrencyMax: settings.maintainerWitnessConcurrency,
    attemptsMax: ATTEMPTS_MAX,
    backoffMs: FIRST_PAUSE_MS,
    async handler(task, { signal, lastDone }) {
      const spec = requireSpec(context, task.cluster);
      const store = await context.openStore(spec.store);
      return await context.etcd.use(spec, { signal }, async (etcd) => {
        // Compacts first, because etcd caches the hash that it computes during a compaction, which makes HashKV cheap.
        const compactedTo = await compactHistory(etcd, spec, { ...context, signal });
        const witness = { spec, positions: positions(bus), store, etcd, logger, metrics, clock, signal, lastDone };
        const { summary, changed } = await runWitnessTask(witness);
        return TaskOutcome.of('witness', { ...summary, compactedTo }, { changed });
      });
    },
  });
}

function createDefragLoop(context: ServiceContext, settings: MaintainerSettings): Service {
  const logger = context.logger.child({ service: NAME });
  const metrics = createDefragMetrics(context.metrics);
  const runningSinceMs = context.clock.now();
  return createTaskService({
    name: NAME,
    context,
    kind: 'defrag',
    concurrencyMax: settings.maintainerConcurrency,
    // A defragmentation that a user requested has no maintenance window. It is retried only briefly, so that it cannot start hours later.
    attemptsMax: (_, { cluster, tick }) =>
      tick === undefined ? ATTEMPTS_MAX : attemptsWithin(context.clusters.get(cluster)?.defrag.windowMs),
    backoffMs: pauseAfter,
    async handler(task, { signal, ...taskContext }) {
      const spec = requireSpec(context, task.cluster);
      return await context.etcd.use(spec, { signal }, async (etcd) => {
        const compactedTo = await compactHistory(etcd, spec, { ...context, signal });
        const { minReclaimBytes, minReclaimPercent = settings.maintainerReclaimPercentMin } = spec.defrag;
        const report = await defragAndDisarm(etcd, {
          limits: {
            reclaimBytesMin: minReclaimBytes,
            reclaimRatioMin: minReclaimPercent / 100,
            lagEntriesMax: settings.maintainerLagEntriesMax,
            isScheduled: task.cause !== 'request',
          },
          startBeforeMs: windowEndOf(task, spec.defrag, runningSinceMs),
          defragTimeoutMs: spec.timeouts.defragMs,
          recoveryTimeoutMs: settings.maintainerRecoveryTimeoutMs,
          requestTimeoutMs: spec.timeouts.requestMs,
          snapshotTimeoutMs: spec.timeouts.snapshotMs,
          isFullRunning: () => isFullRunning(context.bus, spec.name),
          stateDir: context.stateDir,
          clock: context.clock,
          logger: logger.child({ cluster: spec.name }),
          signal,
          onProgress: ({ en }) => taskContext.progress({ phase: en.slice(0, 64), bytesDone: 0 }),
        });
        metrics.note(spec.name, report);
        const changed = report.members.some(({ outcome }) => outcome === 'defragmented');
        return TaskOutcome.of('defrag', { ...report, compactedTo }, { changed });
      });
    },
  });
}

export function createDefragMetrics(metrics: Metrics): { note(cluster: string, report: DefragReport): void } {
  const duration = metrics.histogram({
    name: 'defrag_duration_seconds',
    help: 'How long a member was blocked by its defragmentation.',
    labels: { cluster: 'cluster' },
  });
  const reclaimed = metrics.counter({
    name: 'defrag_reclaimed_bytes_total',
    help: 'Bytes freed by defragmentation.',
    labels: { cluster: 'cluster' },
  });
  const moves = metrics.counter({
    name: 'defrag_leader_moves_total',
    help: 'Number of times that leadership was moved to another member, so that the former leader could be defragmented.',
    labels: { cluster: 'cluster' },
  });
  return {
    note(cluster, report) {
      for (const { outcome, durationMs } of report.members) {
        if (outcome === 'defragmented') duration.observe({ cluster }, durationMs / 1000);
      }
      reclaimed.add({ cluster }, report.reclaimedBytes);
      moves.add({ cluster }, report.leaderMoves.length);
    },
  };
}
