import { EtcdCluster, LiveMoment, openEtcd3 } from '@etcd-ops/etcd-client';
import { accessFromFlags } from '../daemon/etcd-access.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';

/**
 * Reads the live cluster at its current revision, page by page. Never writes.
 * @throws EtcdOpsError ETCD_...
 */
export async function openLiveMoment(options: Partial<EtcdOptions>, signal: AbortSignal): Promise<LiveMoment> {
  await using reach = await accessFromFlags(options, { timeouts: { connectMs: options.etcdConnectionTimeout } });
  const access = reach.value;
  // This connection reports problems with addresses, certificates and users in plain words.
  await using cluster = await EtcdCluster.connect(access, { signal });
  const { head } = await cluster.chooseForWatch({ signal });
  const client = await openEtcd3(access);
  return new LiveMoment(client, {
    source: `the running cluster at ${access.endpoints.join(', ')}`,
    revision: head.revision,
    compactRevision: head.revision,
    leasesUnknown: [],
    warnings: [],
  });
}
