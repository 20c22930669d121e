import { PROOF_VERDICTS } from '@etcd-ops/core';
import type { Metrics } from '@etcd-ops/service-kit';

export type UploaderMetrics = ReturnType<typeof createUploaderMetrics>;

/** Creates the metrics of the uploader. */
export function createUploaderMetrics(metrics: Metrics) {
  const labels = { cluster: 'cluster' } as const;
  return {
    durableRevision: metrics.gauge({
      name: 'uploader_durable_revision',
      help: 'Last revision that has been uploaded in a delta.',
      labels,
    }),
    deltas: metrics.counter({ name: 'uploader_deltas_total', help: 'Deltas uploaded.', labels }),
    deltaBytes: metrics.counter({
      name: 'uploader_delta_bytes_total',
      help: 'Bytes of deltas uploaded.',
      labels,
    }),
    leaseRecords: metrics.counter({
      name: 'uploader_lease_records_total',
      help: 'Number of lease TTL records that were uploaded in separate files instead of in a delta.',
      labels,
    }),
    fulls: metrics.counter({ name: 'uploader_fulls_total', help: 'Full snapshots uploaded.', labels }),
    fullBytes: metrics.counter({
      name: 'uploader_full_bytes_total',
      help: 'Bytes of full snapshots uploaded.',
      labels,
    }),
    fullSeconds: metrics.histogram({
      name: 'uploader_full_seconds',
      help: 'Duration of a full snapshot, from the first request to etcd until its manifest is uploaded.',
      labels: {},
    }),
    edges: metrics.counter({
      name: 'uploader_edge_proofs_total',
      help: 'Number of consistency checks, which compare a new full snapshot with the deltas before it. The verdict open means that the check could not be completed, because data was missing.',
      labels: { ...labels, verdict: PROOF_VERDICTS },
    }),
    fullRevision: metrics.gauge({
      name: 'uploader_full_revision',
      help: 'Revision of the newest full snapshot.',
      labels,
    }),
    spoolBytes: metrics.gauge({
      name: 'spool_bytes',
      help: 'Bytes of snapshots in the spool directory, where snapshots are kept until they are uploaded.',
      labels: {},
    }),
    spoolFreeBytes: metrics.gauge({
      name: 'spool_free_bytes',
      help: 'Free bytes on the file system of the spool directory, where snapshots are kept until they are uploaded.',
      labels: {},
    }),
  };
}
