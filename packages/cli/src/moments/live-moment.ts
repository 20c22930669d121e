import { EtcdCluster, LiveMoment, openEtcd3 } from '@etcd-ops/etcd-client';
import { accessFromFlags } from '../daemon/etcd-access.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';

/**
 * Opens a read-only view of the live cluster at its current revision. It has the interface of a moment, so that `get --live` and `diff`
 * treat both alike.
 * @throws EtcdOpsError ETCD_...
 */
export async function openLiveMoment(options: Partial<EtcdOptions>, signal: AbortSignal): Promise<LiveMoment> {
  await using reach = await accessFromFlags(options, { timeouts: { connectMs: options.etcdConnectionTimeout } });
  const access = reach.value;
  // Connect through `EtcdCluster` before anything else, because it gives clear errors for a wrong address, certificate or user.
  await using cluster = await EtcdCluster.connect(access, { signal });
  const { head } = await cluster.chooseForWatch({ signal });
  const client = await openEtcd3(access);
  return new LiveMoment(client, {
    source: `the running cluster at ${access.endpoints.join(', ')}`,
    revision: head.revision,
    // The view offers only this one revision, as if everything before it were compacted.
    compactRevision: head.revision,
    leasesUnknown: [],
    warnings: [],
  });
}
