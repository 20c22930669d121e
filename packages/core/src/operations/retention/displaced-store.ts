import { posix } from 'node:path';
import { clusterPrefix } from '../../repository/keys/object-key.ts';
import type { StoreSpec } from '../../storage/common/store-spec.ts';

/**
 * Returns the store location that a host backs up to after a daemon with a diverged history has taken over its repository. The location is
 * inside the cluster's folder, because a daemon's permissions may be limited to that folder.
 */
export function displacedStore(store: StoreSpec, cluster: string, timeline: number): StoreSpec {
  const folder = `${clusterPrefix(cluster)}displaced-${timeline}`;
  return store.provider === 'Local'
    ? { ...store, bucket: posix.join(store.bucket, folder) }
    : { ...store, prefix: posix.join(store.prefix ?? '', folder) };
}
