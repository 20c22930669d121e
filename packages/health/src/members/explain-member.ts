import { dialsOwnHost } from '@etcd-ops/core/addresses';
import { readMemberFlags, type EtcdAccess, type MemberInfo } from '@etcd-ops/etcd-client';
import { askAddresses, readPeerCluster, probeHang, findListeningAddresses } from './ask-peers.ts';
import type { MemberFacts } from './member-facts.ts';
import { sharesPeerUrl, urlsFromHere } from './member-urls.ts';

export type Explanation = Pick<MemberFacts, 'peer' | 'isConnected' | 'isHanging' | 'otherClusterId'>;

/**
 * Finds out why a member did not answer a Status call, by probing its peer URLs: it may be stopped, frozen, hidden by a firewall, or
 * replaced by an etcd of another cluster. `known.connected` has the ids of the peers to which a member of the quorum is connected.
 */
export async function explainSilence(
  { id, peerUrls }: MemberInfo,
  { endpoints, tls }: EtcdAccess,
  known: { connected: Promise<bigint[] | undefined>; clusterId: bigint | undefined; timeoutMs: number },
): Promise<Explanation> {
  const [answers, connectedIds] = await Promise.all([askAddresses(urlsFromHere(peerUrls, endpoints)), known.connected]);
  // If the member has several peer URLs, the best answer counts.
  const peer = (['listens', 'silent', 'refuses'] as const).find((one) => [...answers.values()].includes(one));
  const isConnected = connectedIds?.includes(id);
  const url = [...answers].find(([, answer]) => answer === 'listens')?.[0];
  // Probe for a hang even if the other members are connected to this member. They stay connected to a frozen member, because its host still
  // accepts TCP data.
  if (isConnected === true && url !== undefined && (await probeHang(url, tls, known.timeoutMs))) {
    return { peer: 'silent', isHanging: true };
  }
  // Something listens although the peers are not known to be connected. It may be an etcd of another cluster.
  const other = url === undefined || isConnected === true ? undefined : await readPeerCluster(url, tls);
  return {
    ...(peer === undefined ? {} : { peer }),
    ...(isConnected === undefined ? {} : { isConnected }),
    ...(other === undefined || other.clusterId === known.clusterId ? {} : { otherClusterId: other.clusterId }),
  };
}

/**
 * Returns the peer URLs at which a member really runs, if those in the member list are wrong. etcd ignores `--initial-advertise-peer-urls`
 * once it has data, so a restore or a move can leave the list outdated. A closed port alone is not enough evidence, because containers and
 * tunnels also hide ports.
 */
export async function findActualPeerUrls(member: MemberFacts, access: EtcdAccess): Promise<string[] | undefined> {
  const flags = await readMemberFlags(member.endpoint!, access.tls);
  const urlsOf = (flag: string): string[] | undefined =>
    flags
      .get(flag)
      ?.split(',')
      .filter((url) => URL.canParse(url));
  const { members = [], former = [] } = access.recorded ?? {};
  // The candidate URLs come from the member's flag, or else from a recorded member of the same name at another address.
  const configured = urlsOf('initial-advertise-peer-urls');
  const recordedEntry = [...former, ...members].findLast(
    (one) => one.name === member.name && !sharesPeerUrl(one, member),
  );
  const peerUrls = configured ?? recordedEntry?.peerUrls ?? [];
  if (peerUrls.length === 0 || sharesPeerUrl(member, { peerUrls })) return undefined;
  const isListedOnLoopback = member.peerUrls.every(dialsOwnHost);
  // The list has only loopback URLs, although the member is configured with others.
  if (isListedOnLoopback && configured?.some(dialsOwnHost) === false) return peerUrls;
  const listens = async (urls: readonly string[]): Promise<boolean> =>
    (await findListeningAddresses(urlsFromHere(urls, access.endpoints))).length > 0;
  // Otherwise the candidate must be listening, and the listed URL must not be.
  if (!(await listens(peerUrls))) return undefined;
  const portOf = (url: string): string | undefined => URL.parse(url)?.port;
  const isOnListedPort = urlsOf('listen-peer-urls')?.some((url) => member.peerUrls.map(portOf).includes(portOf(url)));
  // Another program on this host may listen on the listed port, so a local member's own flag decides.
  if (isListedOnLoopback && isOnListedPort === false) return peerUrls;
  return (await listens(member.peerUrls)) ? undefined : peerUrls;
}
