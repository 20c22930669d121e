import { basename, dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { clusterKey, clusterSpecs, ensureEventStream, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { describeStoreSpec, EtcdOpsError, readRecipients } from '@etcd-ops/core';
import {
  checkSpec,
  connectFleet,
  editSpec,
  etcdWarnings,
  hasLabels,
  labelsOf,
  type NatsOptions,
  parseClusters,
  readSpecs,
  replicasOf,
  sharedEndpoints,
  specOf,
  type StoredSpec,
} from '@etcd-ops/daemon';
import { readSettingsText } from '@etcd-ops/service-kit/settings-files';
import { type LocalizedText, ownText, UsageError } from '@etcd-ops/texts';
import { clusterFromOptions, type ClusterOptions } from '../daemon/cluster-from-options.ts';
import { withEtcdctlVariables } from '../daemon/etcdctl-variables.ts';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { renderClusters, renderSpec } from './render-clusters.ts';
import { say } from '../output/say.ts';
import { withEnglishWarnings } from '../output/own-warnings.ts';
import type { PresetName } from '@etcd-ops/texts/parse';

export type ClusterAction = 'add' | 'edit' | 'remove' | 'list' | 'show';

export interface ClusterCommandOptions extends Omit<ClusterOptions, 'clusterName'>, NatsOptions {
  clusterName?: string;
  file?: string;
  set?: string[];
  unset?: string[];
  revision?: number;
  label?: string[];
  check: boolean;
  dryRun: boolean;
  yes: boolean;
  stateDir?: string;
  output: 'table' | 'json';
}

/** A change, or with --dry-run a planned one. */
interface Changed {
  cluster: string;
  action: 'added' | 'edited' | 'removed' | 'unchanged';
  /** Revision of the spec; absent when nothing was written. */
  revision?: number;
  /** Location of the backups. */
  backups: string;
  warnings: LocalizedText[];
}

const FILE_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Changes or lists the backed-up clusters.
 * @throws UsageError listing every mistake; EtcdOpsError CONFIG_INVALID, CLUSTER_SPEC_CHANGED, ETCD_*, BUS_*.
 */
export async function runCluster(options: ClusterCommandOptions, action: ClusterAction): Promise<void> {
  // Report mistakes in the arguments before any request to NATS.
  const wanted = action === 'add' ? await wantedOf(options) : [];
  const name = action === 'add' || action === 'list' ? '' : nameOf(options, action);
  const labels = labelsOf(options.label);
  await using bus = await connectFleet(options);
  switch (action) {
    case 'add':
      return tell(await addAll(bus, wanted, options), options);
    case 'edit':
      return tell([await edit(bus, name, options)], options);
    case 'remove':
      return tell([await remove(bus, name, options)], options);
    case 'list': {
      const stored = (await readSpecs(bus)).filter(({ spec }) => hasLabels(spec, labels));
      if (options.output === 'json') return emitJson({ clusters: stored });
      return emitText(renderClusters(stored));
    }
    case 'show': {
      const stored = await specOf(bus, name);
      if (options.output === 'json') return emitJson(stored);
      return emitText(renderSpec(stored));
    }
  }
}

async function wantedOf(options: ClusterCommandOptions): Promise<ClusterSpec[]> {
  const labels = labelsOf(options.label);
  const specs =
    options.file === undefined ? [await clusterOf(options)] : await readClusters(options.file, options.preset);
  for (const { encryption } of specs) if (encryption !== undefined) await readRecipients(encryption);
  return specs.map((spec) =>
    checkSpec({
      ...spec,
      ...(Object.keys(labels).length === 0 ? {} : { labels: { ...spec.labels, ...labels } }),
      managedBy: 'operator',
    }),
  );
}

async function clusterOf(options: ClusterCommandOptions): Promise<ClusterSpec> {
  const named = { ...options, clusterName: nameOf(options, 'add') };
  const reached = await withEtcdctlVariables(named, { withUser: false });
  return clusterFromOptions({ ...reached, ...safeUser(options) });
}

/** Removes the password from `name:password`, so that it cannot appear in a message. */
function safeUser({ etcdUsername, etcdPasswordFile }: ClusterCommandOptions): { etcdUsername?: string } {
  if (etcdUsername === undefined || etcdPasswordFile !== undefined) return {};
  return { etcdUsername: etcdUsername.split(':', 1)[0]! };
}

async function readClusters(path: string, preset?: PresetName): Promise<ClusterSpec[]> {
  const text = await readSettingsText(path, {
    code: 'CONFIG_INVALID',
    bytesMax: FILE_BYTES_MAX,
    openInput: () => process.stdin,
    remedy: {
      en: 'Name a file of one cluster, or of many as `up` has them, with --file; - is standard input.',
      zh: '请用 --file 指定单个集群的文件，或 `up` 所用的多集群文件；- 表示标准输入。',
    },
  });
  if (path === '-') return parseClusters(text, { name: 'standard input', directory: '.', preset });
  return parseClusters(text, { name: basename(path), directory: dirname(resolve(path)), preset });
}

function nameOf({ clusterName }: ClusterCommandOptions, action: ClusterAction): string {
  if (clusterName !== undefined) return clusterName;
  throw new UsageError([
    {
      message: { en: `etcd-ops cluster ${action} needs a cluster`, zh: `etcd-ops cluster ${action} 需要集群名称` },
      remedy: { en: 'Name it with --cluster-name.', zh: '请用 --cluster-name 指定。' },
    },
  ]);
}

/** NATS cannot write several keys atomically. So all specs are validated, and their names checked for conflicts, before the first write. */
async function addAll(bus: Bus, wanted: readonly ClusterSpec[], options: ClusterCommandOptions): Promise<Changed[]> {
  const known = await readSpecs(bus);
  const taken = wanted.filter(({ name }) => known.some((one) => one.name === name));
  if (taken.length > 0) throw isThere(taken.map(({ name }) => name));
  const others = [...known.flatMap(({ spec }) => spec ?? []), ...wanted];
  const warned = await Promise.all(
    wanted.map(async (spec) => [...sharedEndpoints(spec, others), ...(await etcdWarnings(spec, options))]),
  );
  const replicas = await replicasOf(bus);
  const changes: Changed[] = [];
  for (const [index, spec] of wanted.entries()) {
    const change = { cluster: spec.name, action: 'added' as const, backups: placeOf(spec), warnings: warned[index]! };
    if (options.dryRun) changes.push(change);
    else changes.push({ ...change, revision: await create(bus, spec, replicas) });
  }
  return changes;
}

/** @throws EtcdOpsError CONFIG_INVALID when the name is taken. */
export async function create(bus: Bus, spec: ClusterSpec, replicas: number): Promise<number> {
  // Create the stream first, so that it exists when a watcher finds the cluster.
  await ensureEventStream(bus, spec.name, { bytesMax: spec.eventBytesMax, replicas });
  const revision = await clusterSpecs(bus).create(clusterKey(spec.name), spec);
  if (revision === undefined) throw isThere([spec.name]);
  return revision;
}

function isThere(names: readonly string[]): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message: { en: `There is a cluster ${names.join(', ')} already`, zh: `集群 ${names.join('、')} 已存在` },
    cause: new Error(
      'The name is also the name of the repository, and two clusters in one repository would damage the backups of each other.',
    ),
    remedy: {
      en: 'Give the new one another name, or change the one that is there with `etcd-ops cluster edit`.',
      zh: '请为新集群换一个名称，或用 `etcd-ops cluster edit` 修改已有的集群。',
    },
  });
}

async function edit(bus: Bus, name: string, options: ClusterCommandOptions): Promise<Changed> {
  const { file, set = [], unset = [], revision } = options;
  if (file === undefined && set.length + unset.length === 0) {
    throw new UsageError([
      {
        message: { en: 'No change is given', zh: '没有指定任何修改' },
        remedy: { en: 'Give --set, --unset or --file.', zh: '请给出 --set、--unset 或 --file。' },
      },
    ]);
  }
  const stored = await specOf(bus, name);
  if (revision !== undefined && revision !== stored.revision) throw changed(name, stored.revision);
  const base =
    file === undefined ? stored.spec : { ...replacement(await readClusters(file), name), ...ownerOf(stored) };
  const spec = editSpec(base, { set, unset }, '.');
  if (spec.encryption !== undefined) await readRecipients(spec.encryption);
  const others = (await readSpecs(bus)).flatMap((one) => one.spec ?? []);
  const warnings = [
    ...sharedEndpoints(spec, others),
    ...(await etcdWarnings(spec, options)),
    ...fileWarning(stored.spec),
    ...unknownWarning(stored),
  ];
  const change = { cluster: name, action: 'edited' as const, backups: placeOf(spec), warnings };
  if (isDeepStrictEqual(spec, stored.spec)) return { ...change, action: 'unchanged', revision: stored.revision };
  if (options.dryRun) return change;
  if (spec.eventBytesMax !== stored.spec.eventBytesMax) {
    await ensureEventStream(bus, name, { bytesMax: spec.eventBytesMax, replicas: await replicasOf(bus) });
  }
  const before = { value: stored.spec, unknown: stored.unknown ?? [] };
  const written = await clusterSpecs(bus).update(clusterKey(name), spec, stored.revision, before);
  if (written === undefined) throw changed(name);
  return { ...change, revision: written };
}

function replacement(specs: readonly ClusterSpec[], name: string): ClusterSpec {
  const found = specs.find((spec) => spec.name === name);
  if (found !== undefined) return found;
  throw new UsageError([
    {
      message: { en: `The file holds no cluster ${name}`, zh: `文件中没有集群 ${name}` },
      remedy: {
        en: 'A cluster cannot be renamed: its name is also that of its repository.',
        zh: '集群不能改名：集群名称同时也是其备份仓库的名称。',
      },
    },
  ]);
}

function ownerOf({ spec: { managedBy } }: StoredSpec): Pick<ClusterSpec, 'managedBy'> {
  return managedBy === undefined ? {} : { managedBy };
}

function changed(name: string, revision?: number): EtcdOpsError {
  return new EtcdOpsError('CLUSTER_SPEC_CHANGED', {
    message: `The cluster ${name} was changed in the meantime${revision === undefined ? '' : `: it is at revision ${revision}`}; nothing was written`,
    facts: { cluster: name },
  });
}

async function remove(bus: Bus, name: string, options: ClusterCommandOptions): Promise<Changed> {
  const { spec, revision } = await specOf(bus, name);
  if (options.revision !== undefined && options.revision !== revision) throw changed(name, revision);
  const backups = placeOf(spec);
  const change = { cluster: name, action: 'removed' as const, backups, warnings: fileWarning(spec) };
  if (options.dryRun) return change;
  await confirm({
    what: {
      en: `The cluster ${name} is no longer backed up. Its backups stay in ${backups}.`,
      zh: `将不再备份集群 ${name}。其备份仍保留在 ${backups}。`,
    },
    yes: options.yes,
  });
  if (!(await clusterSpecs(bus).delete(clusterKey(name), revision))) throw changed(name);
  return change;
}

function fileWarning({ name, managedBy }: ClusterSpec): LocalizedText[] {
  if (managedBy === 'operator') return [];
  return [
    {
      en: `${name} comes from a file: change it there, too, because the next \`apply\` of the file overwrites this change`,
      zh: `${name} 来自配置文件：请同时修改该文件，否则下次 \`apply\` 会覆盖这次更改`,
    },
  ];
}

/** Warns about fields that a later version has added: they are neither shown nor used, but kept. */
function unknownWarning({ name, unknown = [] }: StoredSpec): LocalizedText[] {
  if (unknown.length === 0) return [];
  const fields = unknown.map(({ path }) => path.map(String).join('.')).join(', ');
  return [
    {
      en: `${name} has fields that this version cannot read: ${fields}`,
      zh: `${name} 含有本版本无法读取的字段：${fields}`,
    },
  ];
}

function placeOf({ store, name }: ClusterSpec): string {
  return `${describeStoreSpec(store)}, repository ${name}`;
}

const ACTIONS_ZH: Record<Changed['action'], string> = {
  added: '添加',
  edited: '修改',
  removed: '移除',
  unchanged: '未改变',
};

function tell(changes: readonly Changed[], { output, dryRun }: ClusterCommandOptions): void {
  for (const { cluster, warnings } of changes) {
    for (const { en, zh } of warnings) say({ en: `${cluster}: ${en}`, zh: `${cluster}：${zh}` });
  }
  if (output === 'json') return emitJson({ dryRun, changes: changes.map(withEnglishWarnings) });
  const lines = changes.map(({ cluster, action, revision, backups }) => {
    const said = dryRun && action !== 'unchanged' ? `would be ${action}` : action;
    const at = revision === undefined ? '' : ` (revision ${revision})`;
    return ownText({
      en: `${cluster}: ${said}${at}; backups in ${backups}`,
      zh: `${cluster}：${action === 'unchanged' ? '' : dryRun ? '将' : '已'}${ACTIONS_ZH[action]}${at}；备份位于 ${backups}`,
    });
  });
  emitText(lines.join('\n'));
}
