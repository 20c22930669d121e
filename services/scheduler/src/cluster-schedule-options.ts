import type { ClusterSpec } from '@etcd-ops/bus';
import type { Clock, Logger } from '@etcd-ops/service-kit';
import type { RecipientChanges } from './recipient-changes.ts';
import type { SchedulerPort } from './scheduler-port.ts';
import type { SchedulerSettings } from './settings.ts';
import type { SchedulerMetrics } from './metrics.ts';
import type { TickDispatcher } from './tick-dispatcher.ts';

export interface ClusterScheduleOptions {
  spec: ClusterSpec;
  settings: SchedulerSettings;
  /** The scheduler's access to NATS. */
  port: SchedulerPort;
  dispatcher: TickDispatcher;
  /** The metric that exposes the next tick of each kind of task. */
  gauges: Pick<SchedulerMetrics, 'nextTick'>;
  /** Detects that the last full snapshot was encrypted to other recipients than the current ones. */
  recipients: Pick<RecipientChanges, 'isOutdated'>;
  clock: Clock;
  logger: Logger;
  signal: AbortSignal;
  /** Returns the current number of clusters in the fleet. */
  fleetSize: () => number;
  /**
   * Counts lost connections to NATS, failed tasks of this cluster, and changes of the cluster's encryption recipients. When the count
   * increases, the scheduler checks for missed tasks.
   */
  disruptions: () => number;
  /**
   * When the schedule of the cluster's previous spec stopped, or undefined for the first spec. Ticks before this time are not treated as
   * missed.
   */
  managedUntilMs: number | undefined;
}
