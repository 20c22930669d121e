import type { Health, LastStored } from '@etcd-ops/health';
import type { GaugeMetric, Labels, LabelsOf } from '@etcd-ops/service-kit';
import { STORED_KINDS, type HistoryMetrics } from './alert-metrics.ts';

/**
 * Updates the metrics of the last backups and test restores from the repository. The task history also sets these metrics, but it does not
 * include the work of other hosts, and it is lost with the state directory. On the other hand, a new task appears in the history before the
 * repository is read again. Each metric therefore takes the later of the times from the two sources.
 */
export function noteLastStored(metrics: HistoryMetrics, cluster: string, last: LastStored): void {
  for (const kind of STORED_KINDS) {
    const backup: LastStored['full'] = last[kind];
    if (backup === undefined) continue;
    const isLater = advance(metrics.success, { cluster, kind }, backup.timeMs);
    // The task history already has a newer backup. Its values stay, unless it has not reported any.
    if (!isLater && metrics.revision.value({ cluster, kind }) !== undefined) continue;
    metrics.revision.set({ cluster, kind }, backup.revision);
    metrics.bytes.set({ cluster, kind }, backup.bytes);
    if (backup.keys !== undefined) metrics.keys.set({ cluster }, backup.keys);
  }
  advance(metrics.success, { cluster, kind: 'verify' }, last.provenMs);
  advance(metrics.proof, { cluster, verdict: 'ok' }, last.provenMs);
  advance(metrics.proof, { cluster, verdict: 'failed' }, last.proofFailedMs);
  advance(metrics.started, { cluster, cause: 'first' }, last.beganMs);
  if (last.isRestored !== undefined) metrics.restored.set({ cluster }, Number(last.isRestored));
}

/** Sets the times of a cluster's newest gap and of its open losses from its problems. */
export function noteLosses(metrics: HistoryMetrics, cluster: string, { problems, outcomes }: Health): void {
  for (const [what, id] of [
    ['keys', 'keys-lost'],
    ['cluster', 'cluster-replaced'],
  ] as const) {
    const loss = problems.find((one) => one.id === id);
    const isOver = outcomes.intact !== 'unknown' && metrics.lost.value({ cluster, what }) !== undefined;
    if (loss?.id === id) metrics.lost.set({ cluster, what }, Date.parse(loss.facts.foundAt ?? loss.since!) / 1_000);
    else if (isOver) metrics.lost.set({ cluster, what }, 0);
  }
  const gap = problems.find((one) => one.id === 'gap');
  advance(metrics.started, { cluster, cause: 'gap' }, Date.parse(gap?.facts.endedAt ?? gap?.since ?? '') || undefined);
}

/** Removes the series that `noteLastStored` sets. A standby has no other source for them, and must not keep outdated values. */
export function forgetLastStored({ success, revision, bytes, keys, proof, started, restored }: HistoryMetrics): void {
  for (const gauge of [success, revision, bytes, keys, proof, started, restored]) gauge.reset();
}

/** Sets a gauge to a timestamp, unless the timestamp is unknown or the gauge has a later value. Returns whether the gauge was set. */
export function advance<L extends Labels>(
  gauge: GaugeMetric<L>,
  labels: LabelsOf<L>,
  timeMs: number | undefined,
): boolean {
  if (timeMs === undefined || timeMs / 1_000 <= (gauge.value(labels) ?? -1)) return false;
  gauge.set(labels, timeMs / 1_000);
  return true;
}
