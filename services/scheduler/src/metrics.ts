import { createHistoryMetrics, createProblemMetrics } from '@etcd-ops/alerting';
import { DISPATCHED_KINDS, TASK_KINDS } from '@etcd-ops/bus';
import type { Metrics } from '@etcd-ops/service-kit';

export type SchedulerMetrics = ReturnType<typeof createSchedulerMetrics>;

/**
 * Creates the scheduler's metrics. The metrics about tasks are computed from the task history in NATS, so all schedulers expose the same
 * values. Query them with `max by (cluster, kind)`.
 */
export function createSchedulerMetrics(metrics: Metrics) {
  const labels = { cluster: 'cluster' } as const;
  return {
    tasks: taskCounter(metrics),
    nextTick: metrics.gauge({
      name: 'next_tick_timestamp_seconds',
      help: 'Time at which the task is next scheduled, not counting its added delay (jitter). The value is 0 if the task has no schedule.',
      labels: { ...labels, kind: DISPATCHED_KINDS },
    }),
    queued: metrics.gauge({
      name: 'queue_tasks',
      help: 'Tasks waiting or running.',
      labels: { kind: TASK_KINDS },
    }),
    destinationLag: metrics.gauge({
      name: 'destination_lag_seconds',
      help: 'How far a copy of the backups lags behind the newest backup in the primary store. The value is 0 when all backups have been copied.',
      labels: { ...labels, destination: 'destination' },
    }),
    ...createHistoryMetrics(metrics),
    ...chainMetrics(metrics),
    ...createProblemMetrics(metrics),
  };
}

function taskCounter(metrics: Metrics) {
  const counter = metrics.counter({
    name: 'scheduler_tasks_total',
    help: 'Number of attempts to queue a task, by outcome. The outcome busy means that the previous task is still queued or running. The outcome duplicate means that another scheduler had already queued the task.',
    labels: { cluster: 'cluster', kind: DISPATCHED_KINDS, outcome: ['accepted', 'busy', 'duplicate', 'failed'] },
    zeros: 'expected',
  });
  counter.expect({ outcome: 'failed' });
  return counter;
}

function chainMetrics(metrics: Metrics) {
  const labels = { cluster: 'cluster' } as const;
  return {
    chainDeltas: metrics.gauge({
      name: 'chain_deltas',
      help: 'Number of deltas since the newest full snapshot. Deltas that were created by merging other deltas are not counted.',
      labels,
    }),
    chainPlainBytes: metrics.gauge({
      name: 'chain_delta_plain_bytes',
      help: 'Uncompressed bytes of the deltas since the newest full snapshot.',
      labels,
    }),
    chainBytes: metrics.gauge({
      name: 'chain_delta_bytes',
      help: 'Bytes of the deltas since the newest full snapshot.',
      labels,
    }),
    chainRevisions: metrics.gauge({
      name: 'chain_delta_revisions',
      help: 'Revisions in the deltas since the newest full snapshot.',
      labels,
    }),
    streamMessages: metrics.gauge({
      name: 'events_stream_messages',
      help: 'Number of messages in the event stream, the NATS stream that buffers changes from etcd until they are uploaded.',
      labels,
    }),
    streamBytes: metrics.gauge({
      name: 'events_stream_bytes',
      help: 'Bytes in the event stream, the NATS stream that buffers changes from etcd until they are uploaded.',
      labels,
    }),
    streamLimit: metrics.gauge({
      name: 'events_stream_limit_bytes',
      help: 'Maximum size of the NATS stream that buffers changes from etcd until they are uploaded. While the stream is full, no new changes are read from etcd.',
      labels,
    }),
  };
}
