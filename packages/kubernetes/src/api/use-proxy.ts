import { proxyOf } from '@etcd-ops/core';
import type { KubeConfig } from '@kubernetes/client-node';

/** The library gives this name to the API server of the pod in which it runs. */
const OWN_CLUSTER = 'inCluster';

/** Applies the proxy of the environment, which the library ignores, unless the kubeconfig has its own. A pod's own API server needs none. */
export function useProxyOfEnvironment(config: KubeConfig): void {
  config.clusters = config.clusters.map((cluster) => {
    const isDecided = cluster.proxyUrl !== undefined || cluster.name === OWN_CLUSTER || !URL.canParse(cluster.server);
    const proxyUrl = isDecided ? undefined : proxyOf(cluster.server);
    return proxyUrl === undefined ? cluster : { ...cluster, proxyUrl };
  });
}
