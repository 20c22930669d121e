import {
  closeSync,
  constants,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { homedir, hostname } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { identityOfWal, parseInitialCluster, type MemberSpec, type RecordedMember } from '@etcd-ops/core';
import { dialsOwnHost } from '@etcd-ops/core/addresses';
import { isThisMachine } from '../reach/connect-host.ts';
import { hostOfUrl } from '../reach/destinations.ts';
import type { HostEtcd } from './inspect-host.ts';

export interface LocalMemberSearch {
  /** The members that are recorded in the backups. */
  members: readonly RecordedMember[];
  /** The absolute path of the directory that is going to be restored. */
  dataDir: string;
  /** The endpoints that `init` saved, if it set up this machine to back up the cluster. */
  savedEndpoints?: readonly string[] | undefined;
  /** The directory that contains the system directories, if that is not `/`. */
  root?: string | undefined;
  signal?: AbortSignal | undefined;
}

/** What this machine shows about the member that runs on it. */
export interface LocalMember {
  /** All members of its cluster. They differ from the recorded members if this machine's etcd is configured with new addresses. */
  members: readonly MemberSpec[];
  /** Its name, if that can be told. */
  name: string | undefined;
  /** Whether the directory is the member's own data directory. */
  directory: 'own' | 'other' | 'unknown';
  /** Whether `init` set up this machine, and a member runs here. A machine that backs up a remote cluster is not a member. */
  isSetUpAsMember: boolean;
}

/** Matches what operators append to the name of a data directory that they move aside, as in `etcd.old` or `etcd-20261120`. */
const ASIDE_SUFFIX = /^[._-]?(?:old|ba[ck]|orig|save|broken|corrupt|lost|\d{4})/i;

/** Finds out which member runs on this machine, and whether a directory is its data directory. It also works while etcd is stopped. */
export async function findLocalMember(search: LocalMemberSearch): Promise<LocalMember> {
  const { members, dataDir, savedEndpoints, root = '' } = search;
  const isTarget = (path: string): boolean => [path, root + path].some((one) => realPath(one) === realPath(dataDir));
  const memberOf = (etcd: HostEtcd) =>
    members.find(({ peerUrls }) => peerUrls.some((url) => etcd.peerUrls.includes(url)));
  const atThisAddress = members.filter(
    ({ name, peerUrls }) => name === hostname() || peerUrls.some((url) => isThisMachine(hostOfUrl(url))),
  );
  const manifests = readMovedManifests(root);
  // Reading the settings takes longer than a small restore, so it is skipped on a machine that shows no sign of etcd.
  const mayRunEtcd =
    savedEndpoints !== undefined || atThisAddress.length + manifests.length > 0 || hasEtcdService(root);
  const { installed = [], moved = [] } = mayRunEtcd
    ? await (await import('./local-etcds.ts')).readLocalEtcds(manifests, search)
    : {};
  // Anybody may have left a manifest in /tmp, so it counts only if it is of a recorded member.
  const etcds = [...installed, ...moved.filter(memberOf)];
  const owners = etcds.filter((etcd) => etcd.dataDir !== undefined && isTarget(etcd.dataDir));
  const configured = etcds.filter(memberOf);
  const owner = owners.map(memberOf).find(Boolean) ?? findFormerOwner(dataDir, members);
  const hasLocalEndpoints = savedEndpoints?.every(isLocalEndpoint) === true;
  const isMemberHost = owner !== undefined || configured.length > 0 || atThisAddress.length > 0;
  const isSetUpAsMember = savedEndpoints !== undefined && (hasLocalEndpoints || isMemberHost);
  if (owner !== undefined) return { members, name: owner.name, directory: 'own', isSetUpAsMember };
  // A host that replaces a lost member has an address that the backups do not know.
  for (const etcd of owners) {
    const listed = configuredCluster(etcd);
    if (listed.length > 1) return { members: listed, name: etcd.name, directory: 'own', isSetUpAsMember };
  }

  // Each list has the members that one clue points to. The first clue that points to a single member decides.
  const clues = [
    [...new Set(configured.map((etcd) => memberOf(etcd)!))],
    atThisAddress,
    members.filter(({ name }) => [name, `${name}.etcd`].includes(basename(dataDir))),
    members.filter(({ clientUrls }) => hasLocalEndpoints && clientUrls.some((url) => savedEndpoints.includes(url))),
  ];
  const name = clues.find(({ length }) => length === 1)?.[0]!.name;
  if (configured.some((etcd) => etcd.dataDir !== undefined)) {
    return { members, name, directory: 'other', isSetUpAsMember };
  }
  // Without its settings, a member's host is taken to use the directory that kubeadm and most units use.
  const hasKubeadmCertificate = existsSync(`${root}/etc/kubernetes/pki/etcd/peer.crt`);
  const isUsual = (isMemberHost || hasKubeadmCertificate) && isTarget('/var/lib/etcd');
  return { members, name, directory: isUsual ? 'own' : 'unknown', isSetUpAsMember };
}

/** Returns whether a kubelet or a unit of etcd is installed. */
function hasEtcdService(root: string): boolean {
  const units = ['etc', 'lib', 'usr/lib'].flatMap((folder) => entriesOf(`${root}/${folder}/systemd/system`));
  const hasKubelet = ['etc/kubernetes', 'var/lib/kubelet'].some((folder) => existsSync(`${root}/${folder}`));
  return hasKubelet || units.some((path) => /etcd(?!-ops)/.test(basename(path)));
}

/** Reads the manifests in the places to which operators move them to stop a static pod. */
function readMovedManifests(root: string): [path: string, text: string][] {
  const kubernetes = `${root}/etc/kubernetes`;
  const parents = [kubernetes, `${root}/root`, `${root}/tmp`, homedir()];
  const folders = parents.flatMap((parent) => [
    parent,
    ...entriesOf(parent).filter((path) => parent === kubernetes || /manifest|^ba[ck]/i.test(basename(path))),
  ]);
  return folders
    .flatMap(entriesOf)
    .filter((path) => /^\.?etcd\.ya?ml/.test(basename(path)))
    .filter((path) => orElse(false, () => statSync(path).isFile()))
    .map((path) => [path, orElse('', () => readFileSync(path, 'utf8'))]);
}

/** Returns the member whose data is in the directory, or was moved aside within it or next to it. */
function findFormerOwner(dataDir: string, members: readonly RecordedMember[]): RecordedMember | undefined {
  const siblings = entriesOf(dirname(dataDir)).filter(
    (path) => path.startsWith(dataDir) && ASIDE_SUFFIX.test(path.slice(dataDir.length)),
  );
  const memberFolders = [...entriesOf(dataDir), ...siblings.flatMap((path) => [join(path, 'member'), path])];
  const ids = memberFolders
    .flatMap((folder) => entriesOf(join(folder, 'wal')).find((path) => path.endsWith('.wal')) ?? [])
    .map((path) => orElse(undefined, () => identityOfWal(readHead(path))?.memberId));
  return members.find(({ id }) => ids.includes(id));
}

function configuredCluster({ flags, name }: HostEtcd): MemberSpec[] {
  const listed = orElse([], () => parseInitialCluster(flags.get('initial-cluster') ?? ''));
  return listed.some((member) => member.name === name) ? listed : [];
}

function isLocalEndpoint(endpoint: string): boolean {
  const url = endpoint.includes('://') ? endpoint : `http://${endpoint}`;
  return dialsOwnHost(url) || url.startsWith('unix') || isThisMachine(hostOfUrl(url));
}

/** Resolves the symbolic links in the part of a path that exists. */
function realPath(path: string): string {
  const parent = dirname(path);
  return (
    orElse(undefined, () => realpathSync(path)) ?? (parent === path ? path : join(realPath(parent), basename(path)))
  );
}

function readHead(path: string): Buffer {
  const head = Buffer.alloc(128);
  // A pipe of that name would block a plain open.
  const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    return head.subarray(0, readSync(file, head));
  } finally {
    closeSync(file);
  }
}

function entriesOf(folder: string): string[] {
  return orElse([], () => readdirSync(folder).map((name) => join(folder, name)));
}

/** What cannot be read is no clue, and must not stop a restore. */
function orElse<Value>(fallback: Value, read: () => Value): Value {
  try {
    return read();
  } catch {
    return fallback;
  }
}
