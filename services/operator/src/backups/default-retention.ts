import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import { isDamagedRecord, readClusterRecord, repositoryHead, storeLocationKey, type ObjectStore } from '@etcd-ops/core';
import { isSameRetention, parseRecordedSpec } from '@etcd-ops/service-kit';
import { RECOMMENDED } from '@etcd-ops/texts/parse';

interface Known {
  /** The cluster spec that is currently registered in NATS. */
  registered: ClusterSpec | undefined;
  openStore: () => Promise<ObjectStore>;
  signal: AbortSignal;
}

/**
 * Applies the retention policy of `preset=recommended` to a spec that has no policy. This happens only if the repository is new or already
 * uses the recommended policy. The repository must be checked, because even a new EtcdBackup may point to a repository with existing
 * backups.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function withRecommendedRetention(spec: ClusterSpec, known: Known): Promise<ClusterSpec> {
  const retention = clusterSpecSchema.shape.retention.parse({
    pointInTimeWindowMs: RECOMMENDED.pointInTimeWindowDays * 86_400_000,
    maxBackups: RECOMMENDED.maxBackups,
  });
  const before = await readRetention(spec, known);
  const applies = before === 'none' || (before !== 'unknown' && isSameRetention(before, retention));
  return applies ? { ...spec, retention } : spec;
}

async function readRetention(
  { name, store: location }: ClusterSpec,
  { registered, openStore, signal }: Known,
): Promise<ClusterSpec['retention'] | 'none' | 'unknown'> {
  if (registered !== undefined && storeLocationKey(registered.store) === storeLocationKey(location)) {
    return registered.retention;
  }
  const store = await openStore();
  try {
    const record = await readClusterRecord(store, name, { signal });
    if (record !== undefined) return parseRecordedSpec(record.spec)?.retention ?? 'unknown';
    return (await repositoryHead(store, name, { signal })) === undefined ? 'none' : 'unknown';
  } catch (error) {
    if (isDamagedRecord(error)) return 'unknown';
    throw error;
  }
}
