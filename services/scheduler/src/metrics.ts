import { PROBLEM_IDS } from '@etcd-ops/health';
import { ALARM_SUBJECTS, TASK_KINDS } from '@etcd-ops/bus';
import { PROOF_VERDICTS } from '@etcd-ops/core';
import type { Metrics } from '@etcd-ops/service-kit';
import { INVARIANT_IDS } from '@etcd-ops/texts';
import { DISPATCHED_KINDS } from './dispatched-kinds.ts';

export const STORED_KINDS = ['full', 'delta'] as const;
export const START_CAUSES = ['first', 'fork', 'gap', 'resume', 'caught-up'] as const;
const LOSSES = ['keys', 'cluster'] as const;
export const VERIFY_VERDICTS = ['sound', 'partial', 'failed', 'damaged'] as const;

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
    ...historyMetrics(metrics),
    ...chainMetrics(metrics),
    problem: metrics.gauge({
      name: 'problem',
      help: '1 for each problem that `status` shows. If a problem concerns etcd-ops itself and not one cluster, its series has no cluster name.',
      labels: { ...labels, id: PROBLEM_IDS, severity: ['critical', 'warning'] },
      zeros: 'expected',
    }),
    invariant: metrics.gauge({
      name: 'invariant',
      help: '1 while a health check of the cluster passes, and 0 while it fails. A check that was not evaluated has no series.',
      labels: { ...labels, id: INVARIANT_IDS },
      zeros: 'expected',
    }),
    notifications: metrics.counter({
      name: 'notifications_total',
      help: 'Notifications that were delivered, or dropped after all attempts failed.',
      labels: { result: ['told', 'dropped'] },
    }),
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

/**
 * Creates the metrics of the task history. Series that are also set from the repository (repository-metrics.ts) are absent until the
 * repository has been read, because 0 would mean "never".
 */
function historyMetrics(metrics: Metrics) {
  const labels = { cluster: 'cluster' } as const;
  const gauges = {
    success: metrics.gauge({
      name: 'last_success_timestamp_seconds',
      help: 'Time of the most recent successful task. A task that had nothing to do counts only if the task before it failed.',
      labels: { ...labels, kind: DISPATCHED_KINDS },
      zeros: 'expected',
    }),
    failure: metrics.gauge({
      name: 'last_failure_timestamp_seconds',
      help: 'Time at which a task most recently failed for good, after all retries.',
      labels: { ...labels, kind: DISPATCHED_KINDS },
    }),
    seconds: metrics.gauge({
      name: 'last_duration_seconds',
      help: 'Duration of the last successful task.',
      labels: { ...labels, kind: DISPATCHED_KINDS },
      zeros: 'expected',
    }),
    bytes: metrics.gauge({
      name: 'last_bytes',
      help: 'Bytes uploaded by the last task.',
      labels: { ...labels, kind: STORED_KINDS },
      zeros: 'expected',
    }),
    revision: metrics.gauge({
      name: 'last_revision',
      help: 'Newest revision uploaded by this kind of task.',
      labels: { ...labels, kind: STORED_KINDS },
      zeros: 'expected',
    }),
    started: metrics.gauge({
      name: 'last_start_timestamp_seconds',
      help: 'Time at which the capture of changes most recently had to start over, by cause. The cause gap means that revisions were lost. The cause fork means that the cluster was restored or replaced.',
      labels: { ...labels, cause: START_CAUSES },
      zeros: 'expected',
    }),
    restored: metrics.gauge({
      name: 'timeline_restored',
      help: '1 if the newest backup history (timeline) began because the cluster was restored from a snapshot.',
      labels,
      zeros: 'expected',
    }),
    lost: metrics.gauge({
      name: 'last_loss_timestamp_seconds',
      help: 'Time of the most recent full snapshot that revealed a data loss. A data loss means that most keys were missing, or that the cluster ID had changed. The value returns to 0 when a later full snapshot shows that the data is back.',
      labels: { ...labels, what: LOSSES },
    }),
    deletion: metrics.gauge({
      name: 'last_deletion_alarm_timestamp_seconds',
      help: 'Time of the most recent alarm about a deletion that may be an accident. A label says what was deleted: namespace for a Kubernetes namespace, definition for a CRD, or keys for a large share of the keys with one prefix or Kubernetes kind.',
      labels: { ...labels, what: ALARM_SUBJECTS },
    }),
    keys: metrics.gauge({
      name: 'last_keys',
      help: 'Number of keys in the last full snapshot.',
      labels,
      zeros: 'expected',
    }),
    proof: metrics.gauge({
      name: 'last_proof_timestamp_seconds',
      help: 'Time of the most recent test restore of a full snapshot and its deltas, by verdict.',
      labels: { ...labels, verdict: PROOF_VERDICTS },
      zeros: 'expected',
    }),
    verify: metrics.gauge({
      name: 'last_verify_timestamp_seconds',
      help: 'Time of the last verification of the repository, by verdict.',
      labels: { ...labels, verdict: VERIFY_VERDICTS },
    }),
    edge: metrics.gauge({
      name: 'last_edge_timestamp_seconds',
      help: 'Time of the most recent consistency check, by verdict. The check compares a new full snapshot with the incremental backups (deltas) that precede it.',
      labels: { ...labels, verdict: PROOF_VERDICTS },
    }),
  };
  for (const kind of DISPATCHED_KINDS) if (![...STORED_KINDS, 'verify'].includes(kind)) gauges.success.expect({ kind });
  for (const cause of START_CAUSES) if (cause !== 'first') gauges.started.expect({ cause });
  gauges.proof.expect({ verdict: 'open' });
  return gauges;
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
