import type { ClusterSpec } from '@etcd-ops/bus';
import { isLoopback } from '@etcd-ops/core/addresses';
import { parseEndpoint } from '@etcd-ops/etcd-client';
import type { Logger } from '@etcd-ops/service-kit';

/** Warns if etcd is reached without TLS at a non-loopback address. An endpoint without a scheme uses TLS only if certificates are given. */
export function warnOfPlainText(cluster: ClusterSpec, logger: Logger): void {
  const plain = cluster.endpoints.filter((endpoint) => !parseEndpoint(endpoint, cluster.tls).secure);
  if (plain.every(isLoopback)) return;
  logger.warn('etcd-plain-text', { cluster: cluster.name, endpoints: plain });
}
