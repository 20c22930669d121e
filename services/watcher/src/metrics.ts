import type { Logger, Metrics } from '@etcd-ops/service-kit';
import { HealthMetrics } from './health-metrics.ts';

export type CaptureMetrics = ReturnType<typeof createCaptureMetrics>;

const labels = { cluster: 'cluster' } as const;
/**
 * Makes a metric export zeros only for the clusters that this process captures. A process must not export any series for a cluster that
 * another process captures.
 */
const zeros = 'expected';

/** The watcher's metrics. */
export function createCaptureMetrics(metrics: Metrics) {
  return {
    ...captureCounters(metrics),
    health: new HealthMetrics(metrics),
    capturedRevision: metrics.gauge({
      name: 'watcher_captured_revision',
      help: 'Newest revision that has been read from etcd and stored in NATS.',
      labels,
      zeros,
    }),
    headRevision: metrics.gauge({
      name: 'watcher_head_revision',
      help: 'Newest revision reported by etcd.',
      labels,
      zeros,
    }),
    lagRevisions: metrics.gauge({
      name: 'watcher_lag_revisions',
      help: 'Number of revisions that etcd has written and that are not yet captured.',
      labels,
      zeros,
    }),
    lagSeconds: metrics.gauge({
      name: 'watcher_lag_seconds',
      help: 'Age of the oldest change that has been read from etcd, but is not yet stored in NATS.',
      labels,
      zeros,
    }),
    owned: metrics.gauge({
      name: 'watcher_owned',
      help: '1 if this process is responsible for capturing the changes of the cluster. For each cluster, the sum over all watcher processes must be 1.',
      labels,
    }),
    watching: metrics.gauge({ name: 'watcher_watching', help: '1 while changes are being captured.', labels }),
  };
}

function captureCounters(metrics: Metrics) {
  return {
    rows: metrics.counter({
      name: 'watcher_rows_total',
      help: 'Key changes captured and acknowledged by NATS.',
      labels,
      zeros,
    }),
    bytes: metrics.counter({
      name: 'watcher_bytes_total',
      help: 'Bytes of key changes captured and acknowledged by NATS.',
      labels,
      zeros,
    }),
    frames: metrics.counter({
      name: 'watcher_frames_total',
      help: 'Messages acknowledged by NATS.',
      labels,
      zeros,
    }),
    sessions: metrics.counter({
      name: 'watcher_sessions_total',
      help: 'Number of times that the capture of changes from etcd was started or restarted.',
      labels,
      zeros,
    }),
    dropped: metrics.counter({
      name: 'watcher_dropped_events_total',
      help: 'Duplicate watch events from etcd that were skipped.',
      labels,
      zeros,
    }),
    starts: metrics.counter({
      name: 'watcher_starts_total',
      help: 'Number of times that the watcher began capturing changes from a new starting revision, by cause.',
      labels: { cluster: 'cluster', cause: ['first', 'fork', 'gap', 'resume', 'caught-up'] },
      zeros,
    }),
    blockedSeconds: metrics.counter({
      name: 'watcher_blocked_seconds_total',
      help: 'Total time for which the watch was paused because NATS was too slow.',
      labels,
      zeros,
    }),
    acknowledgedSeconds: metrics.histogram({
      name: 'watcher_acknowledged_seconds',
      help: 'Time from when the watcher received a change until NATS acknowledged it, measured for the oldest change in each NATS message.',
      labels,
      buckets: [0.001, 0.002, 0.005, 0.01, 0.02, 0.03, 0.04, 0.05, 0.075, 0.1, 0.2, 0.5, 1, 5, 30],
    }),
    catchUps: metrics.counter({
      name: 'watcher_catch_ups_total',
      help: 'Number of times that the capture of changes was started. A label says how the watcher read the changes that it had missed.',
      labels: { cluster: 'cluster', way: ['plain', 'segments', 'snapshot'] },
      zeros,
    }),
  };
}

/** Starts exporting the metrics of a cluster that this process captures. */
export function expectCapture(metrics: CaptureMetrics, cluster: string): void {
  for (const metric of Object.values(metrics)) if ('expect' in metric) metric.expect({ cluster });
}

/** Logger and metrics for the capture of one cluster. */
export interface CaptureTelemetry {
  cluster: string;
  logger: Logger;
  metrics: CaptureMetrics;
}
