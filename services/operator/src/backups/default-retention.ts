import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import { isDamagedRecord, readClusterRecord, repositoryHead, storeLocationKey, type ObjectStore } from '@etcd-ops/core';
import { isSameRetention, parseRecordedSpec } from '@etcd-ops/service-kit';
import { RECOMMENDED } from '@etcd-ops/texts/parse';

interface RetentionLookup {
  /** The cluster spec that is currently registered in NATS. */
  registered: ClusterSpec | undefined;
  openStore: () => Promise<ObjectStore>;
  signal: AbortSignal;
}

/**
 * Applies the retention policy of `preset=recommended` to a spec that has no policy, but only if the repository is new or already uses that
 * policy. The repository must be checked, because even a new EtcdBackup may point to existing backups.
 */
export async function withRecommendedRetention(spec: ClusterSpec, lookup: RetentionLookup): Promise<ClusterSpec> {
  const retention = clusterSpecSchema.shape.retention.parse({
    pointInTimeWindowMs: RECOMMENDED.pointInTimeWindowDays * 86_400_000,
    maxBackups: RECOMMENDED.maxBackups,
  });
  const existing = await readExistingRetention(spec, lookup);
  const applies = existing === 'none' || (existing !== 'unknown' && isSameRetention(existing, retention));
  return applies ? { ...spec, retention } : spec;
}

/** Returns the policy in effect: `none` for a new repository, and `unknown` if there are backups, but no readable policy. */
async function readExistingRetention(
  { name, store: location }: ClusterSpec,
  { registered, openStore, signal }: RetentionLookup,
): Promise<ClusterSpec['retention'] | 'none' | 'unknown'> {
  // The registered spec saves a read of the store, if it names the same location.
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
