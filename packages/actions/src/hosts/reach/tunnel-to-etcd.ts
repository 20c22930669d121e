import type { LocalizedText } from '@etcd-ops/texts';
import { runScript, type HostShell } from '../host-shell.ts';
import { inspectHost, type HostFacts } from '../inspect/inspect-host.ts';
import { failedOn } from '../member-host.ts';
import { probePort } from './dial-from-host.ts';
import { routePorts } from './route-ports.ts';

export interface EtcdTunnel extends AsyncDisposable {
  /** The client URL of etcd on the host. Until the tunnel is disposed of, this process reaches that URL through the host. */
  endpoint: string;
}

/**
 * Tunnels this process's connections to the etcd of one host. The host itself makes the TLS connection, so its private key is never read
 * from here. Nothing is changed on the host, and etcd-ops need not be installed there.
 * @param peerUrls Selects one etcd if the host runs several.
 * @throws EtcdOpsError HOST_FAILED, HOST_UNREACHABLE, CANCELLED.
 */
export async function tunnelToEtcd(
  shell: HostShell,
  { peerUrls, signal }: { peerUrls: readonly string[]; signal: AbortSignal },
): Promise<EtcdTunnel> {
  const facts = await inspectHost(shell, { peerUrls, signal });
  const obstacle = await findObstacle(shell, facts, signal);
  if (obstacle !== undefined) throw failedOn(shell, obstacle);
  const { endpoints, tls = {} } = facts.client!;
  const endpoint = endpoints[0]!;
  const routes = await routePorts(new Map([[endpoint, { shell, url: endpoint, tlsOnHost: tls }]]));
  return { endpoint, [Symbol.asyncDispose]: async () => await routes[Symbol.asyncDispose]() };
}

/** Finds the common faults in advance, because the etcd client would report each of them only as a closed connection. */
async function findObstacle(
  shell: HostShell,
  { way, client, etcd }: HostFacts,
  signal: AbortSignal,
): Promise<LocalizedText | undefined> {
  const url = client?.endpoints[0];
  if (way === 'none') return { en: 'no etcd was found', zh: '未找到 etcd' };
  if (url === undefined || URL.parse(url) === null) {
    return { en: "etcd's client URL cannot be determined from its settings", zh: '无法从 etcd 的设置得知其客户端 URL' };
  }
  if ((await probePort({ shell, url })) !== 'listens') {
    return { en: `etcd does not accept connections at ${url}`, zh: `etcd 不接受 ${url} 上的连接` };
  }
  if (!url.startsWith('https:')) return undefined;
  if (etcd?.flags.has('trusted-ca-file') === true && client?.tls?.certFile === undefined) {
    return { en: 'no valid client certificate for etcd was found', zh: '未找到 etcd 的有效客户端证书' };
  }
  if ((await runScript(shell, 'command -v openssl || :', { signal })) !== '') return undefined;
  return {
    en: 'openssl is not installed, and is needed for the TLS connection to etcd',
    zh: '未安装 openssl，而与 etcd 建立 TLS 连接需要它',
  };
}
