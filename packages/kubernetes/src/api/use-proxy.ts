import { proxyOf } from '@etcd-ops/core';
import type { KubeConfig } from '@kubernetes/client-node';

/** The client library's name for the cluster in which this pod runs. */
const OWN_CLUSTER = 'inCluster';

/**
 * Applies the proxy environment variables, which the client library ignores. They do not apply if the kubeconfig has its own proxy, or to
 * the API server of the pod's own cluster.
 */
export function useProxyOfEnvironment(config: KubeConfig): void {
  config.clusters = config.clusters.map((cluster) => {
    const isDecided = cluster.proxyUrl !== undefined || cluster.name === OWN_CLUSTER || !URL.canParse(cluster.server);
    const proxyUrl = isDecided ? undefined : proxyOf(cluster.server);
    return proxyUrl === undefined ? cluster : { ...cluster, proxyUrl };
  });
}
