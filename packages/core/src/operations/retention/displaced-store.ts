import { posix } from 'node:path';
import { clusterPrefix } from '../../repository/keys/object-key.ts';
import type { StoreSpec } from '../../storage/common/store-spec.ts';

/** Returns where the displaced host backs up meanwhile. It is below the cluster's folder, to which a daemon's rights may be limited. */
export function displacedStore(store: StoreSpec, cluster: string, timeline: number): StoreSpec {
  const folder = `${clusterPrefix(cluster)}displaced-${timeline}`;
  return store.provider === 'Local'
    ? { ...store, bucket: posix.join(store.bucket, folder) }
    : { ...store, prefix: posix.join(store.prefix ?? '', folder) };
}
