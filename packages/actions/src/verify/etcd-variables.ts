import type { EtcdAccess } from '@etcd-ops/etcd-client';

type Environment = Readonly<Record<string, string | undefined>>;

/** The environment variables that point etcdctl and etcd-ops at a cluster. A program that inherited them would reach the live cluster. */
const CLUSTER_VARIABLES =
  /^(?:ETCDCTL_|ETCD_OPS_(?:ENDPOINTS|(?:CACERT|CERT|KEY|USER|PASSWORD)$|(?:CA|CERT|KEY)_FILE$|INSECURE_|ETCD_|MAINTENANCE_))/;

/** Returns an environment in which etcdctl and etcd-ops reach only this etcd. */
export function pointedAtEtcd(environment: Environment, { endpoints, tls }: EtcdAccess): Environment {
  const address = { ENDPOINTS: endpoints[0], CACERT: tls?.caFile, CERT: tls?.certFile, KEY: tls?.keyFile };
  return Object.fromEntries([
    ...Object.entries(environment).filter(([name]) => !CLUSTER_VARIABLES.test(name)),
    ...Object.entries(address).flatMap(([name, value]) =>
      ['ETCDCTL_', 'ETCD_OPS_'].map((prefix) => [`${prefix}${name}`, value] as const),
    ),
  ]);
}
