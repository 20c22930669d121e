/**
 * Finds the metrics URL of a member on this host, if its client port does not serve metrics. That is the case with
 * `--listen-client-http-urls`, which k3s and RKE2 set. Only this host is searched, because metrics are usually served without TLS.
 */
import type { EtcdAddress } from './access.ts';
import { DEFAULT_CLIENT_PORT, findLocalMember, urlsIn } from './local-member.ts';

/** The port on which k3s and RKE2 always serve metrics, on loopback. Source: `listenMetricsURLs` in pkg/etcd/etcd.go of k3s. */
const USUAL_METRICS_PORT = '2381';
const URLS_MAX = 8;

/** Returns candidate metrics URLs, the most likely first. The caller must check which member's metrics they serve. */
export async function findLocalMetricsUrls(address: EtcdAddress, proc = '/proc'): Promise<string[]> {
  const local = await findLocalMember(address, proc);
  if (local === undefined) return [];
  const { port, loopbacks, processes } = local;
  const configured = processes
    .flatMap(({ setting }) => [
      ...urlsIn(setting('listen-metrics-urls')),
      ...urlsIn(setting('listen-client-http-urls')),
    ])
    .map((url) => url.replace('//0.0.0.0:', '//127.0.0.1:').replace('//[::]:', '//[::1]:'));
  const usual = port === DEFAULT_CLIENT_PORT ? loopbacks.map((own) => `http://${own}:${USUAL_METRICS_PORT}`) : [];
  return [...new Set([...configured, ...usual])].slice(0, URLS_MAX);
}
