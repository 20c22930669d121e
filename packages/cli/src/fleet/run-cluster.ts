import { basename, dirname, resolve } from 'node:path';
import type { Bus, ClusterSpec } from '@etcd-ops/bus';
import { readRecipients } from '@etcd-ops/core';
import { type LocalizedText, ownText, UsageError } from '@etcd-ops/texts';
import { clusterFromOptions } from '../daemon/cluster-from-options.ts';
import { withEtcdctlVariables } from '../daemon/etcdctl-variables.ts';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { renderClusters, renderSpec } from './render-clusters.ts';
import { say } from '../output/say.ts';
import { withEnglishWarnings } from '../output/own-warnings.ts';
import type { PresetName } from '@etcd-ops/texts/parse';
import {
  addClusters,
  checkSpec,
  connectFleet,
  editCluster,
  hasLabels,
  labelsOf,
  parseClusters,
  readFleetText,
  readSpecs,
  removeCluster,
  readFleetSpec,
  type ClusterChange,
} from '@etcd-ops/daemon';
import type { ClusterCommandOptions } from './cluster-flags.ts';

export type ClusterAction = 'add' | 'edit' | 'remove' | 'list' | 'show';

/**
 * Changes or lists the backed-up clusters.
 * @throws UsageError listing every mistake; EtcdOpsError CONFIG_INVALID, CLUSTER_SPEC_CHANGED, ETCD_*, BUS_*.
 */
export async function runCluster(options: ClusterCommandOptions, action: ClusterAction): Promise<void> {
  // Report mistakes in the arguments before any request to NATS.
  const wanted = action === 'add' ? await readWantedSpecs(options) : [];
  const name = action === 'add' || action === 'list' ? '' : requireClusterName(options, action);
  const labels = labelsOf(options.label);
  await using bus = await connectFleet(options);
  switch (action) {
    case 'add':
      return reportChanges(await addClusters(bus, wanted, options), options);
    case 'edit':
      return reportChanges([await edit(bus, name, options)], options);
    case 'remove':
      return reportChanges([await remove(bus, name, options)], options);
    case 'list': {
      const stored = (await readSpecs(bus)).filter(({ spec }) => hasLabels(spec, labels));
      if (options.output === 'json') return emitJson({ clusters: stored });
      return emitText(renderClusters(stored));
    }
    case 'show': {
      const stored = await readFleetSpec(bus, name);
      if (options.output === 'json') return emitJson(stored);
      return emitText(renderSpec(stored));
    }
  }
}

async function readWantedSpecs(options: ClusterCommandOptions): Promise<ClusterSpec[]> {
  const labels = labelsOf(options.label);
  const specs =
    options.file === undefined ? [await resolveClusterSpec(options)] : await readClusters(options.file, options.preset);
  // The recipients are read only to report an invalid key now.
  for (const { encryption } of specs) if (encryption !== undefined) await readRecipients(encryption);
  return specs.map((spec) =>
    checkSpec({
      ...spec,
      ...(Object.keys(labels).length === 0 ? {} : { labels: { ...spec.labels, ...labels } }),
      managedBy: 'operator',
    }),
  );
}

async function resolveClusterSpec(options: ClusterCommandOptions): Promise<ClusterSpec> {
  const named = { ...options, clusterName: requireClusterName(options, 'add') };
  const withConnection = await withEtcdctlVariables(named, { withUser: false });
  return clusterFromOptions({ ...withConnection, ...userWithoutPassword(options) });
}

/** Removes the password from `name:password`, so that it cannot appear in a message. */
function userWithoutPassword({ etcdUsername, etcdPasswordFile }: ClusterCommandOptions): { etcdUsername?: string } {
  if (etcdUsername === undefined || etcdPasswordFile !== undefined) return {};
  return { etcdUsername: etcdUsername.split(':', 1)[0]! };
}

async function readClusters(path: string, preset?: PresetName): Promise<ClusterSpec[]> {
  const text = await readFleetText(path, {
    en: 'Use --file with a file that describes one cluster, or several clusters in the format that `up` uses. To read standard input, use `--file -`.',
    zh: '请用 --file 指定单个集群的文件，或 `up` 所用的多集群文件；- 表示标准输入。',
  });
  if (path === '-') return parseClusters(text, { name: 'standard input', directory: '.', preset });
  return parseClusters(text, { name: basename(path), directory: dirname(resolve(path)), preset });
}

function requireClusterName({ clusterName }: ClusterCommandOptions, action: ClusterAction): string {
  if (clusterName !== undefined) return clusterName;
  throw new UsageError([
    {
      message: { en: `etcd-ops cluster ${action} needs a cluster name`, zh: `etcd-ops cluster ${action} 需要集群名称` },
      remedy: { en: 'Specify the cluster with --cluster-name.', zh: '请用 --cluster-name 指定。' },
    },
  ]);
}

async function edit(bus: Bus, name: string, options: ClusterCommandOptions): Promise<ClusterChange> {
  const { file, set = [], unset = [] } = options;
  if (file === undefined && set.length + unset.length === 0) {
    throw new UsageError([
      {
        message: { en: 'No change was specified', zh: '没有指定任何修改' },
        remedy: { en: 'Use --set, --unset or --file.', zh: '请给出 --set、--unset 或 --file。' },
      },
    ]);
  }
  const replacement = file === undefined ? undefined : clusterNamed(await readClusters(file), name);
  return await editCluster(bus, name, { ...options, replacement });
}

function clusterNamed(specs: readonly ClusterSpec[], name: string): ClusterSpec {
  const found = specs.find((spec) => spec.name === name);
  if (found !== undefined) return found;
  throw new UsageError([
    {
      message: { en: `The file does not contain the cluster ${name}`, zh: `文件中没有集群 ${name}` },
      remedy: {
        en: 'A cluster cannot be renamed, because its name is also the name of its repository.',
        zh: '集群不能改名：集群名称同时也是其备份仓库的名称。',
      },
    },
  ]);
}

async function remove(bus: Bus, name: string, options: ClusterCommandOptions): Promise<ClusterChange> {
  const ask = async (backups: string): Promise<void> => {
    await confirm({
      what: {
        en: `The cluster ${name} will no longer be backed up. Its existing backups are kept in ${backups}.`,
        zh: `将不再备份集群 ${name}。其备份仍保留在 ${backups}。`,
      },
      yes: options.yes,
    });
  };
  return await removeCluster(bus, name, { ...options, confirm: ask });
}

const ACTIONS: Record<ClusterChange['action'], { done: LocalizedText; planned: LocalizedText }> = {
  added: { done: { en: 'added', zh: '已添加' }, planned: { en: 'would be added', zh: '将添加' } },
  edited: { done: { en: 'edited', zh: '已修改' }, planned: { en: 'would be edited', zh: '将修改' } },
  removed: { done: { en: 'removed', zh: '已移除' }, planned: { en: 'would be removed', zh: '将移除' } },
  unchanged: { done: { en: 'unchanged', zh: '未改变' }, planned: { en: 'unchanged', zh: '未改变' } },
};

function reportChanges(changes: readonly ClusterChange[], { output, dryRun }: ClusterCommandOptions): void {
  for (const { cluster, warnings } of changes) {
    for (const { en, zh } of warnings) say({ en: `${cluster}: ${en}`, zh: `${cluster}：${zh}` });
  }
  if (output === 'json') return emitJson({ dryRun, changes: changes.map(withEnglishWarnings) });
  const lines = changes.map(({ cluster, action, revision, backups }) => {
    const { en, zh } = ACTIONS[action][dryRun ? 'planned' : 'done'];
    const at = revision === undefined ? '' : ` (revision ${revision})`;
    return ownText({
      en: `${cluster}: ${en}${at}; backups in ${backups}`,
      zh: `${cluster}：${zh}${at}；备份位于 ${backups}`,
    });
  });
  emitText(lines.join('\n'));
}
