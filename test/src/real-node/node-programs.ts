import { existsSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { findBinary, findBuiltFile, missingBinary, programMain } from '@etcd-ops/test-kit';

const OF_MACHINE = ['containerd', 'ctr', 'runc', 'iptables', 'conntrack', 'ip', 'unshare', 'nsenter', 'flock'];
const FETCHED = ['kubeadm', 'kubelet', 'kube-proxy', 'kube-scheduler', 'coredns', 'helm', 'minio', 'mc'];
/** Debian's folder, Fedora's, and that of the plugins' own releases. */
const CNI_FOLDERS = ['/usr/lib/cni', '/usr/libexec/cni', '/opt/cni/bin'];
/** These must have the version of kubeadm, also where a newer API server was built. */
const OF_KUBEADM = ['kube-apiserver', 'kube-controller-manager', 'kubectl'];

export const SYSTEM_PATH = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'].join(
  delimiter,
);

/** Returns the reason for skipping a test with a real node, or undefined where one can start. */
export function missingRealNode(): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'a real node needs root on Linux';
  const missing = OF_MACHINE.filter((name) => findOnMachine(name) === undefined);
  if (findCniFolder() === undefined) missing.push('the CNI plugins');
  if (missing.length > 0) {
    return `a real node needs ${missing.join(', ')}: test/src/real-node/README.md names the packages`;
  }
  const unfetched = [...FETCHED, ...OF_KUBEADM].filter((name) => findFetched(name) === undefined);
  if (unfetched.length > 0) return `no ${unfetched.join(', ')}: bin/test --slow fetches them with micromamba`;
  if (findBinary('etcd', '3.5') === undefined) return missingBinary('etcd', '3.5');
  if (findBinary('nats-server', '2.10') === undefined) return missingBinary('nats-server', '2.10');
  return programMain().endsWith('.js') ? undefined : 'the image needs the bundle, which bin/test makes';
}

export function findFetched(name: string): string | undefined {
  if (!OF_KUBEADM.includes(name)) return findBuiltFile('bin', name);
  const version = kubernetesVersion();
  return version === undefined ? undefined : findBuiltFile('..', `kubernetes-${version}`, 'bin', name);
}

export function kubernetesVersion(): string | undefined {
  return versionOf('kubeadm');
}

/** The folder of a fetched program ends with its version. */
export function versionOf(name: string): string | undefined {
  return /-([\d.]+)\/bin$/.exec(dirname(findBuiltFile('bin', name) ?? ''))?.[1];
}

export function findOnMachine(name: string): string | undefined {
  return SYSTEM_PATH.split(delimiter)
    .map((folder) => join(folder, name))
    .find((path) => existsSync(path));
}

export function findCniFolder(): string | undefined {
  return CNI_FOLDERS.find((folder) => existsSync(join(folder, 'bridge')));
}
