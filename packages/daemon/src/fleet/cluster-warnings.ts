import type { ClusterSpec } from '@etcd-ops/bus';
import { describeError } from '@etcd-ops/core';
import { checkEtcd } from '../run/check-etcd.ts';

/** Lists clusters that already have an endpoint of this one: an etcd with two names is backed up twice. */
export function sharedEndpoints(spec: ClusterSpec, others: readonly ClusterSpec[]): string[] {
  const own = new Map(spec.endpoints.map((endpoint) => [addressOf(endpoint), endpoint]));
  return others
    .filter(({ name }) => name !== spec.name)
    .flatMap(({ name, endpoints }) => {
      const shared = endpoints.flatMap((endpoint) => own.get(addressOf(endpoint)) ?? []);
      return shared.length === 0 ? [] : [`${shared.join(', ')} already belongs to the cluster ${name}`];
    });
}

/**
 * Warns when etcd cannot be reached from here with these settings.
 * @throws EtcdOpsError of etcd with `check`.
 */
export async function etcdWarnings(spec: ClusterSpec, { check }: { check: boolean }): Promise<string[]> {
  try {
    const waitsFor = await checkEtcd(spec);
    if (waitsFor === undefined) return [];
    if (check) throw waitsFor;
    return [`etcd cannot be backed up from here yet: ${describeError(waitsFor)}`];
  } catch (error) {
    if (check) throw error;
    // Certificates and passwords may exist only on the hosts of the services.
    return [`etcd cannot be backed up from here: ${describeError(error)}`];
  }
}

function addressOf(endpoint: string): string {
  return endpoint.replace(/^https?:\/\//, '').toLowerCase();
}
