import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import type { ServiceContext } from './service-context.ts';

/** Returns the spec of a task's cluster. The fact `unmanaged` lets `status` end the failure when the cluster is back. */
export function requireSpec(
  { clusters }: ServiceContext,
  cluster: string,
  code: 'CONFIG_INVALID' | 'USAGE' = 'CONFIG_INVALID',
): ClusterSpec {
  const spec = clusters.get(cluster);
  if (spec !== undefined) return spec;
  throw new EtcdOpsError(code, {
    message: { en: `The cluster ${cluster} is not managed`, zh: `集群 ${cluster} 未被管理` },
    facts: { unmanaged: cluster },
  });
}
