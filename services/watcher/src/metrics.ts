import type { Logger, Metrics } from '@etcd-ops/service-kit';
import { HealthMetrics } from './health-metrics.ts';

export type CaptureMetrics = ReturnType<typeof createCaptureMetrics>;

const labels = { cluster: 'cluster' } as const;
/** One process captures a cluster; the others must not expose empty series for it. */
const zeros = 'expected';

/** The watcher's metrics. */
export function createCaptureMetrics(metrics: Metrics) {
  return {
    ...captureCounters(metrics),
    health: new HealthMetrics(metrics),
    capturedRevision: metrics.gauge({
      name: 'watcher_captured_revision',
      help: 'Last revision acknowledged by NATS.',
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
      help: 'Revisions not yet captured.',
      labels,
      zeros,
    }),
    lagSeconds: metrics.gauge({
      name: 'watcher_lag_seconds',
      help: 'Age of the oldest row without acknowledgement.',
      labels,
      zeros,
    }),
    owned: metrics.gauge({
      name: 'watcher_owned',
      help: '1 if this process captures the cluster; the sum over all watchers must be 1.',
      labels,
    }),
    watching: metrics.gauge({ name: 'watcher_watching', help: '1 while rows are captured.', labels }),
  };
}

function captureCounters(metrics: Metrics) {
  return {
    rows: metrics.counter({ name: 'watcher_rows_total', help: 'Rows acknowledged by NATS.', labels, zeros }),
    bytes: metrics.counter({
      name: 'watcher_bytes_total',
      help: 'Bytes of these rows.',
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
      help: 'Starts of capture.',
      labels,
      zeros,
    }),
    dropped: metrics.counter({
      name: 'watcher_dropped_events_total',
      help: 'Repeated events from etcd that were skipped.',
      labels,
      zeros,
    }),
    starts: metrics.counter({
      name: 'watcher_starts_total',
      help: 'New histories, by cause.',
      labels: { cluster: 'cluster', cause: ['first', 'fork', 'gap', 'resume', 'caught-up'] },
      zeros,
    }),
    blockedSeconds: metrics.counter({
      name: 'watcher_blocked_seconds_total',
      help: 'Time the watch was paused because NATS was too slow.',
      labels,
      zeros,
    }),
    acknowledgedSeconds: metrics.histogram({
      name: 'watcher_acknowledged_seconds',
      help: 'Time from receiving the oldest row of a message to its acknowledgement.',
      labels,
      buckets: [0.001, 0.002, 0.005, 0.01, 0.02, 0.03, 0.04, 0.05, 0.075, 0.1, 0.2, 0.5, 1, 5, 30],
    }),
    catchUps: metrics.counter({
      name: 'watcher_catch_ups_total',
      help: 'Starts of capture, by method of catching up.',
      labels: { cluster: 'cluster', way: ['plain', 'segments', 'snapshot'] },
      zeros,
    }),
  };
}

/** Exposes the series of a cluster that this process captures. */
export function expectCapture(metrics: CaptureMetrics, cluster: string): void {
  for (const metric of Object.values(metrics)) if ('expect' in metric) metric.expect({ cluster });
}

/** Logger and metrics for the capture of one cluster. */
export interface CaptureTelemetry {
  cluster: string;
  logger: Logger;
  metrics: CaptureMetrics;
}
