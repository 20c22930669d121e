import { explainByVersions, mayBeExplainedByVersions } from '@etcd-ops/actions/versions';
import { EtcdOpsError, type ObjectStore } from '@etcd-ops/core';
import type { CallOptions } from '../options/call.ts';
import type { ChosenStoreOptions } from '../store/chosen-store.ts';
import { clustersIn, severalStored } from '../store/stored-clusters.ts';

/**
 * Adds a likely cause to an error about missing or damaged backups in a remote bucket. The bucket's object versions may show that backups
 * were deleted or overwritten, or the bucket may contain only clusters with other names. `explainByFolder` does the same for a directory.
 */
export async function explainByBucket(error: EtcdOpsError, options: CallOptions): Promise<EtcdOpsError> {
  const { storageProvider = 'Local', clusterName: cluster, fromFile, versions } = options;
  const readsVersions = mayBeExplainedByVersions(error) && versions !== false;
  if (!readsVersions && !mayBeMisnamed(error, options)) return error;
  if (storageProvider === 'Local' || cluster === undefined || fromFile !== undefined) return error;
  let explained = error;
  try {
    // The command has already closed its store, so it is opened again. The delay is acceptable, because this code runs only after an error.
    const { openChosenStore } = await import('../store/chosen-store.ts');
    await using store = await openChosenStore(options as ChosenStoreOptions);
    if (readsVersions) explained = (await explainByVersions(error, { store, cluster })) as EtcdOpsError;
    return mayBeMisnamed(explained, options) ? await withStoredClusterNames(explained, store, options) : explained;
  } catch {
    // Report the original error, not the error of this lookup.
    return explained;
  }
}

/**
 * Returns whether a wrong cluster name could be the cause of the error NO_BACKUP. The name is known to be correct in two cases: the
 * bucket's object versions show deleted backups of that cluster, or a secondary store was found for that cluster.
 */
function mayBeMisnamed(error: EtcdOpsError, { destination }: CallOptions): boolean {
  return error.code === 'NO_BACKUP' && error.facts['versions'] !== 'changed' && destination === undefined;
}

async function withStoredClusterNames(
  error: EtcdOpsError,
  bucket: ObjectStore,
  options: CallOptions,
): Promise<EtcdOpsError> {
  const stored = await clustersIn(bucket, options);
  // `store` is set for a cluster that was found at another location than the one that the options name.
  const hasOwnRepository = stored.some(({ name, store }) => name === options.clusterName && store === undefined);
  if (stored.length === 0 || hasOwnRepository) return error;
  const { message, facts, cause } = error;
  return new EtcdOpsError('NO_BACKUP', { message, facts, cause, remedy: severalStored(stored, options) });
}
