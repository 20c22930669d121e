import type { ClusterReport } from '@etcd-ops/bus';
import type { HealthProblem } from '@etcd-ops/health';
import type { Survey } from '../problems/survey.ts';

/** Returns the report on a cluster whose four outcomes are good at the given time. */
export function soundReport(nowMs: number): ClusterReport {
  const at = new Date(nowMs).toISOString();
  const stored = { at, timeline: 1, revision: 5 };
  const etcd = { at, members: [{ name: 'm1', version: '3.6.0', databaseBytes: 1 }], alarms: [], quotaBytes: 100 };
  return {
    cluster: 'prod',
    watcher: 'w',
    capture: { ...stored, watching: true, headRevision: 5, etcd },
    durable: stored,
    lease: { seen: [] },
    last: { full: { at, ok: true }, gc: { at, ok: true } },
    repository: { at, restorable: stored, invariants: { chain: 'yes', keys: 'yes' }, problems: [] },
    schedules: { timezone: 'UTC', full: '@daily', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 },
    failures: [],
  };
}

export function surveyOf(reports: readonly ClusterReport[]): Survey {
  return { clusters: new Map(reports.map((report) => [report.cluster, { report }])), problems: [], extent: 'complete' };
}

/** Returns a survey in which each cluster has one problem, and nothing else is known. */
export function surveyWith(problems: Record<string, HealthProblem>): Survey {
  const clusters = Object.entries(problems).map(([cluster, problem]) => [cluster, { found: [problem] }] as const);
  return { ...surveyOf([]), clusters: new Map(clusters) };
}
