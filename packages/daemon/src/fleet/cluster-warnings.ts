import type { ClusterSpec } from '@etcd-ops/bus';
import { describeError, isEtcdOpsError } from '@etcd-ops/core';
import { addressOf } from '@etcd-ops/core/addresses';
import { oneLine, type LocalizedText } from '@etcd-ops/texts';
import { failureLine } from '@etcd-ops/texts/failures';
import { checkEtcd } from '../run/check-etcd.ts';

/** Warns about other clusters that share an endpoint with this one, because an etcd registered under two names is backed up twice. */
export function sharedEndpoints(spec: ClusterSpec, others: readonly ClusterSpec[]): LocalizedText[] {
  const own = new Map(spec.endpoints.map((endpoint) => [addressOf(endpoint), endpoint]));
  return others
    .filter(({ name }) => name !== spec.name)
    .flatMap(({ name, endpoints }) => {
      const shared = endpoints.flatMap((endpoint) => own.get(addressOf(endpoint)) ?? []);
      return shared.length === 0
        ? []
        : [
            {
              en: `the endpoint ${shared.join(', ')} already belongs to the cluster ${name}`,
              zh: `${shared.join('、')} 已属于集群 ${name}`,
            },
          ];
    });
}

/**
 * Warns when this host cannot reach etcd with the cluster's settings.
 * @throws EtcdOpsError of etcd instead of warning, if `check` is set.
 */
export async function etcdWarnings(spec: ClusterSpec, { check }: { check: boolean }): Promise<LocalizedText[]> {
  try {
    const temporaryFault = await checkEtcd(spec);
    if (temporaryFault === undefined) return [];
    if (check) throw temporaryFault;
    const { en, zh } = failureLine(temporaryFault);
    return [
      {
        en: `etcd cannot be backed up from this host yet: ${oneLine(en)}`,
        zh: `暂时无法从本机备份 etcd：${oneLine(zh)}`,
      },
    ];
  } catch (error) {
    if (check) throw error;
    // Only warn, because the certificates and passwords may exist only on the hosts of the services.
    const { en, zh } = isEtcdOpsError(error)
      ? failureLine(error)
      : { en: describeError(error), zh: describeError(error) };
    return [
      { en: `etcd cannot be backed up from this host: ${oneLine(en)}`, zh: `无法从本机备份 etcd：${oneLine(zh)}` },
    ];
  }
}
