import { posix } from 'node:path';
import { clusterPrefix } from '../../repository/keys/object-key.ts';
import type { StoreSpec } from '../../storage/common/store-spec.ts';

/**
 * Returns the alternative store location for a host whose repository was taken over by another daemon with a diverged history. The location
 * is inside the cluster's folder, because the host's permissions may be limited to that folder.
 */
export function displacedStore(store: StoreSpec, cluster: string, timeline: number): StoreSpec {
  const folder = `${clusterPrefix(cluster)}displaced-${timeline}`;
  return store.provider === 'Local'
    ? { ...store, bucket: posix.join(store.bucket, folder) }
    : { ...store, prefix: posix.join(store.prefix ?? '', folder) };
}
