import type { ObjectStore } from '@etcd-ops/core';
import { readStoredSpec } from '@etcd-ops/daemon/stored-specs';

/**
 * Returns the time zone in which retention rules count hours, days, weeks, months and years. It comes from the flag, then from the
 * configuration stored with the backups, and defaults to UTC. The host's own time zone is not used, because each host could then keep
 * different backups than the service does.
 * @throws EtcdOpsError of the store.
 */
export async function retentionZone(
  store: ObjectStore,
  { clusterName, timezone }: { clusterName: string; timezone?: string },
): Promise<string> {
  return timezone ?? (await readStoredSpec(store, clusterName))?.spec?.timezone ?? 'UTC';
}
