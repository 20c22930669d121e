import { connect } from 'node:net';
import { bodyOf, getFromEtcd, routeOf, type EtcdTlsAccess } from '@etcd-ops/etcd-client';
import { z } from 'zod';
import { responseTimeout, ResponseTimer } from '@etcd-ops/core';
import { withoutIpv4Brackets } from '@etcd-ops/core/addresses';

const CONNECT_TIMEOUT_MS = 2_000;

/** The result of a TCP connection attempt. `silent` means a timeout: the host is down, or a firewall blocks a running etcd. */
export type PeerAnswer = 'listens' | 'refuses' | 'silent';

export interface AskAddressOptions {
  /**
   * If the other end closes the connection within this time, the connection is treated as refused. This is needed because a TCP load
   * balancer accepts connections even if no member runs behind it.
   */
  stayOpenMs?: number;
  dial?: typeof connect;
}

/** Tries a TCP connection to each URL, and returns the results. */
export async function askAddresses(
  urls: readonly string[],
  options: AskAddressOptions = {},
): Promise<Map<string, PeerAnswer>> {
  const ask = async (url: string): Promise<[string, PeerAnswer]> => [url, await askAddress(url, options)];
  return new Map(await Promise.all([...new Set(urls)].map(ask)));
}

export async function findListeningAddresses(urls: readonly string[], options?: AskAddressOptions): Promise<string[]> {
  return [...(await askAddresses(urls, options))].flatMap(([url, answer]) => (answer === 'listens' ? [url] : []));
}

async function askAddress(url: string, { stayOpenMs = 0, dial = connect }: AskAddressOptions): Promise<PeerAnswer> {
  const route = routeOf(url);
  if (route !== undefined) return await route.probe();
  const { hostname, port, protocol } = new URL(withoutIpv4Brackets(url.includes('://') ? url : `http://${url}`));
  // A URL with another scheme, such as `unix://`, has no TCP port.
  if (!protocol.startsWith('http')) return 'refuses';
  const host = hostname.replace(/^\[(.*)\]$/, '$1');
  return await new Promise((resolve) => {
    const socket = dial({ host, port: Number(port === '' ? (protocol === 'https:' ? 443 : 80) : port) });
    let settleTimer: NodeJS.Timeout | undefined;
    const end = (answer: PeerAnswer): void => {
      clearTimeout(settleTimer);
      connectTimer.clear();
      socket.destroy();
      resolve(answer);
    };
    const connectTimer = new ResponseTimer(() => end('silent'), CONNECT_TIMEOUT_MS);
    socket.once('connect', () => {
      connectTimer.clear();
      if (stayOpenMs === 0) return end('listens');
      settleTimer = setTimeout(() => end('listens'), stayOpenMs);
      socket.once('end', () => end('refuses')).resume();
    });
    // The error "host unreachable" counts as `silent`, because a firewall in front of a running etcd can cause it.
    socket.once('error', ({ code }: NodeJS.ErrnoException) =>
      // `settleTimer` is set once the connection is open, so a later error means that the other end has closed it.
      end(code === 'ECONNREFUSED' || settleTimer !== undefined ? 'refuses' : 'silent'),
    );
  });
}

/** Returns whether a request to a peer URL times out. A rejected certificate does not count, because it shows that etcd is responding. */
export async function probeHang(peerUrl: string, tls: EtcdTlsAccess | undefined, timeoutMs: number): Promise<boolean> {
  const signal = responseTimeout(timeoutMs);
  // The request's own timeout is longer, so that only `signal` decides.
  const request = { endpoint: peerUrl, tls, path: '/version', timeoutMs: 2 * timeoutMs, signal };
  return await getFromEtcd(request, bodyOf).then(
    () => false,
    () => signal.aborted,
  );
}

export interface PeerCluster {
  clusterId: bigint;
  /** Whether the cluster ever had a quorum, so that it may have accepted writes. */
  hadQuorum: boolean;
  /** The names of the cluster's members. */
  names: string[];
}

/**
 * The member list that a peer URL returns. A member publishes its client URLs through raft once there is a quorum, so a freshly restored
 * cluster lists no client URLs.
 */
const membersSchema = z.array(z.object({ name: z.string().default(''), clientURLs: z.array(z.string()).optional() }));

/**
 * Reads the cluster id and members from a peer URL, where etcd responds even while it waits for a quorum (etcd
 * server/etcdserver/api/etcdhttp/peer.go).
 * @returns undefined if there is no response. That happens if etcd is still loading its data, or accepts only the certificates of members.
 */
export async function readPeerCluster(
  peerUrl: string,
  tls: EtcdTlsAccess | undefined,
): Promise<PeerCluster | undefined> {
  try {
    return await getFromEtcd({ endpoint: peerUrl, tls, path: '/members' }, async (answer) => {
      const clusterId = BigInt(`0x${String(answer.headers['x-etcd-cluster-id'])}`);
      const members = membersSchema.parse(JSON.parse(await bodyOf(answer)));
      const hadQuorum = members.some(({ clientURLs = [] }) => clientURLs.length > 0);
      return { clusterId, hadQuorum, names: members.map(({ name }) => name) };
    });
  } catch {
    return undefined;
  }
}
