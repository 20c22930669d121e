import { addressOf, isLoopback } from '@etcd-ops/core/addresses';
import { ownsEndpoints } from '../choose-cluster/known-cluster.ts';
import type { Host } from '../choose-cluster/list-known.ts';
import type { Call } from '../options/call.ts';
import { readRecordedEtcd } from '../store/recorded-etcd.ts';
import { fromStore } from '../store/stored-clusters.ts';

/**
 * Returns whether the ssh hosts in the configuration file must be ignored, because the etcd endpoints that the user gave may belong to
 * another cluster. Prints a note if the hosts are ignored.
 */
export async function hasForeignHosts({ options, settings, saved }: Call, host: Host): Promise<boolean> {
  const ssh = settings.get('ssh');
  const endpointsSource = settings.get('endpoints')?.source ?? 'file';
  if (ssh?.source !== 'file' || endpointsSource === 'file') return false;
  const recorded = await fromStore(options, host, (store) => readRecordedEtcd(store, String(options.clusterName)));
  // Loopback addresses are not compared, because on this machine they may be a tunnel to any cluster.
  const members = recorded?.endpoints.filter((endpoint) => !isLoopback(addressOf(endpoint))) ?? [];
  const savedTexts = saved?.values.findLast(({ key }) => key === 'endpoints')?.texts ?? [];
  const known = [...savedTexts.flatMap((text) => text.split(',')), ...members];
  if (ownsEndpoints({ etcd: { endpoints: known } }, options.endpoints!)) return false;
  host.tell({
    en: `Not used: ${ssh.origin}, because the given endpoints may belong to another cluster than those saved SSH hosts. Use --ssh to name the hosts.`,
    zh: `未使用 ${ssh.origin}：给出的 endpoint 可能属于另一个集群。可用 --ssh 指定主机。`,
  });
  return true;
}
