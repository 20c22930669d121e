import { mistakenFolders, type ClusterSpec } from '@etcd-ops/bus';
import type { Logger } from '@etcd-ops/service-kit';
import { describeMistakenFolder } from '@etcd-ops/texts/parse';

/**
 * Warns about local stores in a fleet file whose paths look like remote locations. The CLI does the same for stores that are given by
 * flags.
 */
export function warnOfLocalStores(cluster: ClusterSpec, logger: Logger): void {
  for (const { folder, mistakenFor } of mistakenFolders(cluster)) {
    const reason = describeMistakenFolder(folder, mistakenFor).whole.en;
    logger.warn('store-is-local', { cluster: cluster.name, reason });
  }
}
