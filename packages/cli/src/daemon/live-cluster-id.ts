import { isEtcdOpsError, orError } from '@etcd-ops/core';
import type { Options } from '../store/locations.ts';

/** Returns the ID of the etcd cluster that the options select, or undefined if it does not respond. */
export async function liveClusterId(options: Options): Promise<string | undefined> {
  const [{ EtcdCluster }, { accessFromFlags }] = await Promise.all([
    import('@etcd-ops/etcd-client'),
    import('./etcd-access.ts'),
  ]);
  const id = await orError(async () => {
    await using access = await accessFromFlags(options);
    await using cluster = await EtcdCluster.connect(access.value);
    return cluster.clusterId.toString(16);
  });
  return isEtcdOpsError(id) ? undefined : id;
}
