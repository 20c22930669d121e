import { connect } from 'node:net';
import { bodyOf, getFromEtcd, routeOf, type EtcdTlsAccess } from '@etcd-ops/etcd-client';
import { z } from 'zod';
import { responseTimeout, ResponseTimer } from '@etcd-ops/core';
import { withoutIpv4Brackets } from '@etcd-ops/core/addresses';

const CONNECT_TIMEOUT_MS = 2_000;

/** `silent`: neither accepted nor refused. The host is down, or a firewall hides an etcd that runs. */
export type PeerAnswer = 'listens' | 'refuses' | 'silent';

export interface AskAddressOptions {
  /** A connection that is closed within this time counts as refused: a TCP balancer without a running member accepts it first. */
  stayOpenMs?: number;
  dial?: typeof connect;
}

/** Returns how each URL answers a connection. */
export async function askAddresses(
  urls: readonly string[],
  options: AskAddressOptions = {},
): Promise<Map<string, PeerAnswer>> {
  const ask = async (url: string): Promise<[string, PeerAnswer]> => [url, await askAddress(url, options)];
  return new Map(await Promise.all([...new Set(urls)].map(ask)));
}

/** Returns the URLs that accept connections. */
export async function findListeningAddresses(urls: readonly string[], options?: AskAddressOptions): Promise<string[]> {
  return [...(await askAddresses(urls, options))].flatMap(([url, answer]) => (answer === 'listens' ? [url] : []));
}

async function askAddress(url: string, { stayOpenMs = 0, dial = connect }: AskAddressOptions): Promise<PeerAnswer> {
  const route = routeOf(url);
  if (route !== undefined) return await route.probe();
  const { hostname, port, protocol } = new URL(withoutIpv4Brackets(url.includes('://') ? url : `http://${url}`));
  if (!protocol.startsWith('http')) return 'refuses';
  const host = hostname.replace(/^\[(.*)\]$/, '$1');
  return await new Promise((resolve) => {
    const socket = dial({ host, port: Number(port === '' ? (protocol === 'https:' ? 443 : 80) : port) });
    let settleTimer: NodeJS.Timeout | undefined;
    const end = (answer: PeerAnswer): void => {
      clearTimeout(settleTimer);
      silence.clear();
      socket.destroy();
      resolve(answer);
    };
    const silence = new ResponseTimer(() => end('silent'), CONNECT_TIMEOUT_MS);
    socket.once('connect', () => {
      silence.clear();
      if (stayOpenMs === 0) return end('listens');
      settleTimer = setTimeout(() => end('listens'), stayOpenMs);
      socket.once('end', () => end('refuses')).resume();
    });
    // Firewalls that reject a connection report an unreachable host.
    socket.once('error', ({ code }: NodeJS.ErrnoException) =>
      end(code === 'ECONNREFUSED' || settleTimer !== undefined ? 'refuses' : 'silent'),
    );
  });
}

/** True when a peer URL neither answers a request nor refuses it in time. A refused certificate shows that etcd runs. */
export async function probeHang(peerUrl: string, tls: EtcdTlsAccess | undefined, timeoutMs: number): Promise<boolean> {
  const signal = responseTimeout(timeoutMs);
  const request = { endpoint: peerUrl, tls, path: '/version', timeoutMs: 2 * timeoutMs, signal };
  return await getFromEtcd(request, bodyOf).then(
    () => false,
    () => signal.aborted,
  );
}

export interface PeerCluster {
  clusterId: bigint;
  /** The cluster had a quorum once, so it may have taken writes. */
  hadQuorum: boolean;
  /** These are the names of the cluster's members. */
  names: string[];
}

/** A member publishes its client URLs through raft as soon as there is a quorum; restored data has none. */
const membersSchema = z.array(z.object({ name: z.string().default(''), clientURLs: z.array(z.string()).optional() }));

/**
 * Asks an etcd for its cluster on a peer URL, where it answers even while it waits for a quorum (etcd
 * server/etcdserver/api/etcdhttp/peer.go).
 * @returns undefined without an answer: it still reads its data, or accepts only the certificates of members.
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
