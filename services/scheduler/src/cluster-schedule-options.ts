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
  port: SchedulerPort;
  dispatcher: TickDispatcher;
  /** The metric that exposes the next tick of each kind. */
  gauges: Pick<SchedulerMetrics, 'nextTick'>;
  recipients: Pick<RecipientChanges, 'isOutdated'>;
  clock: Clock;
  logger: Logger;
  signal: AbortSignal;
  /** Clusters in the fleet now. */
  fleetSize: () => number;
  /** Counts lost connections to NATS, failed tasks of this cluster, and changes of its recipients. An increase triggers a catch-up. */
  disruptions: () => number;
  /** Until when this schedule covered all ticks under an earlier spec; undefined at first. */
  managedUntilMs: number | undefined;
}
