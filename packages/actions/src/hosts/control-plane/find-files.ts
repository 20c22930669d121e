import { existsSync, globSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { localShell, type HostShell } from '../host-shell.ts';
import { programOf, type HostService } from '../inspect/host-service.ts';
import { inspectHost } from '../inspect/inspect-host.ts';
import { fetchParts, FIND_FUNCTIONS } from '../inspect/survey-host.ts';
import { namedPaths, pathsInFlags, pathsInSettings } from './named-paths.ts';

export interface ControlPlaneFiles {
  /** The files and directories to back up. A required file is listed even if it is missing, so that the backup fails. */
  paths: string[];
  /** True if a recovery has stopped services, for example by moving their static pod manifests. Files may then be missing or misplaced. */
  isRecovering: boolean;
}

/** The EncryptionConfiguration of k3s and RKE2, below the server's folder. */
export const RANCHER_KEYS = 'cred/encryption-config.json';
const KUBEADM_PATTERNS = [
  '/etc/kubernetes/{pki,ssl,*.conf,*.yaml,*.env}',
  '/var/lib/kubelet/{pki,config.yaml,instance-config.yaml,kubeadm-flags.env}',
  '/etc/{default,sysconfig}/kubelet',
  // The systemd drop-in with the kubelet's flags comes with the kubeadm package, which may not be installed on a new host.
  '/{etc,usr/lib}/systemd/system/kubelet.service.d/*.conf',
  '/etc/cni/net.d/*.{conf,conflist}',
];
/** Paths that pods mount but that are not backed up, because they belong to the operating system or change all the time. */
const SYSTEM_FILES =
  /^\/(?:(?:dev|proc|sys|run|var\/(?:run|log)|usr\/(?:share|s?bin|local\/s?bin))\/|etc\/(?:hosts|localtime|resolv\.conf)$)|\.log$/;
const TEXT_BYTES_MAX = 1024 * 1024;
/** This script prints the paths in the kubelet's flags `--config` and `--kubeconfig`. */
const KUBELET_FILES = `${FIND_FUNCTIONS}for flag in config kubeconfig; do part path "$(kubelet_flag $flag)"; done`;

/**
 * Lists the files to back up, besides etcd's data, to rebuild this control plane node: certificates, kubeconfigs, manifests and kubelet
 * settings. Returns undefined if no API server is set up here. `root` is prepended to all system paths.
 */
export async function findControlPlaneFiles(
  root = '',
  shell: HostShell = { ...localShell(), root },
): Promise<ControlPlaneFiles | undefined> {
  const { way, services: allServices } = await inspectHost(shell);
  if (way === 'k3s' || way === 'rke2') {
    const ofRancher = findRancherFiles(way, root);
    return ofRancher && { paths: normalize(ofRancher), isRecovering: false };
  }
  const services = allServices.filter(({ isIdle }) => !isIdle);
  if (!services.some((service) => programOf(service) === 'kube-apiserver')) {
    return undefined;
  }
  const ofKubelet = (await fetchParts(shell, KUBELET_FILES, {}))('path').keys();
  const named = [...namedPaths(services, readText), ...ofKubelet, ...services.flatMap(definitionsOf)];
  const paths = [
    ...expand(root, KUBEADM_PATTERNS),
    ...named.filter((path) => isFile(path) && !SYSTEM_FILES.test(path.slice(root.length))),
  ];
  const missing = new Set(
    pathsInFlags(services).flatMap(({ path, isRequired }) => (isRequired && !existsSync(path) ? path : [])),
  );
  return { paths: [...normalize(paths), ...missing], isRecovering: services.some(({ isDisabled }) => isDisabled) };
}

/**
 * Lists the files of k3s or RKE2 to back up. Both distributions keep their CAs and private keys inside etcd, encrypted with the server
 * token. Source: https://docs.k3s.io/datastore/backup-restore
 */
function findRancherFiles(way: 'k3s' | 'rke2', root: string): string[] | undefined {
  const { files, server } = readRancherSettings(way, root);
  if (!existsSync(`${root}${server}/token`)) {
    return undefined;
  }
  return [...files, ...expand(root, [`${server}/{token,${RANCHER_KEYS}}`, '/etc/rancher/node/password'])];
}

/** Returns the configuration files of k3s or RKE2, their concatenated text, and the server's directory without the `root` prefix. */
export function readRancherSettings(
  way: 'k3s' | 'rke2',
  root: string,
): { files: string[]; text: string; server: string } {
  const settings = new Set(
    expand(root, [
      `/etc/rancher/${way}/{config.yaml,config.yaml.d/*.{yaml,yml},registries.yaml,audit-policy.yaml}`,
      `/etc/systemd/system/${way}{,-server}.service{,.env,.d/*.conf}`,
      `/etc/{default,sysconfig}/${way}{,-server}`,
    ]),
  );
  // This loop appends files to `settings` and then visits them too. One configuration file may refer to others, as an admission
  // configuration does.
  for (const file of settings) {
    for (const named of pathsInSettings(readText(file))) {
      const path = named.startsWith(`${root}/`) ? named : root + named;
      if (isFile(path) && !SYSTEM_FILES.test(path.slice(root.length)) && !isProgram(path)) settings.add(path);
    }
  }
  const text = [...settings].map(readText).join('\n');
  // Matches an uncommented setting such as `data-dir: /opt/k3s` or `K3S_DATA_DIR=/opt/k3s`.
  const configured = /^[^#\n]*data[-_]dir["'\s\\:=]+(\/[^\s"']+)/im.exec(text)?.[1];
  return { files: [...settings], text, server: `${configured ?? `/var/lib/rancher/${way}`}/server` };
}

/** Returns the existing paths below `root` that match these absolute glob patterns. */
function expand(root: string, patterns: readonly string[]): string[] {
  return globSync(
    patterns.map((pattern) => pattern.slice(1)),
    { cwd: root || '/' },
  ).map((path) => `${root}/${path}`);
}

/**
 * Returns the files that define a service: the manifest of a pod, or the files of a systemd unit, which `systemctl cat` lists in comments.
 * Files that the service's environment variables refer to are included.
 */
function definitionsOf({ kind, id, text, variables }: HostService): string[] {
  const ofUnit = [...text.matchAll(/^(?:# |EnvironmentFile=-?)(\/\S+)$/gm)].map(([, path]) => path!);
  const ofVariables = Object.entries(variables).flatMap(([name, value]) => (name.endsWith('_FILE') ? value : []));
  return kind === 'pod' ? [id] : [...ofUnit, ...ofVariables];
}

/** Resolves symbolic links, because an archive must not have entries below a link. Also drops paths that are inside a listed directory. */
function normalize(paths: readonly string[]): string[] {
  // Both the link itself (in its resolved directory) and its target are kept.
  const resolve = (path: string): string[] => [join(realpathSync(dirname(path)), basename(path)), realpathSync(path)];
  const resolved = [...new Set(paths.filter((path) => existsSync(path)).flatMap(resolve))];
  return resolved.filter((path) => !resolved.some((folder) => path.startsWith(`${folder}/`))).toSorted();
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

/**
 * Returns whether a path is a program. Systemd units refer to programs as well as to configuration files, and programs are not backed up. A
 * very large file, such as the k3s binary, always counts as a program.
 */
function isProgram(path: string): boolean {
  return statSync(path).size > TEXT_BYTES_MAX || /^(?:#!|.ELF)/.test(readText(path));
}

/** Returns an empty text for a file that is unreadable or too large. A read error is reported later, when the file is backed up. */
function readText(path: string): string {
  try {
    return isFile(path) && statSync(path).size <= TEXT_BYTES_MAX ? readFileSync(path, 'utf8') : '';
  } catch {
    return '';
  }
}
