import { fetchV2Names } from '@etcd-ops/actions/recover';
import type { ClusterSpec } from '@etcd-ops/bus';
import { etcdAccess, type Logger } from '@etcd-ops/service-kit';

/**
 * Warns when a member serves keys of the old v2 API, which v3 snapshots do not include. That API exists only in etcd up to 3.5 with
 * --enable-v2, so a member that does not answer the v2 request causes no warning. Every member is queried, because some may be down or run
 * without that flag.
 */
export async function warnOfV2Keys(cluster: ClusterSpec, logger: Logger): Promise<void> {
  const { tls } = etcdAccess(cluster);
  const answers = await Promise.all(cluster.endpoints.map((endpoint) => fetchV2Names(endpoint, tls)));
  const endpoint = cluster.endpoints[answers.findIndex((names = []) => names.length > 0)];
  if (endpoint === undefined) return;
  logger.warn('old-api-keys', { cluster: cluster.name, endpoint });
}
