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
 * The scheduler's metrics. Those about tasks are computed from the history, which outlives every process, so all schedulers expose the same
 * values: query `max by (cluster, kind)`.
 */
export function createSchedulerMetrics(metrics: Metrics) {
  const labels = { cluster: 'cluster' } as const;
  return {
    tasks: taskCounter(metrics),
    nextTick: metrics.gauge({
      name: 'next_tick_timestamp_seconds',
      help: 'Next time of the schedule, before jitter; 0 without a schedule.',
      labels: { ...labels, kind: DISPATCHED_KINDS },
    }),
    queued: metrics.gauge({
      name: 'queue_tasks',
      help: 'Tasks waiting or running.',
      labels: { kind: TASK_KINDS },
    }),
    destinationLag: metrics.gauge({
      name: 'destination_lag_seconds',
      help: 'Lag of a destination behind the newest object in the main store; 0 when complete.',
      labels: { ...labels, destination: 'destination' },
    }),
    ...historyMetrics(metrics),
    ...chainMetrics(metrics),
    problem: metrics.gauge({
      name: 'problem',
      help: '1 for each problem that `status` shows. That of a whole daemon or fleet has no cluster.',
      labels: { ...labels, id: PROBLEM_IDS, severity: ['critical', 'warning'] },
      zeros: 'expected',
    }),
    invariant: metrics.gauge({
      name: 'invariant',
      help: '1 while an invariant of a healthy cluster is true, and 0 while it is false. One that is not checked has no series.',
      labels: { ...labels, id: INVARIANT_IDS },
      zeros: 'expected',
    }),
    notifications: metrics.counter({
      name: 'notifications_total',
      help: 'Notifications delivered, or given up after all attempts.',
      labels: { result: ['told', 'dropped'] },
    }),
  };
}

function taskCounter(metrics: Metrics) {
  const counter = metrics.counter({
    name: 'scheduler_tasks_total',
    help: 'Dispatched tasks by outcome: busy means that the previous one still waits or runs, duplicate that another scheduler was first.',
    labels: { cluster: 'cluster', kind: DISPATCHED_KINDS, outcome: ['accepted', 'busy', 'duplicate', 'failed'] },
    zeros: 'expected',
  });
  counter.expect({ outcome: 'failed' });
  return counter;
}

/** The series that the repository also feeds (repository-metrics.ts) are absent until it was read, because 0 would mean "never". */
function historyMetrics(metrics: Metrics) {
  const labels = { cluster: 'cluster' } as const;
  const gauges = {
    success: metrics.gauge({
      name: 'last_success_timestamp_seconds',
      help: 'Last successful task that changed something.',
      labels: { ...labels, kind: DISPATCHED_KINDS },
      zeros: 'expected',
    }),
    failure: metrics.gauge({
      name: 'last_failure_timestamp_seconds',
      help: 'Last task that was given up.',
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
      help: 'Bytes stored by the last task.',
      labels: { ...labels, kind: STORED_KINDS },
      zeros: 'expected',
    }),
    revision: metrics.gauge({
      name: 'last_revision',
      help: 'Newest revision stored by this kind.',
      labels: { ...labels, kind: STORED_KINDS },
      zeros: 'expected',
    }),
    started: metrics.gauge({
      name: 'last_start_timestamp_seconds',
      help: 'Last start of a history: gap means that revisions are lost, fork that the cluster was restored or replaced.',
      labels: { ...labels, cause: START_CAUSES },
      zeros: 'expected',
    }),
    restored: metrics.gauge({
      name: 'timeline_restored',
      help: '1 if the cluster of the newest timeline was restored from a snapshot, which explains its fork.',
      labels,
      zeros: 'expected',
    }),
    lost: metrics.gauge({
      name: 'last_loss_timestamp_seconds',
      help: 'Last full that found most keys missing, or another cluster; 0 once a later full shows the recovery.',
      labels: { ...labels, what: LOSSES },
    }),
    deletion: metrics.gauge({
      name: 'last_deletion_alarm_timestamp_seconds',
      help: 'Last alarm for a deleted namespace, CRD (definition), or large share of a prefix or kind (keys).',
      labels: { ...labels, what: ALARM_SUBJECTS },
    }),
    keys: metrics.gauge({ name: 'last_keys', help: 'Live keys at the last full.', labels, zeros: 'expected' }),
    proof: metrics.gauge({
      name: 'last_proof_timestamp_seconds',
      help: 'Last proof of a chain, by verdict.',
      labels: { ...labels, verdict: PROOF_VERDICTS },
      zeros: 'expected',
    }),
    verify: metrics.gauge({
      name: 'last_verify_timestamp_seconds',
      help: 'Last verification of the repository, by verdict.',
      labels: { ...labels, verdict: VERIFY_VERDICTS },
    }),
    edge: metrics.gauge({
      name: 'last_edge_timestamp_seconds',
      help: 'Last comparison of a full with the deltas before it, by verdict.',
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
      help: 'Deltas since the newest full, not counting merges.',
      labels,
    }),
    chainPlainBytes: metrics.gauge({
      name: 'chain_delta_plain_bytes',
      help: 'Bytes of deltas since the newest full before compression.',
      labels,
    }),
    chainBytes: metrics.gauge({ name: 'chain_delta_bytes', help: 'Bytes of deltas since the newest full.', labels }),
    chainRevisions: metrics.gauge({
      name: 'chain_delta_revisions',
      help: 'Revisions in deltas since the newest full.',
      labels,
    }),
    streamMessages: metrics.gauge({
      name: 'events_stream_messages',
      help: 'Messages in the event stream.',
      labels,
    }),
    streamBytes: metrics.gauge({
      name: 'events_stream_bytes',
      help: 'Bytes in the event stream.',
      labels,
    }),
    streamLimit: metrics.gauge({
      name: 'events_stream_limit_bytes',
      help: 'Maximum size of the event stream; when it is full, capture waits.',
      labels,
    }),
  };
}
