import { posix } from 'node:path';
import { keyText, type HostFile } from '@etcd-ops/core';
import { programOf, type HostService } from '../inspect/host-service.ts';
import { readManifest } from '../inspect/read-pods.ts';
import { isControlPlane, namedPaths, pathsInFlags } from './named-paths.ts';

/** A backed-up file that may be written to a host. */
export interface PlannedFile extends Pick<HostFile, 'type' | 'mode' | 'uid' | 'gid'> {
  path: string;
  /** The content of a file, or the target of a link. */
  content: Buffer;
  /**
   * The well-known directory that contains the file, such as `/etc/kubernetes`. A file outside these directories never replaces an existing
   * file.
   */
  knownDirectory: string | undefined;
  /**
   * True for a control plane manifest. It is first written outside the kubelet's manifest directory, so that its pod does not start before
   * etcd has its data.
   */
  isParked: boolean;
}

/** The effect of writing a file to a host: the file is new, is the same as the existing file, or replaces it. */
export type FileState = 'new' | 'same' | 'replaced';

export interface FilePlan {
  /**
   * The files, in the order in which they are written. etcd's manifest is written last. A later run treats a host with that manifest as
   * completely set up, so all other files must be in place before it.
   */
  files: PlannedFile[];
  /** The backed-up files that are not written. */
  skipped: string[];
  /** The skipped files that the control plane needs. */
  lacking: string[];
  /** The certificates and kubeconfigs that the control plane components use to connect to each other. */
  credentials: string[];
  /** The contents of the files by path. A file is also listed under each path that leads to it through symbolic links. */
  texts: Map<string, string>;
  /** True if the files include the manifests of both etcd and the API server. */
  isComplete: boolean;
}

export const MANIFESTS = '/etc/kubernetes/manifests';
/**
 * Patterns for the well-known directories, such as /etc/kubernetes. Capture group 1 of each pattern is the directory itself, which the
 * administrator may have linked to another disk.
 */
const KNOWN_DIRECTORIES = [
  /^(\/etc\/(?:kubernetes|cni\/net\.d|haproxy|keepalived))\/./,
  /^(\/var\/lib\/kubelet)\/(?:pki(?:\/.+)?|[^/]+\.(?:yaml|env))$/,
  /^(\/etc\/(?:default|sysconfig))\/kubelet$/,
  /^(\/(?:etc|(?:usr\/)?lib)\/systemd\/system)\/kubelet\.service\.d\/[^/]+\.conf$/,
];
/** The file types that may be written outside the well-known directories, if a manifest refers to them. */
const DATA_FILE = /\.(?:ya?ml|json|conf|kubeconfig|csv|crt|key|pem|pub)$/;
/** Hidden directories, and directories that the operating system reads automatically. Such data files are never written there. */
const SYSTEM_FOLDER =
  /\/\.|\.d\/|^\/(?:boot|dev|proc|run|sys|usr|lib\w*|s?bin|var\/spool|etc\/(?:cron[^/]*|netplan|security|ssh|systemd))\/|^\/etc\/[^/]+\.conf$/;
/** Matches a control character, invalid UTF-8, or a path segment that is empty, `.` or `..`. */
const UNSAFE_NAME = /[\p{Cc}\uFFFD]|\/\.{0,2}(?:\/|$)/u;
const CREDENTIAL_FLAGS =
  /^(?:(?:peer-)?(?:cert|trusted-ca)-file|etcd-(?:cert|ca)file|tls-cert-file|client-ca-file|kubeconfig)$/;
const LINKS_MAX = 8;

/**
 * Decides which backed-up control plane files may be written to a reinstalled host, and with which owner and mode. The archive is not
 * trusted, because anyone with the public key can forge one. So only files in well-known directories, and data files that the manifests
 * refer to, are allowed.
 * @param root The directory that contains the host's system directories. Paths in the manifests include it too.
 */
export function planFiles(stored: readonly HostFile[], root = ''): FilePlan {
  const filesByPath = new Map(stored.map((file) => [`/${file.path.toString()}`, file]));
  const textOf = (path: string): string => filesByPath.get(path)?.content?.toString() ?? '';
  const pods = [...filesByPath.keys()]
    .filter((path) => posix.dirname(path) === MANIFESTS)
    .flatMap((path) => readManifest(path, textOf(path)));
  const inRoot = (path: string): string => (path.startsWith(`${root}/`) ? path.slice(root.length) : path);
  const named = new Set(namedPaths(pods, (path) => textOf(inRoot(path))).map(inRoot));
  // A path may be written if it is in a well-known directory, or is a data file that a manifest refers to.
  const isWritablePath = (path: string): boolean =>
    filesByPath.has(path) &&
    !UNSAFE_NAME.test(path) &&
    (knownLocation(path) !== undefined ||
      (filesByPath.get(path)!.type === 'file' && named.has(path) && DATA_FILE.test(path) && !SYSTEM_FOLDER.test(path)));
  /** Follows the symbolic links in the archive, as long as each link is itself written to the host. */
  const follow = (path: string, depth = 0): string | undefined => {
    const link = [...filesByPath].find(([name, { type }]) => type === 'symlink' && `${path}/`.startsWith(`${name}/`));
    if (link === undefined) {
      return isWritablePath(path) ? path : undefined;
    }
    const [name, file] = link;
    return depth < LINKS_MAX && isWritablePath(name)
      ? follow(targetOf(name, file) + path.slice(name.length), depth + 1)
      : undefined;
  };
  // The manifest directory gets no symbolic links.
  const isAllowed = (path: string, { type }: HostFile): boolean =>
    follow(path) !== undefined && (type !== 'symlink' || !path.startsWith(MANIFESTS));
  // A uid may belong to another user on a new host. Owners are kept only if the manifests run the control plane under non-root uids.
  const keepsOwners = pods.some((pod) => isControlPlane(pod) && Number(pod.user ?? 0) > 0);
  const isManifestOf = (path: string, matches: (pod: HostService) => boolean): boolean =>
    pods.some((pod) => pod.id === path && matches(pod));
  const files = [...filesByPath]
    .filter(([path, file]) => isAllowed(path, file))
    .map(([path, file]) => ({
      path,
      type: file.type,
      // Write the link with its absolute target, because that is the path that was checked. A relative target could point elsewhere if it
      // contains a symbolic link followed by `..`.
      content: file.type === 'symlink' ? Buffer.from(root + targetOf(path, file)) : (file.content ?? Buffer.alloc(0)),
      // The mask removes setuid bits and write access for others. Outside the well-known directories, nothing is executable.
      mode: file.mode & (knownLocation(path) === undefined ? 0o644 : 0o755),
      uid: keepsOwners ? file.uid : 0,
      gid: keepsOwners ? file.gid : 0,
      knownDirectory: knownLocation(path),
      isParked: isManifestOf(path, isControlPlane),
    }));
  // Ordinary files come first (0), then the control plane's manifests (1), and etcd's manifest last (2).
  const rank = ({ path, isParked }: PlannedFile): number =>
    Number(isParked) + Number(isManifestOf(path, (pod) => programOf(pod) === 'etcd'));
  const required = new Set(pathsInFlags(pods).flatMap(({ path, isRequired }) => (isRequired ? inRoot(path) : [])));
  const credentials = pathsInFlags(pods).filter(({ flag, isRequired }) => isRequired && CREDENTIAL_FLAGS.test(flag));
  const readable = [...filesByPath.keys(), ...required].filter((path) => follow(path) !== undefined);
  return {
    files: files.toSorted((left, right) => rank(left) - rank(right) || (left.path < right.path ? -1 : 1)),
    skipped: [...filesByPath].flatMap(([path, file]) =>
      isAllowed(path, file) || file.type === 'directory' ? [] : `/${keyText(file.path)}`,
    ),
    lacking: [...required].filter((path) => follow(path) === undefined),
    credentials: [...new Set(credentials.map(({ path }) => inRoot(path)))],
    texts: new Map(readable.map((path) => [root + path, textOf(follow(path)!)])),
    isComplete: ['etcd', 'kube-apiserver'].every((name) => pods.some((pod) => programOf(pod) === name)),
  };
}

/** Returns the well-known directory that contains a path, or undefined if there is none. */
function knownLocation(path: string): string | undefined {
  return KNOWN_DIRECTORIES.map((pattern) => pattern.exec(path)?.[1]).find(Boolean);
}

function targetOf(path: string, { target }: HostFile): string {
  return posix.resolve(posix.dirname(path), String(target));
}
