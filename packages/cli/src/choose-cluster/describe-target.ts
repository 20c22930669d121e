import { resolve } from 'node:path';
import type { LocalizedText } from '@etcd-ops/texts';
import { ENDPOINTS_DEFAULT } from '../options/etcd-spec.ts';
import { withoutUserinfo } from '../options/hide-secrets.ts';
import type { Uses } from '../options/command-uses.ts';
import type { Options } from '../store/locations.ts';
import type { KnownCluster } from './known-cluster.ts';
import { describeStore } from '../store/locations.ts';
import type { ClusterSearch, Found } from './find-cluster.ts';

/**
 * Returns a line that shows what a command is about to change, such as `Target: etcd at 10.0.0.1:2379`. `uses.writes` is the kind of
 * resource that the command writes to. Returns undefined if the command changes nothing, or if the options name no target.
 */
export function describeTarget(options: Options, uses: Uses): LocalizedText | undefined {
  const target = describeWritten(options, uses);
  return target && { en: `Target: ${target.en}`, zh: `目标：${target.zh}` };
}

function describeWritten(options: Options, uses: Uses): LocalizedText | undefined {
  switch (uses.writes) {
    case undefined:
      return undefined;
    case 'repository':
      return describeRepository(options);
    case 'etcd':
      return describeEtcd(options, uses);
    case 'fleet':
      return describeFleet(options);
    default:
      return describeDestination(options, uses.writes);
  }
}

interface Origins {
  /** A line that lists the etcdctl environment variables that were used. */
  variables: LocalizedText | undefined;
  found: Found;
  target: LocalizedText | undefined;
}

/**
 * Returns up to three lines to print before a command starts. They say what the command changes, which cluster was found, and which
 * environment variables select etcd. Without --verbose, at most one line is returned: the first in that order that applies.
 */
export function preamble(
  { variables, found, target }: Origins,
  { options, uses }: Omit<ClusterSearch, 'isSet'>,
): LocalizedText[] {
  const name = found.cluster?.name ?? found.name;
  const onlyClusterLine =
    name === undefined
      ? undefined
      : { en: `Cluster ${name}, the only cluster found`, zh: `集群 ${name}（找到的唯一集群）` };
  if (options['verbose'] === true) {
    const lines = [variables, found.cluster === undefined ? onlyClusterLine : describeFound(found.cluster), target];
    return lines.filter((line) => line !== undefined);
  }
  if (name === undefined) return [target ?? variables ?? []].flat(); // One line, or none.
  if (target === undefined) return [{ en: `Cluster ${name}`, zh: `集群 ${name}` }];
  if (uses.writes === 'repository' || uses.writes === 'fleet') return [target];
  if (uses.writes === 'etcd') return [{ en: `${target.en} (cluster ${name})`, zh: `${target.zh}（集群 ${name}）` }];
  return [{ en: `${target.en}, from cluster ${name}`, zh: `${target.zh}，来自集群 ${name}` }];
}

function describeFound({ name, source, store, etcd: { endpoints } }: KnownCluster): LocalizedText {
  const [at, backups] = [[endpoints].flat().join(', '), describeStore(store)];
  return {
    en: `Cluster ${name}, known from ${source.en}: etcd at ${at}, backups in ${backups}`,
    zh: `集群 ${name}（来自 ${source.zh}）：etcd 位于 ${at}，备份位于 ${backups}`,
  };
}

function describeRepository(options: Options): LocalizedText {
  const { clusterName, destination } = options;
  const [name, store] = [String(clusterName), describeStore(options)];
  if (typeof destination !== 'string') {
    return { en: `the backups of ${name} in ${store}`, zh: `${store} 中 ${name} 的备份` };
  }
  return {
    en: `the backups of ${name} in its destination ${destination}`,
    zh: `${name} 在复制目标 ${destination} 中的备份`,
  };
}

function describeEtcd(options: Options, uses: Uses): LocalizedText {
  const { endpoints, clusterName, nats, stateDir } = options;
  // The command chooses a host later, and prints it then.
  if (options['sshUse'] === 'always' || (options['sshUse'] !== undefined && endpoints === undefined)) {
    const hosts = (options['ssh'] as string[]).join(', ');
    return { en: `the etcd cluster on ${hosts}`, zh: `${hosts} 上的 etcd 集群` };
  }
  // The command does not connect to the given endpoints, so the cluster is described by its fleet or by its backups.
  if (endpoints === undefined || uses.fleet === 'runs-command') {
    const name = typeof clusterName === 'string' ? ` ${clusterName}` : '';
    if (nats !== undefined || (uses.fleet === 'all-clusters' && stateDir !== undefined)) {
      const { en, zh } = describeFleet(options);
      return { en: `the cluster${name} of ${en}`, zh: `${zh}中的集群${name}` };
    }
    // The command uses the etcd endpoints that the backup repository has on record.
    if (uses.fleet === 'one-cluster') {
      const store = describeStore(options);
      return { en: `the cluster${name}, whose backups are in ${store}`, zh: `集群${name}（备份位于 ${store}）` };
    }
  }
  const at = ((endpoints as string[] | undefined) ?? ENDPOINTS_DEFAULT).join(', ');
  return { en: `etcd at ${at}`, zh: `位于 ${at} 的 etcd` };
}

function describeFleet({ nats, stateDir }: Options): LocalizedText {
  if (nats !== undefined) {
    const at = withoutUserinfo((nats as string[]).join(', '));
    return { en: `the fleet at ${at}`, zh: `${at} 的多集群配置` };
  }
  if (typeof stateDir !== 'string') {
    return { en: 'the configured fleet or daemon', zh: '这些设置所指的多集群配置或守护进程' };
  }
  return { en: `the daemon of ${resolve(stateDir)}`, zh: `${resolve(stateDir)} 的守护进程` };
}

/** Describes a target that a flag names, such as --data-dir or --to-bucket. It uses the first option in `writes.options` that is set. */
function describeDestination(
  options: Options,
  writes: Exclude<Uses['writes'], string | undefined>,
): LocalizedText | undefined {
  const key = writes.options.find((one) => options[one] !== undefined);
  const value = key === undefined ? writes.otherwise : options[key];
  if (value === undefined) return undefined;
  if (key === 'toEndpoints') return describeEtcd({ endpoints: value }, {});
  // Every target other than --to-bucket is a local path, and `-` is standard output.
  const storageProvider = key === 'toBucket' ? (options['toStorageProvider'] ?? options['storageProvider']) : 'Local';
  const text =
    value === '-' ? '-' : describeStore({ storageProvider, bucket: value, storeFolder: options['toStoreFolder'] });
  return { en: text, zh: text };
}
