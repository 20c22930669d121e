import { readFile } from 'node:fs/promises';
import type { ClusterSpec } from '@etcd-ops/bus';
import { readRecordedCluster, type ObjectStore } from '@etcd-ops/core';
import { addressOf, isLoopback } from '@etcd-ops/core/addresses';
import { readStoredSpec } from '@etcd-ops/daemon/stored-specs';
import type { Options } from './locations.ts';
import { withoutMissingFiles } from './daemon-specs.ts';

export interface RecordedEtcd {
  spec: ClusterSpec;
  /** The cluster id in hexadecimal. */
  clusterId: string | undefined;
  /** The client URLs of the members, and the endpoints of the daemon. */
  endpoints: string[];
  /** Whether all endpoints are loopback addresses of another host. */
  isOnlyLocal: boolean;
}

/** Reads the spec, id and endpoints of a cluster from its repository. Returns undefined if no spec is recorded. */
export async function readRecordedEtcd(store: ObjectStore, name: string): Promise<RecordedEtcd | undefined> {
  const spec = (await readStoredSpec(store, name))?.spec;
  if (spec === undefined) return undefined;
  const recorded = await readRecordedCluster(store, name);
  const scheme = spec.tls === undefined ? 'http' : 'https';
  const daemonEndpoints = spec.endpoints.map((one) => (one.includes('://') ? one : `${scheme}://${one}`));
  const memberEndpoints = (recorded?.members ?? [])
    .filter(({ isLearner }) => !isLearner)
    .flatMap(({ clientUrls, peerUrls }) =>
      clientUrls.length > 0 ? clientUrls : peerUrls.flatMap((peerUrl) => guessClientUrl(peerUrl, daemonEndpoints[0]!)),
    );
  // Skip etcd's default client URL, localhost:2379, because many members advertise it without listening there.
  const usable = memberEndpoints.filter((one) => !/\/\/(?:localhost:2379|0\.0\.0\.0)/.test(one));
  // Different spellings of one address are listed once.
  const endpoints = [...new Map([...usable, ...daemonEndpoints].map((one) => [addressOf(one), one])).values()];
  const isOnlyLocal = endpoints.map(addressOf).every(isLoopback) && (recorded?.localEndpoints.length ?? 0) === 0;
  return { spec, clusterId: recorded?.clusterId.toString(16), endpoints, isOnlyLocal };
}

/**
 * Guesses a member's client URL from its peer URL, because versions up to 0.4 recorded only peer URLs. The guess combines the peer URL's
 * host with the port of `endpoint`, because all members usually serve clients on the same port.
 */
function guessClientUrl(peerUrl: string, endpoint: string): string[] {
  const [peer, client] = [URL.parse(peerUrl), URL.parse(endpoint)];
  return peer === null || client === null || isLoopback(addressOf(peerUrl))
    ? []
    : [`${client.protocol}//${peer.hostname}:${client.port}`];
}

export function sharesAddress(left: readonly string[], right: readonly string[]): boolean {
  return left.some((one) => right.map(addressOf).includes(addressOf(one)));
}

/**
 * Returns the endpoints and TLS options for connecting to the etcd cluster that is recorded in a repository, or undefined if connecting is
 * unsafe. Anyone who can write to the store can forge the recorded settings. They are therefore never used to supply a password or to
 * weaken TLS. The user's password is sent only to a server whose certificate the user's own CA verifies.
 */
export function reachOfRecord({ spec, endpoints }: RecordedEtcd, given: Options): Options | undefined {
  const hasOwnCredentials = ['cacert', 'cert', 'etcdUsername', 'writeUsername'].some((key) => given[key] !== undefined);
  const hasPassword = (given['etcdUsername'] ?? given['writeUsername']) !== undefined;
  if (hasPassword && (given['cacert'] === undefined || given['insecureSkipTlsVerify'] === true)) return undefined;
  // Plain HTTP is allowed only if neither the user nor the record has any credentials or TLS settings.
  const allowedEndpoints = endpoints.filter(
    (one) => one.startsWith('https://') || !(hasOwnCredentials || spec.tls !== undefined),
  );
  // A recorded loopback address refers to the daemon's host, which may not be this machine.
  const remoteEndpoints = allowedEndpoints.filter((one) => !isLoopback(addressOf(one)));
  if (allowedEndpoints.length === 0) return undefined;
  const {
    caFile: cacert,
    certFile: cert,
    keyFile: key,
  } = (hasOwnCredentials ? undefined : withoutMissingFiles(spec).tls) ?? {};
  return {
    ...(cacert && { cacert }),
    ...(cert && { cert, key }),
    endpoints: remoteEndpoints.length > 0 ? remoteEndpoints : allowedEndpoints,
  };
}

/** Returns whether a local process listens on etcd's default port (094B in hex). proc_net(5) describes the format of `procNet`. */
export async function isDefaultPortServed(procNet: string): Promise<boolean> {
  if (process.platform !== 'linux') {
    const { findListeningAddresses } = await import('@etcd-ops/health/members');
    return (await findListeningAddresses(['http://127.0.0.1:2379'])).length > 0;
  }
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) => readFile(`${procNet}/${name}`, 'latin1').catch(() => '')),
  );
  // The pattern matches a socket on any address or 127.0.0.1 (0100007F), without a peer, in the state LISTEN (0A).
  return tables.some((table) => / (?:0+|0100007F):094B 0+:0000 0A /.test(table));
}
