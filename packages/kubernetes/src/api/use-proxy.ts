import { proxyOf } from '@etcd-ops/core';
import type { KubeConfig } from '@kubernetes/client-node';

/** The client library's name for the cluster in which this pod runs. */
const OWN_CLUSTER = 'inCluster';

/**
 * Applies the proxy environment variables, which the client library ignores. The variables are not applied if the kubeconfig sets its own
 * proxy. They are also not applied when a pod connects to the API server of its own cluster.
 */
export function useProxyOfEnvironment(config: KubeConfig): void {
  config.clusters = config.clusters.map((cluster) => {
    const isDecided = cluster.proxyUrl !== undefined || cluster.name === OWN_CLUSTER || !URL.canParse(cluster.server);
    const proxyUrl = isDecided ? undefined : proxyOf(cluster.server);
    return proxyUrl === undefined ? cluster : { ...cluster, proxyUrl };
  });
}
