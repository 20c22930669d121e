import { DISPATCHED_KINDS, isCancelledJob, type TaskResult } from '@etcd-ops/bus';
import { PROOF_VERDICTS } from '@etcd-ops/core';
import { START_CAUSES, STORED_KINDS, VERIFY_VERDICTS, type HistoryMetrics } from './alert-metrics.ts';
import { advance } from './repository-metrics.ts';
import { alarmsOf, chainProofs, edgeVerdict, numberOf, startsOf } from '../result-facts.ts';

/** Updates the metrics from one entry of the task history. Entries MUST come in order. */
export function noteResult(metrics: HistoryMetrics, result: TaskResult): void {
  const { cluster, summary } = result;
  const kind = DISPATCHED_KINDS.find((one) => one === result.kind);
  if (kind === undefined || isCancelledJob(result)) return;
  const atSeconds = Date.parse(result.finishedAt) / 1_000;
  if (!result.ok) {
    // Create the time series for the last success even if there was none, with the value 0. The alert rules of version 0.9 compare the last
    // failure with the last success, and would not fire if that series were missing.
    advance(metrics.success, { cluster, kind }, 0);
    return metrics.failure.set({ cluster, kind }, atSeconds);
  }
  metrics.success.set({ cluster, kind }, atSeconds);
  metrics.seconds.set({ cluster, kind }, Math.max(0, atSeconds - Date.parse(result.startedAt) / 1_000));
  const stored = STORED_KINDS.find((one) => one === kind);
  // A delta task that had nothing to upload reports the revision 0.
  if (stored !== undefined && summary['revision'] !== 0) {
    const [bytes, revision] = [numberOf(summary['bytes']), numberOf(summary['revision'])];
    if (bytes !== undefined) metrics.bytes.set({ cluster, kind: stored }, bytes);
    if (revision !== undefined) metrics.revision.set({ cluster, kind: stored }, revision);
  }
  // Each entry of `startsOf` is a point at which the capture of etcd's changes began or resumed. `LossMetrics` decides which of these
  // points are gaps in the backups.
  for (const { cause: reported } of startsOf(result)) {
    const cause = START_CAUSES.find((one) => one === reported);
    if (cause !== undefined && cause !== 'gap') metrics.started.set({ cluster, cause }, atSeconds);
  }
  for (const { what } of alarmsOf(result)) metrics.deletion.set({ cluster, what }, atSeconds);
  const keys = kind === 'full' ? numberOf(summary['keys']) : undefined;
  if (keys !== undefined) metrics.keys.set({ cluster }, keys);
  // `edge` is the verdict of the consistency check, which compares a new full snapshot with the previous one plus its deltas.
  const edge = PROOF_VERDICTS.find((one) => one === edgeVerdict(result));
  if (edge !== undefined) metrics.edge.set({ cluster, verdict: edge }, atSeconds);
  if (kind !== 'verify') return;
  const verified = VERIFY_VERDICTS.find((one) => one === summary['verdict']);
  if (verified !== undefined) metrics.verify.set({ cluster, verdict: verified }, atSeconds);
  for (const { verdict: reported } of chainProofs(result)) {
    const verdict = PROOF_VERDICTS.find((one) => one === reported);
    if (verdict !== undefined) metrics.proof.set({ cluster, verdict }, atSeconds);
    if (verdict === 'failed') advance(metrics.proof, { cluster, verdict: 'ok' }, 0);
  }
}
