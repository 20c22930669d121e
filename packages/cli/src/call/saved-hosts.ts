import { isLoopback } from '@etcd-ops/core/addresses';
import type { CommandLine } from '../command-line/command-line.ts';
import { addressOf } from '../options/etcd-spec.ts';
import { readRecordedEtcd } from '../store/recorded-etcd.ts';
import { fromStore } from '../store/stored-clusters.ts';
import { ownsEndpoints } from '../choose-cluster/known-cluster.ts';
import type { Host } from '../choose-cluster/list-known.ts';

type Line = Extract<CommandLine, { kind: 'run' }>;

/** Ignores the ssh hosts of the configuration file if the given endpoints may belong to another cluster than that file. */
export async function withoutForeignHosts(line: Line, host: Host): Promise<Line> {
  const { options, used, file } = line;
  // An origin such as `--ssh` or `ETCD_OPS_SSH` is a flag or a variable. Any other origin is the configuration file.
  const isFromFlagOrVariable = (key: string): boolean => /^(?:-|[A-Z_]+$)/.test(used.get(key)?.origin ?? '');
  if (isFromFlagOrVariable('ssh') || !isFromFlagOrVariable('endpoints')) return line;
  const recorded = await fromStore(options, host, (store) => readRecordedEtcd(store, String(options['clusterName'])));
  const endpoints = options['endpoints'] as string[];
  // On this machine, a loopback address may be a tunnel to any cluster.
  const members = recorded?.endpoints.filter((endpoint) => !isLoopback(addressOf(endpoint)));
  const saved = file.findLast(({ key }) => key === 'endpoints')?.texts.flatMap((text) => text.split(',')) ?? [];
  if (ownsEndpoints({ etcd: { endpoints: [...saved, ...(members ?? [])] } }, endpoints)) {
    return line;
  }
  const { origin } = used.get('ssh')!;
  host.tell({
    en: `Not used: ${origin}, because the given endpoints may belong to another cluster. --ssh names hosts.`,
    zh: `未使用 ${origin}：给出的 endpoint 可能属于另一个集群。可用 --ssh 指定主机。`,
  });
  const { ssh: _, ...others } = options;
  return { ...line, options: others, used: new Map([...used].filter(([key]) => key !== 'ssh')) };
}
