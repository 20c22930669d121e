import { hostname } from 'node:os';
import type { ClusterSpec } from '@etcd-ops/bus';
import { encodeWriter, writerKey, type ObjectStore, type WriterRecord } from '@etcd-ops/core';

/** Stores the record of a writer that holds its lease on the cluster's repository for a day. */
export async function addActiveWriter(
  store: ObjectStore,
  { name: cluster, endpoints, snapshots }: ClusterSpec,
  ids: Pick<WriterRecord, 'writer' | 'clusterId'>,
): Promise<void> {
  const now = new Date().toISOString();
  const lease = { version: 1, kind: 'writer', state: 'writes', since: now, seenAt: now, ttlMs: 86_400_000 } as const;
  const source = { cluster, host: hostname(), endpoints, timeline: 1, deltaPeriodMs: snapshots.deltaPeriodMs };
  const record = { ...lease, ...source, ...ids };
  await store.put(writerKey(record), encodeWriter(record));
}
