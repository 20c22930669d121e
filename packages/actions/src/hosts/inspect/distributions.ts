import type { ClientTls } from './client-certificate.ts';

/** A Kubernetes distribution that runs etcd itself, and how to recognise its hosts. `way` is its name. */
export interface Distribution {
  way: 'k3s' | 'rke2' | 'k0s' | 'talos' | 'openshift' | 'kops';
  /** A path that exists on every host on which the distribution runs etcd. */
  marker: string;
  /** The TLS files with which a client can connect to the distribution's etcd at https://127.0.0.1:2379. */
  tls?: ClientTls;
}

const files = (caFile: string, pair: string): ClientTls => ({
  caFile,
  certFile: `${pair}.crt`,
  keyFile: `${pair}.key`,
});

/**
 * Describes where k3s or RKE2 keeps etcd's data and certificates. Source: `ETCDServerCA` and `ClientETCDCert` in k3s. RKE2 runs the same
 * code.
 */
function ofRancher(way: 'k3s' | 'rke2'): Distribution {
  const server = `/var/lib/rancher/${way}/server`;
  return {
    way,
    marker: `${server}/db/etcd`,
    tls: files(`${server}/tls/etcd/server-ca.crt`, `${server}/tls/etcd/client`),
  };
}

/** The distributions that manage etcd themselves, with their default paths. */
export const DISTRIBUTIONS: readonly Distribution[] = [
  ofRancher('k3s'),
  ofRancher('rke2'),
  // Source: `GetCaFilePath` and `GetCertFilePath` of `EtcdConfig` in k0s.
  {
    way: 'k0s',
    marker: '/var/lib/k0s/pki/etcd',
    tls: files('/var/lib/k0s/pki/etcd/ca.crt', '/var/lib/k0s/pki/apiserver-etcd-client'),
  },
  { way: 'talos', marker: '/system/secrets/etcd' },
  { way: 'openshift', marker: '/etc/kubernetes/static-pod-resources/etcd-certs' },
  { way: 'kops', marker: '/etc/kubernetes/pki/etcd-manager-main' },
];

/** Paths that identify a distribution even after its etcd data is lost. They are used only if no other etcd is found. */
export const TRACES: ReadonlyMap<string, Distribution['way']> = new Map([
  ['/var/lib/rancher/k3s', 'k3s'],
  ['/etc/rancher/k3s', 'k3s'],
  ['/var/lib/rancher/rke2', 'rke2'],
  ['/etc/rancher/rke2', 'rke2'],
  ['/var/lib/k0s', 'k0s'],
]);

const K3S_SQLITE = '/var/lib/rancher/k3s/server/db/state.db';
const K3S_MEMBER = '/var/lib/rancher/k3s/server/db/etcd/member';

export const MARKERS = [...DISTRIBUTIONS.map(({ marker }) => marker), ...TRACES.keys(), K3S_SQLITE, K3S_MEMBER];

/** Removes the marker paths of k3s if it uses SQLite instead of etcd. k3s creates `db/etcd` in either case (k3s-io/k3s, issue 13728). */
export function markersOfEtcd(existing: readonly string[]): Set<string> {
  const usesSqlite = existing.includes(K3S_SQLITE) && !existing.includes(K3S_MEMBER);
  return new Set(existing.filter((path) => !(usesSqlite && path.includes('/rancher/k3s'))));
}
