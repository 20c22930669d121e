import type { EtcdTlsAccess } from './access.ts';
import { bodyOf, getFromEtcd } from './etcd-http.ts';

/** Every version has the quota among its metrics; only 3.6 and newer include it in the response of Status. */
const QUOTA = /^etcd_server_quota_backend_bytes (\S+)$/m;

/** Reads the quota from the metrics of a member; undefined when they are not served there. */
export async function quotaOf(
  endpoint: string,
  { tls }: { tls?: EtcdTlsAccess | undefined },
): Promise<number | undefined> {
  try {
    const metrics = await getFromEtcd({ endpoint, tls, path: '/metrics' }, bodyOf);
    const quota = Number(QUOTA.exec(metrics)?.[1]);
    return Number.isFinite(quota) ? quota : undefined;
  } catch {
    return undefined;
  }
}

const SERVER_ID = /^etcd_server_id\{server_id="([0-9a-f]+)"\} 1$/m;
/** A member that has never been connected has no line. Source: server/etcdserver/api/rafthttp/peer_status.go. */
const ACTIVE_PEER = /^etcd_network_active_peers\{Local="[0-9a-f]+",Remote="([0-9a-f]+)"\} [1-9]/gm;

/** Reads from the metrics of a member to which others it is connected; undefined when they are not served there. */
export async function connectionsOf(
  endpoint: string,
  { tls }: { tls?: EtcdTlsAccess | undefined },
): Promise<{ memberId: bigint; connected: bigint[] } | undefined> {
  const metrics = await getFromEtcd({ endpoint, tls, path: '/metrics' }, bodyOf).catch(() => '');
  const id = SERVER_ID.exec(metrics)?.[1];
  if (id === undefined) return undefined;
  const connected = [...metrics.matchAll(ACTIVE_PEER)].map(([, remote]) => BigInt(`0x${remote}`));
  return { memberId: BigInt(`0x${id}`), connected };
}
