// Reads the free space below which the kubelet of this host evicts pods. Source: "Node-pressure Eviction" in the
// documentation of Kubernetes.
import { existsSync } from 'node:fs';
import { currentDiskRecord, hostPath, isSameFileSystem, readHostFile } from '@etcd-ops/core';
import { parseBytes } from '@etcd-ops/texts/parse';

type Thresholds = Record<string, string>;

const KUBELET_FOLDERS = ['/var/lib/kubelet', '/var/lib/k0s/kubelet'];
const RANCHER_FOLDERS = ['/var/lib/rancher/k3s/agent', '/var/lib/rancher/rke2/agent'];
const IMAGE_FOLDERS = ['/var/lib/containerd', '/var/lib/containers', '/var/lib/k0s/containerd', ...RANCHER_FOLDERS];
const DEFAULTS = { 'nodefs.available': '10%', 'imagefs.available': '15%' };
/** k3s and RKE2 write these into their kubelet's configuration, as rancher/rke2#4043 shows. */
const RANCHER_DEFAULTS = { 'nodefs.available': '5%', 'imagefs.available': '5%' };
const RANCHER_HOMES = ['/var/lib/rancher/k3s', '/var/lib/rancher/rke2'];
const FLAG_FILES = [
  '/etc/default/kubelet',
  '/etc/sysconfig/kubelet',
  '/var/lib/kubelet/kubeadm-flags.env',
  '/etc/rancher/k3s/config.yaml',
  '/etc/rancher/rke2/config.yaml',
];
/** The first is that of Kubespray, whose kubelet ignores the one that kubeadm has left. */
const CONFIG_FILES = ['/etc/kubernetes/kubelet-config.yaml', '/var/lib/kubelet/config.yaml'];

/** Returns the percentage of a path's disk that a kubelet wants free. It is 0 if no kubelet uses that disk. */
export async function readEvictionPercent(path: string, totalBytes: number): Promise<number> {
  if (!KUBELET_FOLDERS.some(exists) || totalBytes === 0) return 0;
  const defaults = RANCHER_HOMES.some(exists) ? RANCHER_DEFAULTS : DEFAULTS;
  const thresholds: Thresholds = (await readEvictionHard()) ?? currentDiskRecord().evictionHard ?? defaults;
  const percentFor = (folders: string[], signal: string): number =>
    folders.some((folder) => exists(folder) && isSameFileSystem(hostPath(folder), path))
      ? percentOf(thresholds[signal] ?? '0', totalBytes)
      : 0;
  return Math.max(percentFor(KUBELET_FOLDERS, 'nodefs.available'), percentFor(IMAGE_FOLDERS, 'imagefs.available'));
}

/** Returns the thresholds that the kubelet's files set, which often only root may read. A flag outranks the configuration. */
export async function readEvictionHard(): Promise<Thresholds | undefined> {
  const flags = FLAG_FILES.map((path) => readHostFile(path) ?? '').join('\n');
  const list = /^[^#\n]*eviction-hard[= ]["']?([^\s"']*)/m.exec(flags)?.[1];
  if (list !== undefined) {
    return Object.fromEntries([...list.matchAll(/([\w.]+)<([^,]+)/g)].map(([, signal, value]) => [signal!, value!]));
  }
  const text = CONFIG_FILES.map((path) => readHostFile(path)).find((one) => one !== undefined);
  if (text?.includes('evictionHard') !== true) return undefined;
  const { isMap, parseDocument } = await import('yaml');
  const document = parseDocument(text);
  const given = document.get('evictionHard');
  if (document.errors.length > 0 || !isMap(given)) return undefined;
  return {
    // Without this, the kubelet has no threshold for a signal that is not named.
    ...(document.get('mergeDefaultEvictionSettings') === true && DEFAULTS),
    ...Object.fromEntries(given.items.map(({ key, value }) => [String(key), String(value)])),
  };
}

function exists(path: string): boolean {
  return existsSync(hostPath(path));
}

/** The kubelet takes 100 % for no threshold, and does not start with a value that is no quantity. */
function percentOf(threshold: string, totalBytes: number): number {
  if (/^\d\d?(?:\.\d+)?%$/.test(threshold)) return Number(threshold.slice(0, -1));
  try {
    return (100 * parseBytes(threshold)) / totalBytes;
  } catch {
    return 0;
  }
}
