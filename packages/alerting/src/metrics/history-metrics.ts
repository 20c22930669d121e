import { DISPATCHED_KINDS, isCancelledJob, readSummary, type TaskResult, type TaskSummary } from '@etcd-ops/bus';
import { PROOF_VERDICTS } from '@etcd-ops/core';
import { START_CAUSES, VERIFY_VERDICTS, type HistoryMetrics } from './alert-metrics.ts';
import { advance } from './repository-metrics.ts';

/** Updates the metrics from one entry of the task history. Entries MUST come in order. */
export function noteResult(metrics: HistoryMetrics, result: TaskResult): void {
  const { cluster } = result;
  // Each `find` in a list of known values drops the values of newer releases, so that the metrics' labels stay a fixed set.
  const kind = DISPATCHED_KINDS.find((one) => one === result.kind);
  if (kind === undefined || isCancelledJob(result)) return;
  const atSeconds = Date.parse(result.finishedAt) / 1_000;
  if (!result.ok) {
    // Create the time series for the last success even if there was none, with the value 0. A rule that compares the last failure with the
    // last success would not fire if that series were missing.
    advance(metrics.success, { cluster, kind }, 0); // `advance` never lowers an existing value.
    return metrics.failure.set({ cluster, kind }, atSeconds);
  }
  metrics.success.set({ cluster, kind }, atSeconds);
  metrics.seconds.set({ cluster, kind }, Math.max(0, atSeconds - Date.parse(result.startedAt) / 1_000));
  if (kind === 'full') noteFull(metrics, { cluster, atSeconds }, readSummary(kind, result.summary));
  if (kind === 'delta') noteDelta(metrics, { cluster, atSeconds }, readSummary(kind, result.summary));
  if (kind === 'verify') noteVerify(metrics, { cluster, atSeconds }, readSummary(kind, result.summary));
}

interface FinishedTask {
  cluster: string;
  atSeconds: number;
}

function noteFull(metrics: HistoryMetrics, finished: FinishedTask, summary: TaskSummary<'full'>): void {
  const { cluster, atSeconds } = finished;
  noteUpload(metrics, { ...finished, kind: 'full' }, summary);
  if (summary.keys !== undefined) metrics.keys.set({ cluster }, summary.keys);
  const verdict = PROOF_VERDICTS.find((one) => one === summary.edge?.verdict);
  if (verdict !== undefined) metrics.edge.set({ cluster, verdict }, atSeconds);
}

function noteDelta(metrics: HistoryMetrics, finished: FinishedTask, summary: TaskSummary<'delta'>): void {
  const { cluster, atSeconds } = finished;
  noteUpload(metrics, { ...finished, kind: 'delta' }, summary);
  // A start is a point at which the capture began anew, for example after a fork.
  // Only the repository shows whether a start is a gap, or the revision bump of a restore.
  for (const { cause: reported } of summary.starts ?? []) {
    const cause = START_CAUSES.find((one) => one === reported);
    if (cause !== undefined && cause !== 'gap') metrics.started.set({ cluster, cause }, atSeconds);
  }
}

function noteUpload(
  metrics: HistoryMetrics,
  { cluster, atSeconds, kind }: FinishedTask & { kind: 'full' | 'delta' },
  { revision, bytes, alarms = [] }: TaskSummary<'full' | 'delta'>,
): void {
  for (const { what } of alarms) metrics.deletion.set({ cluster, what }, atSeconds);
  // A delta task that had nothing to upload reports the revision 0.
  if (revision === 0) return;
  if (bytes !== undefined) metrics.bytes.set({ cluster, kind }, bytes);
  if (revision !== undefined) metrics.revision.set({ cluster, kind }, revision);
}

function noteVerify(
  metrics: HistoryMetrics,
  { cluster, atSeconds }: FinishedTask,
  summary: TaskSummary<'verify'>,
): void {
  const overallVerdict = VERIFY_VERDICTS.find((one) => one === summary.verdict);
  if (overallVerdict !== undefined) metrics.verify.set({ cluster, verdict: overallVerdict }, atSeconds);
  for (const { verdict: reported } of summary.proofs ?? []) {
    const verdict = PROOF_VERDICTS.find((one) => one === reported);
    if (verdict !== undefined) metrics.proof.set({ cluster, verdict }, atSeconds);
    // Create the series for passed test restores with the value 0, unless it already exists.
    if (verdict === 'failed') advance(metrics.proof, { cluster, verdict: 'ok' }, 0);
  }
}
