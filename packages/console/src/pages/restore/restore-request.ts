import type { ClusterMember, HostRestoreBody, Moment, RestoreBody } from '@etcd-ops/http-api';
import { dataDirWords } from '@etcd-ops/texts';

/** What the wizard restores: all members on one machine, each member on its own host, a single member, or a snapshot file. */
export type Wanted = 'all' | 'hosts' | 'one' | 'file';

export interface Answers {
  wanted: Wanted;
  /** The point in time to restore. The default is the newest one. */
  moment: Pick<Moment, 'revision' | 'timeline'> | undefined;
  /** The parent folder of the new data directories. */
  root: string;
  /** The name of the directory for a snapshot file. The directory must not exist yet. */
  fileFolder?: string;
}

export interface Peer {
  name: string;
  peerUrl: string;
}

const SINGLE_MEMBER: Peer = { name: 'default', peerUrl: 'http://localhost:2380' };

/** Returns the last known voting members of the cluster. Learners are left out, because a restored cluster starts with voters only. */
export function votersOf(members: readonly ClusterMember[]): Peer[] {
  const voters = members.filter(({ isLearner }) => !isLearner);
  return voters.length === 0
    ? [SINGLE_MEMBER]
    : voters.map(({ name, peerUrl = SINGLE_MEMBER.peerUrl }) => ({ name, peerUrl }));
}

/** Formats members as the value of etcd's `--initial-cluster`. */
export function writePeers(peers: readonly Peer[]): string {
  return peers.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
}

/** Parses a value of `--initial-cluster`. Returns undefined unless each member has a unique name and a URL. */
export function readPeers(text: string): Peer[] | undefined {
  const peers = text
    .split(/[\s,]+/)
    .filter((word) => word !== '')
    .map((word) => /^(?<name>[^=]+)=(?<peerUrl>https?:\/\/.+)$/.exec(word)?.groups as Peer | undefined);
  const validPeers = peers.filter((peer) => peer !== undefined);
  const names = new Set(validPeers.map(({ name }) => name));
  // An invalid entry and a repeated name both make `names` smaller than `peers`.
  return peers.length > 0 && names.size === peers.length ? validPeers.map((peer) => ({ ...peer })) : undefined;
}

/**
 * Converts the answers of the restore wizard into a request.
 * @param peers The members of the whole cluster.
 */
export function buildRestoreRequest(
  { wanted, moment, root, fileFolder = 'snapshot' }: Answers,
  peers: readonly Peer[],
): RestoreBody {
  const folder = root.replace(/(?<!\/)\/+$/, '');
  return {
    ...(moment === undefined ? {} : { revision: moment.revision, timeline: moment.timeline }),
    members: (isWholeCluster(wanted) ? peers : [SINGLE_MEMBER]).map(({ name, peerUrl }) => ({
      name,
      peerUrl,
      dataDir: `${folder}/${wanted === 'file' ? fileFolder : name}`,
    })),
    ...(wanted === 'file' ? { asFile: true } : {}),
  };
}

/** Returns the kinds of restore to offer. `hasHosts` means that the restorer service runs on the members' hosts. */
export function choicesOf(hasHosts: boolean): readonly Wanted[] {
  return hasHosts ? ['all', 'hosts', 'one', 'file'] : ['all', 'one', 'file'];
}

export function isWholeCluster(wanted: Wanted): boolean {
  return wanted === 'all' || wanted === 'hosts';
}

/**
 * Converts a restore request into a request that restores each member on its own host.
 * @param pools For each member, the name under which its host's restorer service takes requests, as entered by the user. It defaults to the
 * member's name.
 */
export function buildHostRestoreRequest(request: RestoreBody, pools: ReadonlyMap<string, string>): HostRestoreBody {
  const { revision, timeline, members } = request;
  return {
    ...(revision === undefined ? {} : { revision }),
    ...(timeline === undefined ? {} : { timeline }),
    initialCluster: writePeers(members),
    hosts: members.map(({ name, dataDir }) => ({ member: name, pool: pools.get(name)?.trim() || name, dataDir })),
  };
}

/** Returns whether a text is a value of `--initial-cluster`. Unlike `readPeers`, it allows a member to have several URLs. */
export function namesMembers(text: string): boolean {
  return text.split(',').every((member) => readPeers(member)?.length === 1);
}

/**
 * Returns the command that restores into data directories, or undefined if the form is incomplete. `commandStart` names the backups and the
 * point in time.
 */
export function directoriesCommand(
  commandStart: readonly string[],
  { members, directory, token }: { members: string; directory: string; token: string },
): string[] | undefined {
  if (!namesMembers(members) || directory.trim() === '') return undefined;
  const names = members.split(',').map((member) => member.split('=')[0]!.trim());
  const dataDirs = [...new Set(names)].map((member, _, uniqueNames) => ({
    member,
    // For several members, the command itself replaces `{name}`.
    dataDir: uniqueNames.length === 1 ? directory.replaceAll('{name}', member) : directory,
  }));
  return [...commandStart, ...dataDirWords({ dataDirs, initialCluster: members.trim(), token })];
}
