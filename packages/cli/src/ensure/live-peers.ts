import { connect } from 'node:net';
import type { MemberSpec } from '@etcd-ops/core';

const CONNECT_TIMEOUT_MS = 2_000;

/** `silent`: neither accepted nor refused. The host is down, or a firewall hides an etcd that runs. */
export type PeerAnswer = 'listens' | 'refuses' | 'silent';

/** Returns the peer URLs that accept connections, without those of the member `own`. */
export async function livePeers(
  members: readonly MemberSpec[],
  own?: string,
  dial: typeof connect = connect,
): Promise<string[]> {
  const others = members.filter(({ name }) => name !== own);
  const answers = await askPeers(others, dial);
  return [...answers].flatMap(([url, answer]) => (answer === 'listens' ? [url] : []));
}

/** Returns how each peer URL answers a connection. */
export async function askPeers(
  members: readonly MemberSpec[],
  dial: typeof connect = connect,
): Promise<Map<string, PeerAnswer>> {
  const urls = members.flatMap(({ peerUrls }) => peerUrls);
  const ask = async (url: string): Promise<[string, PeerAnswer]> => [url, await askPeer(url, dial)];
  return new Map(await Promise.all(urls.map(ask)));
}

async function askPeer(url: string, dial: typeof connect): Promise<PeerAnswer> {
  const { hostname, port, protocol } = new URL(url);
  if (!protocol.startsWith('http')) return 'refuses';
  const host = hostname.replace(/^\[(.*)\]$/, '$1');
  return await new Promise((resolve) => {
    const socket = dial({ host, port: Number(port === '' ? (protocol === 'https:' ? 443 : 80) : port) });
    const end = (answer: PeerAnswer): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.setTimeout(CONNECT_TIMEOUT_MS, () => end('silent'));
    socket.once('connect', () => end('listens'));
    // Firewalls that reject a connection report an unreachable host.
    socket.once('error', (error: NodeJS.ErrnoException) => end(error.code === 'ECONNREFUSED' ? 'refuses' : 'silent'));
  });
}
