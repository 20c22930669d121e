import type { ObjectStore } from '@etcd-ops/core';
import { readStoredSpec } from '@etcd-ops/daemon/stored-specs';

/**
 * Returns the time zone in which retention counts hours to years: from the flag, else from the configuration stored with the backups, else
 * UTC. The host's own zone could lead to other decisions than those of the service, and to different ones on each host.
 * @throws EtcdOpsError of the store.
 */
export async function retentionZone(
  store: ObjectStore,
  { clusterName, timezone }: { clusterName: string; timezone?: string },
): Promise<string> {
  return timezone ?? (await readStoredSpec(store, clusterName))?.spec?.timezone ?? 'UTC';
}
