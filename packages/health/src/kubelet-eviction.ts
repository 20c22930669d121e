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
/** The thresholds that k3s and RKE2 write into their kubelet's configuration. Source: rancher/rke2#4043. */
const RANCHER_DEFAULTS = { 'nodefs.available': '5%', 'imagefs.available': '5%' };
const RANCHER_HOMES = ['/var/lib/rancher/k3s', '/var/lib/rancher/rke2'];
const FLAG_FILES = [
  '/etc/default/kubelet',
  '/etc/sysconfig/kubelet',
  '/var/lib/kubelet/kubeadm-flags.env',
  '/etc/rancher/k3s/config.yaml',
  '/etc/rancher/rke2/config.yaml',
];
/** The kubelet's configuration files. Kubespray's file comes first, because its kubelet ignores the file that kubeadm leaves behind. */
const CONFIG_FILES = ['/etc/kubernetes/kubelet-config.yaml', '/var/lib/kubelet/config.yaml'];
/** Matches `--eviction-hard` and the rest of its line, up to a comment or `--eviction-soft`. A comma or a backslash continues it. */
const EVICTION_FLAG = /^[^#\r\n]*?eviction-hard[= ]((?:,\s*|\\\r?\n|(?!eviction-soft)[^#\r\n])*)/gm;
/**
 * Matches one threshold, such as `nodefs.available<10%`, where the `<` may be escaped. The kubelet ignores spaces around its parts
 * (`LangleSeparatedMapStringString` in k8s.io/component-base).
 */
const THRESHOLD = /\b([a-z]+\.[a-zA-Z]+)\s*(?:\\?<|\\u003c)\s*([\w.%]*)/g;

/** Returns the percentage of a path's disk that must stay free to avoid evictions. It is 0 if no kubelet uses that disk. */
export async function readEvictionPercent(path: string, totalBytes: number): Promise<number> {
  if (!KUBELET_FOLDERS.some(exists) || totalBytes === 0) return 0;
  const defaults = RANCHER_HOMES.some(exists) ? RANCHER_DEFAULTS : DEFAULTS;
  // If the kubelet's files are unreadable, use the thresholds that were recorded earlier. A signal that is not listed is disabled.
  const thresholds: Thresholds = (await readEvictionHard()) ?? currentDiskRecord().evictionHard ?? defaults;
  // If a threshold cannot be parsed, use the kubelet's default, so that it is not mistaken for disabled eviction.
  const percentFor = (folders: string[], signal: keyof typeof DEFAULTS): number =>
    folders.some((folder) => exists(folder) && isSameFileSystem(hostPath(folder), path))
      ? (percentOf(thresholds[signal] ?? '0', totalBytes) ?? percentOf(defaults[signal], totalBytes)!)
      : 0;
  return Math.max(percentFor(KUBELET_FOLDERS, 'nodefs.available'), percentFor(IMAGE_FOLDERS, 'imagefs.available'));
}

/** Returns the thresholds in the kubelet's files, which often only root can read. A flag overrides the configuration file. */
export async function readEvictionHard(): Promise<Thresholds | undefined> {
  const flags = FLAG_FILES.map((path) => readHostFile(path) ?? '').join('\n');
  const lists = [...flags.matchAll(EVICTION_FLAG)].map(([, list]) => list!);
  const thresholdMatches = lists.flatMap((list) => [...list.matchAll(THRESHOLD)]);
  // An empty flag, which has at most quotes, turns eviction off.
  if (thresholdMatches.length > 0 || lists.some((list) => /^[\\"']*(?:[\s\]]|$)/.test(list))) {
    return Object.fromEntries(thresholdMatches.map(([, signal, value]) => [signal!, value!]));
  }
  const text = CONFIG_FILES.map((path) => readHostFile(path)).find((one) => one !== undefined);
  if (text?.includes('evictionHard') !== true) return undefined;
  const [{ isMap }, { readYaml }] = await Promise.all([import('yaml'), import('@etcd-ops/service-kit/settings-files')]);
  const { document, faults } = readYaml(text, { uniqueKeys: false, logLevel: 'silent' });
  const evictionHard = document.get('evictionHard');
  if (faults.length > 0 || !isMap(evictionHard)) return undefined;
  return {
    // Unless `mergeDefaultEvictionSettings` is set, the kubelet applies only the eviction thresholds that the file lists.
    ...(document.get('mergeDefaultEvictionSettings') === true && DEFAULTS),
    ...Object.fromEntries(evictionHard.items.map(({ key, value }) => [String(key), String(value)])),
  };
}

function exists(path: string): boolean {
  return existsSync(hostPath(path));
}

/** Converts a threshold to a percentage, or to undefined if it is neither a percentage nor a size. The kubelet treats 100 % as disabled. */
function percentOf(threshold: string, totalBytes: number): number | undefined {
  if (/^(?:\d+\.?\d*|\.\d+)%$/.test(threshold)) return Number(threshold.slice(0, -1)) % 100;
  try {
    return (100 * parseBytes(threshold)) / totalBytes;
  } catch {
    return undefined;
  }
}
