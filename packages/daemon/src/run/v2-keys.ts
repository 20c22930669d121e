import type { ClusterSpec } from '@etcd-ops/bus';
import { etcdAccess, type Logger } from '@etcd-ops/service-kit';
import { bodyOf, getFromEtcd, type EtcdTlsAccess } from '@etcd-ops/etcd-client';

/**
 * Warns when a member serves keys of the old v2 API, which no v3 snapshot includes. Only etcd up to 3.5 with --enable-v2 answers there;
 * any other answer means that there is nothing to warn of. Every member is asked: some may be down, or run without that flag.
 */
export async function warnOfV2Keys(cluster: ClusterSpec, logger: Logger): Promise<void> {
  const { tls } = etcdAccess(cluster);
  const answers = await Promise.all(cluster.endpoints.map((endpoint) => servesV2Keys(endpoint, tls)));
  const endpoint = cluster.endpoints[answers.indexOf(true)];
  if (endpoint === undefined) return;
  logger.warn({ cluster: cluster.name, endpoint }, 'The member holds keys of the old v2 API, which no backup includes');
}

async function servesV2Keys(endpoint: string, tls: EtcdTlsAccess | undefined): Promise<boolean> {
  try {
    const answer = await getFromEtcd({ endpoint, tls, path: '/v2/keys/' }, bodyOf);
    const { node } = JSON.parse(answer) as { node?: { nodes?: unknown[] } };
    return (node?.nodes?.length ?? 0) > 0;
  } catch {
    // No v2 API, or no etcd yet: the backup itself reports the latter.
    return false;
  }
}
