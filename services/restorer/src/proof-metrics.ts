import { PROOF_VERDICTS, type ProofRecord, type VerifyReport } from '@etcd-ops/core';
import type { Metrics } from '@etcd-ops/service-kit';

export type ProofMetrics = ReturnType<typeof createProofMetrics>;

const VERDICTS = ['sound', 'partial', 'failed', 'damaged'] as const;

/**
 * Creates the metrics of verifications and delta merges. A chain is a full snapshot with its deltas. A proof restores a chain as a test,
 * and compares the result with hashes that etcd gave.
 */
export function createProofMetrics(metrics: Metrics) {
  const labels = { cluster: 'cluster' } as const;
  const reports = metrics.counter({
    name: 'verify_reports_total',
    help: 'Verifications: partial means gaps or data not readable here, failed that two things that must be equal differ.',
    labels: { ...labels, verdict: VERDICTS },
  });
  const verifiedAt = metrics.gauge({
    name: 'verify_sound_timestamp_seconds',
    help: 'Last verification without findings.',
    labels,
  });
  const proofs = metrics.counter({
    name: 'chain_proofs_total',
    help: 'Chains rebuilt as proof.',
    labels: { ...labels, verdict: PROOF_VERDICTS },
  });
  const provenAt = metrics.gauge({
    name: 'chain_proven_timestamp_seconds',
    help: 'Last chain proven by a hash from the cluster.',
    labels,
  });
  const provenRevision = metrics.gauge({
    name: 'chain_proven_revision',
    help: 'Last revision of it that the cluster confirmed.',
    labels,
  });
  const restoreSeconds = metrics.gauge({
    name: 'chain_restore_seconds',
    help: 'Duration of the newest test restore.',
    labels,
  });
  const recoverySeconds = metrics.gauge({
    name: 'chain_recovery_seconds',
    help: 'Time from the start of the newest test restore until an etcd on it took a write; 0 after one that took none.',
    labels,
  });
  const merged = metrics.counter({ name: 'merged_deltas_total', help: 'Merged deltas created.', labels });
  const mergedBytes = metrics.counter({ name: 'merged_delta_bytes_total', help: 'Bytes of merged deltas.', labels });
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
