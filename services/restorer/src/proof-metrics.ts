import { PROOF_VERDICTS, type ProofRecord, type VerifyReport } from '@etcd-ops/core';
import type { Metrics } from '@etcd-ops/service-kit';

export type ProofMetrics = ReturnType<typeof createProofMetrics>;

const VERDICTS = ['sound', 'partial', 'failed', 'damaged'] as const;

/** Creates the metrics for verifications and delta merges. In the metric names, "chain proof" means a test restore. */
export function createProofMetrics(metrics: Metrics) {
  const labels = { cluster: 'cluster' } as const;
  const reports = metrics.counter({
    name: 'verify_reports_total',
    help: 'Number of backup verifications, by verdict. The verdict partial means that the backups have gaps, or that this process cannot read some of the backups. The verdict failed means that a comparison found a mismatch.',
    labels: { ...labels, verdict: VERDICTS },
  });
  const verifiedAt = metrics.gauge({
    name: 'verify_sound_timestamp_seconds',
    help: 'Time of the last verification that found no problems.',
    labels,
  });
  const proofs = metrics.counter({
    name: 'chain_proofs_total',
    help: 'Test restores, by verdict.',
    labels: { ...labels, verdict: PROOF_VERDICTS },
  });
  const provenAt = metrics.gauge({
    name: 'chain_proven_timestamp_seconds',
    help: 'Time of the last test restore that matched a hash recorded from etcd.',
    labels,
  });
  const provenRevision = metrics.gauge({
    name: 'chain_proven_revision',
    help: 'Last revision at which a test restore matched a hash recorded from etcd.',
    labels,
  });
  const restoreSeconds = metrics.gauge({
    name: 'chain_restore_seconds',
    help: 'Duration of the newest test restore.',
    labels,
  });
  const recoverySeconds = metrics.gauge({
    name: 'chain_recovery_seconds',
    help: 'Recovery time of the newest test restore. It is measured from the start of the restore until the restored etcd accepted a write. The value is 0 if no write was accepted.',
    labels,
  });
  const merged = metrics.counter({ name: 'merged_deltas_total', help: 'Merged deltas created.', labels });
  const mergedBytes = metrics.counter({
    name: 'merged_delta_bytes_total',
    help: 'Bytes of the deltas that were created by merging smaller deltas.',
    labels,
  });
  return {
    noteProof({ cluster, verdict, to, provenTo = to, provedAt, restoreMs, outcome }: ProofRecord): void {
      proofs.add({ cluster, verdict });
      if (restoreMs !== undefined) restoreSeconds.set({ cluster }, restoreMs / 1_000);
      if (outcome?.recovery !== undefined || outcome?.failure !== undefined) {
        recoverySeconds.set({ cluster }, (outcome.recovery?.recoveryMs ?? 0) / 1_000);
      }
      if (verdict !== 'ok') return;
      provenAt.set({ cluster }, Date.parse(provedAt) / 1_000);
      provenRevision.set({ cluster }, provenTo);
    },
    noteReport({ cluster, verdict }: VerifyReport, nowMs: number): void {
      reports.add({ cluster, verdict });
      if (verdict === 'sound') verifiedAt.set({ cluster }, nowMs / 1_000);
    },
    noteMerged(cluster: string, bytes: number): void {
      merged.add({ cluster });
      mergedBytes.add({ cluster }, bytes);
    },
  };
}
