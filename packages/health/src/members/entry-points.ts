import { EtcdOpsError, isEtcdOpsError, orError, recordedVoters, type RecordedCluster } from '@etcd-ops/core';
import { dialsOwnHost } from '@etcd-ops/core/addresses';
import { listMembers, type CallOptions, type EtcdAccess, type MemberInfo } from '@etcd-ops/etcd-client';
import { manual } from './advice.ts';
import type { Link } from './ask-endpoint.ts';
import { readPeerCluster, probeHang, findListeningAddresses } from './ask-peers.ts';
import { isAccessFailure, memberName, type ClusterFacts, type MemberFacts } from './member-facts.ts';
import { isAmong, ownClientUrls, sharesPeerUrl, trustedUrls, urlsFromHere } from './member-urls.ts';
import { AdvisedError } from './way-out.ts';

/** A member whose peer URL does not answer within this time counts as frozen. */
const HANG_MS = 2_000;
/**
 * The longer timeout for a peer URL, which applies if an etcd of a different cluster responds at one of the endpoints. With the short
 * timeout, slow members of the real cluster could be mistaken for frozen. The different cluster would then be backed up instead.
 */
const HANG_BESIDE_OTHER_MS = 10_000;

export interface EntryPoints {
  /** The connections through which the cluster is read. */
  links: Link[];
  /** The cluster that was recorded with the backups, if the endpoints belong to it. */
  recorded?: RecordedCluster;
  /** The etcd processes that run at a member's address but belong to a different cluster. */
  impostors?: { clusterId: bigint; endpoint: string; peerUrls: string[] }[];
}

/**
 * Chooses the connections through which a cluster is inspected. The configured endpoints (`given`) may be down, or may lead to an etcd that
 * restarted as another cluster. If none of them serves a linearizable read with the expected cluster id, the function also tries the
 * members whose addresses were saved with the backups (`recorded`). If nothing responds at all, `askReturned` tries former members.
 */
export async function findEntryPoints(
  given: Link[],
  access: EtcdAccess,
  {
    ask,
    askReturned,
    call,
  }: { ask: (url: string) => Promise<Link>; askReturned: () => Promise<Link[]>; call: CallOptions },
): Promise<EntryPoints> {
  const { recorded } = access;
  if (recorded === undefined || given.some(({ facts }) => isAccessFailure(facts.failure))) return { links: given };
  const isOurs = ({ facts }: Link): boolean => facts.status?.clusterId === recorded.clusterId;
  const hasServed = ({ facts }: Link): boolean => facts.readRevision !== undefined;
  // A configured endpoint leads to the recorded cluster. Reject only the endpoints at which a former member runs an outdated cluster.
  const current = given.filter(isOurs).find(hasServed);
  if (current !== undefined) {
    const isOutdated = (link: Link): boolean =>
      link.facts.status !== undefined && superseded([link], current, recorded).length > 0;
    return {
      links: given.map((link) => (isOutdated(link) ? rejectOtherCluster(link, recorded.clusterId) : link)),
      recorded,
    };
  }
  // Otherwise use the record, but only if something ties the endpoints to the recorded cluster.
  const foreignLinks = given.filter((link) => link.facts.status !== undefined && !isOurs(link));
  const impostors = await Promise.all(foreignLinks.map(async (link) => await identifyImpostor(link, call)));
  const localUrls = [
    ...recorded.localEndpoints,
    ...recorded.members.flatMap((one) => ownClientUrls(one, recorded.members)),
  ];
  // Accept a loopback endpoint if its port is that of a member in the backups. Only the port can be compared, because the backups do not
  // record the endpoint of a standby daemon.
  const portOf = (url: string): string | undefined => /:(\d+)\/*$/.exec(url)?.[1];
  const isLocalMemberPort = (url: string): boolean =>
    dialsOwnHost(url) && localUrls.some((one) => portOf(one) === portOf(url));
  // The ties are a local member's port, the recorded cluster ID, a member's peer URL, or an endpoint that is in the record.
  const isRecordApplicable =
    (foreignLinks.length === 0 && access.endpoints.some(isLocalMemberPort)) ||
    given.some(isOurs) ||
    impostors.some((one) => recorded.members.some((member) => sharesPeerUrl(member, one))) ||
    access.endpoints.some((url) =>
      isAmong(url, foreignLinks.length > 0 ? localUrls : [...localUrls, ...recorded.endpoints]),
    );
  if (!isRecordApplicable) return { links: given };
  const fallbackLinks = (await Promise.all(recordedUrls(recorded.members, access).map(ask))).filter(isOurs);
  if (fallbackLinks.length === 0 && given.every(({ facts }) => facts.status === undefined)) {
    fallbackLinks.push(...(await askReturned()));
  }
  // The cluster may have been restored while one old member was down. If that member comes back alone, prefer the restored cluster.
  const isRecordedClusterAlive =
    fallbackLinks.some(hasServed) || fallbackLinks.length * 2 > recordedVoters(recorded).length;
  // Another cluster at the endpoints is given up only for a recorded one that is alive. Silent endpoints are given up for any answer.
  if (foreignLinks.length > 0 ? !isRecordedClusterAlive : fallbackLinks.length === 0) return { links: given, recorded };
  const kept = given
    // Drop a silent loopback address that is not one of this host's endpoints. A daemon on another host has recorded it.
    .filter(
      ({ facts }) => facts.status !== undefined || !dialsOwnHost(facts.endpoint) || isAmong(facts.endpoint, localUrls),
    )
    .map((link) => rejectOtherCluster(link, recorded.clusterId));
  return { links: [...kept, ...fallbackLinks], recorded, impostors };
}

/** Returns the client URLs of recorded members that are safe to contact and are not already among the endpoints. */
export function recordedUrls(members: readonly MemberInfo[], access: EtcdAccess): string[] {
  const urls = trustedUrls(
    members.flatMap(({ clientUrls }) => clientUrls),
    access,
  );
  return [...new Set(urls)].filter((url) => !access.endpoints.some((endpoint) => isAmong(endpoint, [url])));
}

/**
 * Finds former members that have regained a quorum, and returns the connections to them. Their member list must still include one of the
 * members that the backups record. This situation arises if one member was restarted as a cluster of its own while the others were down.
 * `ask` must accept any cluster id.
 */
export async function findReturned(
  access: EtcdAccess,
  ask: (url: string) => Promise<Link>,
  call: CallOptions,
): Promise<Link[]> {
  const { members = [], former = [] } = access.recorded ?? {};
  // The former members can outvote the current ones only if there are more of them.
  if (former.length <= recordedVoters({ members }).length) return [];
  const ifReturned = async (member: MemberInfo): Promise<Link[]> => {
    const [url] = recordedUrls([member], access);
    if (url === undefined || (await findListeningAddresses([url])).length === 0) return [];
    const link = await ask(url);
    if (link.facts.status?.memberId !== member.id || link.facts.readRevision === undefined) return [];
    const list = await orError(async () => await listMembers(link.client, call));
    return !isEtcdOpsError(list) && list.some((one) => members.some((other) => sharesPeerUrl(one, other)))
      ? [link]
      : [];
  };
  return (await Promise.all(former.map(ifReturned))).flat();
}

/**
 * Returns the former members that are running again as an outdated cluster, so that they are reported as removed. Their cluster is outdated
 * if the `current` cluster has another id and a higher revision, as after a recovery. If the `current` cluster has a lower revision, it may
 * just have restarted without its data. That case is a split brain, which the user must resolve.
 */
export function superseded(
  returned: readonly Link[],
  current: Link | undefined,
  { former }: RecordedCluster,
): MemberFacts[] {
  const { clusterId, revision = 0 } = current?.facts.status ?? {};
  return returned.flatMap(({ facts }) =>
    facts.status!.clusterId === clusterId || facts.status!.revision >= revision
      ? []
      : former.filter(({ id }) => id === facts.status!.memberId).map((member) => ({ ...member, ...facts })),
  );
}

/**
 * Returns the members that a recovery left out, and that still run the old cluster. The new cluster has a placeholder for one of them: a
 * learner that never starts. It has no placeholders for the others, because etcd accepts just one learner. While the placeholder exists,
 * the other left-out members are probed at their peer URLs, which respond even without a quorum.
 */
export async function findLeftOut(
  { former }: RecordedCluster,
  { members, clusterId }: Pick<ClusterFacts, 'members' | 'clusterId'>,
  { endpoints, tls }: Pick<EtcdAccess, 'endpoints' | 'tls'>,
): Promise<MemberFacts[]> {
  if (!members.some(({ isLearner, replaces }) => isLearner && replaces !== undefined)) return [];
  const ifRunning = async (member: MemberInfo): Promise<MemberFacts[]> => {
    const [url] = await findListeningAddresses(urlsFromHere(member.peerUrls, endpoints));
    if (url === undefined) return [];
    // A peer URL that returns no cluster id may have rejected this client's certificate, so assume that the old member runs there. If it
    // does return a cluster id, check the id, because another cluster may have reused the address.
    const found = await readPeerCluster(url, tls);
    const isOld = found === undefined || (found.clusterId !== clusterId && found.names.includes(member.name));
    return isOld ? [{ ...member, endpoint: member.clientUrls[0] ?? url }] : [];
  };
  // Probe the former members that are not listed, or whose placeholder has a listening peer port that nothing else explains.
  const isUnexplained = ({ replaces, peer, isConnected, otherClusterId }: MemberFacts): boolean =>
    replaces !== undefined && peer === 'listens' && isConnected === false && otherClusterId === undefined;
  const unlisted = former.filter((one) => members.filter((member) => sharesPeerUrl(member, one)).every(isUnexplained));
  return (await Promise.all(unlisted.map(ifRunning))).flat();
}

/** Returns the recorded voters that are missing from the given member list, but only if they are a majority of the recorded voters. */
export function unlistedMajority(recorded: RecordedCluster, list: readonly MemberInfo[]): MemberInfo[] {
  const voters = recordedVoters(recorded);
  // Match members by either id or peer URL, because a restore changes the ids, and a move changes the peer URLs.
  const unlisted = voters.filter((voter) => !list.some((one) => one.id === voter.id || sharesPeerUrl(one, voter)));
  return voters.length > 1 && unlisted.length * 2 > voters.length ? unlisted : [];
}

/**
 * Looks for voting members that were saved with the backups, are missing from a member list, and are still running. Returns them if they
 * are a majority of the saved voters. A properly removed member would have stopped, so a running majority means that the member list does
 * not come from the real cluster. The function probes only peer URLs, which need no login.
 */
export async function findMajorityElsewhere(
  recorded: RecordedCluster,
  list: readonly MemberInfo[],
  { endpoints, tls }: Pick<EtcdAccess, 'endpoints' | 'tls'>,
): Promise<MemberInfo[]> {
  const ifRunning = async (member: MemberInfo): Promise<MemberInfo[]> => {
    const [url] = await findListeningAddresses(urlsFromHere(member.peerUrls, endpoints));
    if (url === undefined || (await probeHang(url, tls, list.length === 0 ? HANG_MS : HANG_BESIDE_OTHER_MS))) return [];
    // A peer URL that returns no cluster ID may have rejected this client's certificate, and counts as the recorded cluster.
    const { clusterId = recorded.clusterId } = (await readPeerCluster(url, tls)) ?? {};
    return clusterId === recorded.clusterId ? [member] : [];
  };
  const running = (await Promise.all(unlistedMajority(recorded, list).map(ifRunning))).flat();
  const voters = recordedVoters(recorded).length;
  // If all voters are running and none has returned a member list, the cluster is merely unreachable. That is not a split brain.
  return running.length * 2 > voters && (list.length > 0 || running.length < voters) ? running : [];
}

/** Returns the error for endpoints that lead to an etcd which is separate from the still running majority. */
export function partitionedError(endpoints: readonly string[], majority: readonly MemberInfo[]): EtcdOpsError {
  const [at, names] = [endpoints.join(', '), majority.map(memberName)];
  const step = manual('give-endpoints', {
    en: `Run \`etcd-ops members\` on the host of ${names[0]}, or give that member's address with --endpoints. The output shows the repair command.`,
    zh: `请在 ${names[0]} 的主机上执行 \`etcd-ops members\`，或用 --endpoints 给出其地址。它会给出修复命令。`,
  });
  return new AdvisedError('ETCD_WRONG_CLUSTER', {
    message: {
      en: `The etcd at ${at} is no longer in the same cluster as ${names.join(', ')}, and those members are still running but cannot be queried from here`,
      zh: `${at} 上的 etcd 已脱离 ${names.join('、')}；这些成员仍在运行，但无法从本机访问`,
    },
    wayOut: { manual: step },
    facts: { endpoint: at },
  });
}

/** Reads the cluster ID and the peer URLs of an etcd that belongs to another cluster. */
async function identifyImpostor(
  { client, facts }: Link,
  call: CallOptions,
): Promise<NonNullable<EntryPoints['impostors']>[number]> {
  const { clusterId, memberId } = facts.status!;
  const list = await orError(async () => await listMembers(client, call));
  const own = isEtcdOpsError(list) ? undefined : list.find(({ id }) => id === memberId);
  return { clusterId, endpoint: facts.endpoint, peerUrls: own?.peerUrls ?? [] };
}

/** Marks a connection as failed if the response came from a different cluster. */
export function rejectOtherCluster(link: Link, clusterId: bigint | undefined): Link {
  const {
    client,
    facts: { endpoint, status },
  } = link;
  if (clusterId === undefined || status === undefined || status.clusterId === clusterId) return link;
  const message = `${endpoint} belongs to cluster ${status.clusterId.toString(16)}, but the other endpoints belong to cluster ${clusterId.toString(16)}`;
  const failure = new EtcdOpsError('ETCD_WRONG_CLUSTER', { message, facts: { endpoint } });
  return { client, facts: { endpoint, failure } };
}
