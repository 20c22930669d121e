import { ALARM_SUBJECTS, DISPATCHED_KINDS } from '@etcd-ops/bus';
import { PROOF_VERDICTS } from '@etcd-ops/core';
import { PROBLEM_IDS } from '@etcd-ops/health';
import type { Metrics } from '@etcd-ops/service-kit';
import { INVARIANT_IDS, OUTCOME_IDS } from '@etcd-ops/texts';

export const STORED_KINDS = ['full', 'delta'] as const;
export const START_CAUSES = ['first', 'fork', 'gap', 'resume', 'caught-up'] as const;
const LOSSES = ['keys', 'cluster'] as const;
export const VERIFY_VERDICTS = ['sound', 'partial', 'failed', 'damaged'] as const;

export type ProblemMetrics = ReturnType<typeof createProblemMetrics>;
export type HistoryMetrics = ReturnType<typeof createHistoryMetrics>;

export function createProblemMetrics(metrics: Metrics) {
  const labels = { cluster: 'cluster' } as const;
  return {
    outcome: metrics.gauge({
      name: 'outcome',
      help: 'The level of each outcome: 0 good, 1 unknown, 2 warning, 3 critical. The series without a cluster name is about etcd-ops itself. It is 3 if etcd-ops has forgotten a cluster, or has been unable to judge its clusters for 4.5 minutes.',
      labels: { ...labels, outcome: OUTCOME_IDS },
      zeros: 'expected',
    }),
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

/**
 * Creates the metrics of the task history. Series that are also set from the repository (repository-metrics.ts) are absent until the
 * repository has been read, because 0 would mean "never".
 */
export function createHistoryMetrics(metrics: Metrics) {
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
      help: 'Time of the most recent full snapshot that revealed a data loss. A data loss means that most keys were missing, or that the cluster ID had changed. The value returns to 0 when the problem keys-lost or cluster-replaced ends.',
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
