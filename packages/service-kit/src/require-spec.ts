import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import type { ServiceContext } from './service-context.ts';

/**
 * Returns the configuration of a task's cluster, or throws if the cluster is not registered. The error is marked with `unmanaged` in its
 * `facts`, so that `status` can stop showing this failure once the cluster is registered again.
 */
export function requireSpec(
  { clusters }: ServiceContext,
  cluster: string,
  code: 'CONFIG_INVALID' | 'USAGE' = 'CONFIG_INVALID',
): ClusterSpec {
  const spec = clusters.get(cluster);
  if (spec !== undefined) return spec;
  throw new EtcdOpsError(code, {
    message: { en: `The cluster ${cluster} is not registered`, zh: `集群 ${cluster} 未登记` },
    facts: { unmanaged: cluster },
  });
}
