import { parseEndpoint, type EtcdTlsAccess } from './access.ts';
import { bodyOf, getFromEtcd } from './etcd-http.ts';
import { findLocalMetricsUrls } from './local-metrics-urls.ts';

/** Matches the metric with the backend quota. Every etcd version has it, whereas the Status response has the quota only since 3.6. */
const QUOTA = /^etcd_server_quota_backend_bytes (\S+)$/m;
const SERVER_ID = /^etcd_server_id\{server_id="([0-9a-f]+)"\} 1$/m;
/** Matches a connected peer. One that has never connected has no line. Source: server/etcdserver/api/rafthttp/peer_status.go. */
const ACTIVE_PEER = /^etcd_network_active_peers\{Local="[0-9a-f]+",Remote="([0-9a-f]+)"\} [1-9]/gm;

/** Reads the quota from the metrics of a member; undefined when they are not found. */
export async function readQuotaMetric(
  endpoint: string,
  { tls }: { tls?: EtcdTlsAccess | undefined },
  memberId?: bigint,
): Promise<number | undefined> {
  const quota = Number(QUOTA.exec(await readMetrics(endpoint, tls, memberId))?.[1]);
  return Number.isFinite(quota) ? quota : undefined;
}

/** Reads from a member's metrics which peers it is connected to. Returns undefined if the metrics are not found. */
export async function readPeerConnections(
  endpoint: string,
  { tls }: { tls?: EtcdTlsAccess | undefined },
  memberId?: bigint,
): Promise<{ memberId: bigint; connected: bigint[] } | undefined> {
  const metrics = await readMetrics(endpoint, tls, memberId);
  const id = SERVER_ID.exec(metrics)?.[1];
  if (id === undefined) return undefined;
  const connected = [...metrics.matchAll(ACTIVE_PEER)].map(([, remote]) => BigInt(`0x${remote}`));
  return { memberId: BigInt(`0x${id}`), connected };
}

/** Counts the calls of a method that a member is serving, for any client. Returns undefined if its metrics are not found. */
export async function countOpenCalls(
  method: 'Snapshot' | 'Defragment',
  endpoint: string,
  { tls, memberId }: { tls?: EtcdTlsAccess | undefined; memberId?: bigint },
): Promise<number | undefined> {
  const metrics = await readMetrics(endpoint, tls, memberId);
  if (!SERVER_ID.test(metrics)) return undefined;
  const counters = new RegExp(`^grpc_server_(started|handled)_total\\{.*grpc_method="${method}".*\\} (\\S+)$`, 'gm');
  // The open calls are those that were started, minus those that were handled.
  return [...metrics.matchAll(counters)].reduce(
    (open, [, counter, count]) => open + (counter === 'started' ? 1 : -1) * Number(count),
    0,
  );
}

/** Fetches a member's metrics from its endpoint, or else from a local port whose metrics have its ID. Returns '' on failure. */
async function readMetrics(endpoint: string, tls: EtcdTlsAccess | undefined, memberId?: bigint): Promise<string> {
  const get = (url: string): Promise<string> =>
    getFromEtcd({ endpoint: url, tls, path: '/metrics' }, bodyOf).catch(() => '');
  const direct = await get(endpoint);
  if (memberId === undefined || SERVER_ID.test(direct)) return direct;
  for (const url of await findLocalMetricsUrls(parseEndpoint(endpoint, tls))) {
    const metrics = await get(url);
    if (SERVER_ID.exec(metrics)?.[1] === memberId.toString(16)) return metrics;
  }
  return direct;
}
