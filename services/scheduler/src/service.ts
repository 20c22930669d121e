import { noteResult, requireReceivers, runMonitoring, type Monitoring } from '@etcd-ops/alerting';
import { queueDepths, type TaskKind, type TaskResult } from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import {
  retry,
  runClusterJobs,
  withPeers,
  type Service,
  type ServiceContext,
  type ServiceHealth,
} from '@etcd-ops/service-kit';
import { ChainGrowths, dueBase } from './chain-growth.ts';
import { runClusterSchedule } from './cluster-schedule.ts';
import { DestinationLags } from './destination-lags.ts';
import { needsTiebreaker } from './decisions.ts';
import { followHistory } from './history-follower.ts';
import { createSchedulerMetrics } from './metrics.ts';
import { RecipientChanges } from './recipient-changes.ts';
import { busPort, measuredPort } from './scheduler-port.ts';
import { schedulerSettings, type SchedulerSettings } from './settings.ts';
import { TickDispatcher } from './tick-dispatcher.ts';

const SERVICE_NAME = 'scheduler';
const CHAIN_DISPATCH_DEADLINE_MS = 60_000;

/** Creates the scheduler, which requests tasks when they are due. However many schedulers run, each task is queued only once. */
export function createSchedulerService(
  context: ServiceContext,
  settings: SchedulerSettings = schedulerSettings.parse({}),
  monitoring: Monitoring = {},
): Service {
  // `withPeers` uses this check to find out whether this machine can send the notifications.
  const check = (): Promise<void> => requireReceivers(settings.schedulerNotifications ?? {});
  return withPeers(
    context,
    { service: SERVICE_NAME, check },
    (peerContext) => new SchedulerService(peerContext, settings, monitoring),
  );
}

class SchedulerService implements Service {
  readonly name = SERVICE_NAME;
  readonly #context: ServiceContext;
  readonly #settings: SchedulerSettings;
  /** For each cluster, a counter of tasks that failed all attempts, and of changes to the encryption recipients. */
  readonly #disruptions = new Map<string, number>();
  readonly #recipients = new RecipientChanges();
  readonly #monitoring: Monitoring;
  #state: 'not started' | 'running' | 'stopped' = 'not started';

  constructor(context: ServiceContext, settings: SchedulerSettings, monitoring: Monitoring) {
    this.#context = context;
    this.#settings = settings;
    this.#monitoring = monitoring;
  }

  async run(signal: AbortSignal): Promise<void> {
    this.#state = 'running';
    const stop = new AbortController();
    const runSignal = AbortSignal.any([signal, stop.signal]);
    const { bus, clock, clusters, metrics } = this.#context;
    const logger = this.#context.logger.child({ service: SERVICE_NAME });
    const gauges = createSchedulerMetrics(metrics);
    const port = measuredPort(busPort(bus), gauges);
    const stopExposingQueues = metrics.onScrape(async () => {
      for (const [kind, tasks] of Object.entries(await queueDepths(bus))) {
        gauges.queued.set({ kind: kind as TaskKind }, tasks);
      }
    });
    const dispatcher = new TickDispatcher({ port, clock, logger, metrics });
    /** When each cluster's previous schedule stopped. After a change of the spec, ticks before that are not treated as missed. */
    const managedUntilMs = new Map<string, number>();
    const schedules = runClusterJobs({
      registry: clusters,
      logger,
      clock,
      signal: runSignal,
      job: async (spec, jobSignal) => {
        this.#recipients.noteSpec(spec, clock.now());
        const options = {
          spec,
          recipients: this.#recipients,
          settings: this.#settings,
          port,
          dispatcher,
          gauges,
          clock,
          logger: logger.child({ cluster: spec.name }),
          signal: jobSignal,
        };
        try {
          await runClusterSchedule({
            ...options,
            fleetSize: () => clusters.size,
            disruptions: () => bus.disconnects + (this.#disruptions.get(spec.name) ?? 0),
            managedUntilMs: managedUntilMs.get(spec.name),
          });
        } finally {
          if (clusters.get(spec.name) === undefined) managedUntilMs.delete(spec.name);
          else managedUntilMs.set(spec.name, clock.now());
        }
      },
    });
    try {
      await Promise.all([schedules, this.#followTaskHistory(dispatcher, runSignal), this.#runAlerting(runSignal)]);
    } finally {
      stop.abort();
      stopExposingQueues();
      await Promise.allSettled([schedules]);
      this.#state = 'stopped';
    }
  }

  health(): ServiceHealth {
    const { bus, clusters } = this.#context;
    const detail = bus.connected ? `${this.#state}, ${clusters.size} clusters` : 'NATS is unreachable';
    return { live: this.#state !== 'stopped', ready: this.#state === 'running' && bus.connected, detail };
  }

  async #runAlerting(signal: AbortSignal): Promise<void> {
    const { schedulerNotifications: settings } = this.#settings;
    const logger = this.#context.logger.child({ service: SERVICE_NAME });
    await runMonitoring({ ...this.#context, logger }, { ...this.#monitoring, settings }, signal);
  }

  /** Requests another full snapshot if the last one does not match the deltas before it, to find out which of them is wrong. */
  #requestTiebreaker(result: TaskResult, dispatcher: TickDispatcher, signal: AbortSignal): void {
    const { cluster, taskId } = result;
    if (!needsTiebreaker(result) || this.#context.clusters.get(cluster) === undefined) return;
    const occasion = `proof-of-${taskId}`;
    const request = {
      kind: 'full' as const,
      cluster,
      cause: 'proof' as const,
      occasion,
      deadlineMs: CHAIN_DISPATCH_DEADLINE_MS,
    };
    void dispatcher.dispatch(request, signal).catch((error: unknown) => {
      if (isEtcdOpsError(error, 'CANCELLED')) return;
      this.#context.logger.error('proof-full-failed', { error, cluster });
    });
  }

  /**
   * Updates the metrics and counts disruptions from the task history. Requests an unscheduled full snapshot when a chain has grown too
   * long, or when an edge proof has failed.
   */
  async #followTaskHistory(dispatcher: TickDispatcher, signal: AbortSignal): Promise<void> {
    const { bus, clock, clusters, metrics } = this.#context;
    const logger = this.#context.logger.child({ service: SERVICE_NAME });
    const growths = new ChainGrowths();
    const lags = new DestinationLags();
    const gauges = createSchedulerMetrics(metrics);
    const limits = {
      deltaBytesMin: this.#settings.schedulerChainBytesMin,
      deltaRatio: this.#settings.schedulerChainPercent / 100,
    };
    const checkChain = (cluster: string): void => {
      const growth = growths.of(cluster);
      const spec = clusters.get(cluster);
      if (growth === undefined || spec === undefined) return;
      gauges.chainBytes.set({ cluster }, growth.storedBytes);
      gauges.chainPlainBytes.set({ cluster }, growth.plain.deltaBytes);
      gauges.chainDeltas.set({ cluster }, growth.deltas);
      gauges.chainRevisions.set({ cluster }, growth.revision - growth.baseRevision);
      const mayMerge = spec.merging.enabled && spec.snapshots.deltaPeriodMs > 0;
      const due = dueBase(growth, { ...limits, mayMerge });
      if (due === undefined) return;
      // The task id names the full snapshot that the deltas follow. Only one task is therefore queued, however many schedulers request it.
      const request = { ...due, cluster, occasion: `after-${growth.base}`, deadlineMs: CHAIN_DISPATCH_DEADLINE_MS };
      void dispatcher.dispatch(request, signal).catch((error: unknown) => {
        if (isEtcdOpsError(error, 'CANCELLED')) return;
        logger.error('chain-full-failed', { error, cluster });
      });
    };
    const stopExposingLags = metrics.onScrape(() => {
      // Reset the metric each time, so that the series of a destination that was removed from the spec disappears.
      gauges.destinationLag.reset();
      for (const { name: cluster, destinations = [] } of clusters.all()) {
        for (const { name: destination } of destinations) {
          gauges.destinationLag.set({ cluster, destination }, lags.seconds(cluster, destination));
        }
      }
    });
    const stopForgetting = clusters.subscribe(({ kind, spec }) => {
      if (kind !== 'removed') return;
      lags.forget(spec.name);
    });
    // The history is replayed from its start. This is true once its newest entry has arrived.
    let isCaughtUp = false;
    const onRestart = (): void => {
      growths.clear();
      lags.clear();
      isCaughtUp = false;
    };
    // Request no task for past results that are replayed from the task history. If too many deltas had accumulated at that time, a full
    // snapshot has already been taken since.
    const onResult = (result: TaskResult, isNewest: boolean): void => {
      growths.note(result);
      // A failed task or changed recipients make the cluster's catch-up loop check its jobs.
      if (this.#recipients.noteResult(result) || !result.ok) {
        this.#disruptions.set(result.cluster, (this.#disruptions.get(result.cluster) ?? 0) + 1);
      }
      if (clusters.get(result.cluster) !== undefined) {
        noteResult(gauges, result);
        lags.note(result);
      }
      if (isCaughtUp || isNewest) this.#requestTiebreaker(result, dispatcher, signal);
      if (isCaughtUp) checkChain(result.cluster);
      else if (isNewest) growths.clusters().forEach(checkChain);
      isCaughtUp ||= isNewest;
    };
    const attempt = async (): Promise<void> => {
      await followHistory(bus, { onRestart, onResult }, signal);
      if (!signal.aborted) throw new Error('The history ended');
    };
    await retry(attempt, {
      signal,
      clock,
      shouldRetry: () => true,
      onRetry: ({ error, delayMs }) => logger.warn('history-reopened', { error, delayMs }),
    })
      .catch((error: unknown) => {
        if (!signal.aborted) throw error;
      })
      .finally(stopExposingLags)
      .finally(stopForgetting);
  }
}
