import type { ClusterSpec } from '@etcd-ops/bus';
import { parseEndpoint } from '@etcd-ops/etcd-client';
import type { Logger } from '@etcd-ops/service-kit';

/** Endpoints without a scheme use TLS if certificates are given; without certificates, everything is sent unencrypted. */
export function warnOfPlainText(cluster: ClusterSpec, logger: Logger): void {
  const plain = cluster.endpoints.filter((endpoint) => !parseEndpoint(endpoint, cluster.tls).secure);
  if (plain.every(isLoopback)) return;
  logger.warn(
    { cluster: cluster.name, endpoints: plain },
    'The connection to etcd is not encrypted: write https:// or give --cacert, --cert and --key',
  );
}

function isLoopback(endpoint: string): boolean {
  return /^(?:http:\/\/)?(?:localhost|127\.[\d.]+|\[::1\])(?::|$)/.test(endpoint);
}
