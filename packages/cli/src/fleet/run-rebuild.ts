import { CLUSTERS_BUCKET, connectBus, ensureTopology, inboxPrefix, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { describeStoreSpec, EtcdOpsError } from '@etcd-ops/core';
import {
  connectFleet,
  natsAccess,
  type NatsOptions,
  opsOptions,
  type OpsOptions,
  readSpecs,
  requestOptions,
  sharedEndpoints,
} from '@etcd-ops/daemon';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { type LocalizedText, ownText, renderTable } from '@etcd-ops/texts';
import { storeSpec } from '../store/store-spec.ts';
import { create } from './run-cluster.ts';
import { isSamePlace, readStoredSpecs, type StoredConfiguration } from '../store/stored-specs.ts';
import type { AsOfOptions } from '../options/as-of-option.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { withEnglishWarnings } from '../output/own-warnings.ts';

export interface RebuildOptions extends AsOfOptions, Omit<RepositoryOptions, 'clusterName'>, NatsOptions, OpsOptions {
  fromStore: boolean;
  thisStore: boolean;
  dryRun: boolean;
  replicas: number;
  stateDir?: string;
  yes: boolean;
  output: 'table' | 'json';
}

/** `add`: NATS does not have it; `known`: left unchanged; `unreadable`: must be added by hand. */
interface Step {
  cluster: string;
  action: 'add' | 'known' | 'unreadable';
  spec?: ClusterSpec;
  specAt?: string;
  warnings: LocalizedText[];
}

/**
 * Registers the clusters of a store that are missing in NATS.
 * @throws EtcdOpsError NO_BACKUP, CANCELLED, STORE_*, BUS_*.
 */
export async function runRebuild(options: RebuildOptions): Promise<void> {
  if (!options.fromStore) {
    throw new EtcdOpsError('USAGE', {
      message: { en: 'A fleet can be rebuilt from its store only', zh: '多集群服务只能从其存储重建' },
      remedy: { en: 'Give --from-store and the flags of the store.', zh: '请给出 --from-store 以及存储的参数。' },
    });
  }
  const place = storeSpec({ ...options, clusterName: '' });
  const store = await openGivenStore(place, options);
  let stored: StoredConfiguration[];
  try {
    stored = await readStoredSpecs(store);
  } finally {
    await store.close?.();
  }
  if (stored.length === 0) {
    throw new EtcdOpsError('NO_BACKUP', {
      message: {
        en: `There is no repository in ${describeStoreSpec(place)}`,
        zh: `${describeStoreSpec(place)} 中没有备份仓库`,
      },
      remedy: {
        en: 'Name the store of the fleet with --storage-provider, --bucket and --store-folder.',
        zh: '请用 --storage-provider、--bucket 与 --store-folder 指定多集群服务的存储。',
      },
    });
  }
  await using bus = await connectFleet(options);
  // A NATS that lost its data has no buckets to read.
  if (!options.dryRun) await prepare(bus, options);
  const known = (await hasBuckets(bus)) ? await readSpecs(bus) : [];
  const others = known.flatMap(({ spec }) => spec ?? []);
  const steps = stored.map((one) => stepOf(one, { known: known.map(({ name }) => name), others, place, options }));
  const toAdd = steps.flatMap(({ action, spec }) => (action === 'add' && spec !== undefined ? [spec] : []));
  if (options.output === 'table' || (!options.yes && !options.dryRun)) process.stderr.write(`${render(steps)}\n`);
  if (!options.dryRun && toAdd.length > 0) {
    const names = toAdd.map(({ name }) => name).join(', ');
    await confirm({
      what: { en: `${names}: managed from now on.`, zh: `${names}：从现在起纳入管理。` },
      yes: options.yes,
    });
    for (const spec of toAdd) await create(bus, spec, options.replicas);
  }
  if (options.output === 'json') return emitJson({ dryRun: options.dryRun, clusters: steps.map(withEnglishWarnings) });
  const said = options.dryRun ? 'would be registered' : 'registered';
  emitText(
    ownText({
      en: `${toAdd.length} of ${steps.length} ${steps.length === 1 ? 'repository' : 'repositories'} ${said}`,
      zh: `共 ${steps.length} 个备份仓库，${options.dryRun ? '将' : '已'}注册 ${toAdd.length} 个`,
    }),
  );
}

function stepOf(
  { cluster, spec, specAt, problem, unknown = [] }: StoredConfiguration,
  context: {
    known: readonly string[];
    others: readonly ClusterSpec[];
    place: ClusterSpec['store'];
    options: RebuildOptions;
  },
): Step {
  const { known, others, place, options } = context;
  if (known.includes(cluster)) return { cluster, action: 'known', warnings: [] };
  if (spec === undefined) {
    return {
      cluster,
      action: 'unreadable',
      warnings: [{ en: problem ?? 'it cannot be read', zh: `无法读取${problem === undefined ? '' : `：${problem}`}` }],
    };
  }
  const warnings = sharedEndpoints(spec, others);
  if (unknown.length > 0) {
    warnings.push({
      en: `a newer version wrote fields that are ignored: ${unknown.join(', ')}`,
      zh: `较新版本写入的字段将被忽略：${unknown.join('、')}`,
    });
  }
  if (!options.thisStore && !isSamePlace(spec.store, place)) {
    warnings.push({
      en: `it stores in ${describeStoreSpec(spec.store)}, not where its record was found; see --this-store`,
      zh: `它的备份位于 ${describeStoreSpec(spec.store)}，而非找到其记录的位置；参见 --this-store`,
    });
  }
  const rebuilt: ClusterSpec = { ...spec, ...(options.thisStore ? { store: place } : {}), managedBy: 'operator' };
  return { cluster, action: 'add', spec: rebuilt, ...(specAt === undefined ? {} : { specAt }), warnings };
}

async function prepare(bus: Bus, options: RebuildOptions): Promise<void> {
  const asked = opsOptions(options);
  if (asked !== undefined) {
    const access = natsAccess(requestOptions(options));
    if (access !== undefined) {
      await using ops = await connectBus({
        ...access,
        name: 'etcd-ops fleet',
        inboxPrefix: inboxPrefix('operator-ops'),
      });
      await ensureTopology(ops, { part: 'ops', replicas: options.replicas });
    }
  }
  if (await hasBuckets(bus)) return;
  await ensureTopology(bus, { part: asked === undefined ? 'all' : 'core', replicas: options.replicas });
}

async function hasBuckets(bus: Bus): Promise<boolean> {
  const jsm = await bus.slowJsm();
  for await (const name of jsm.streams.names()) if (name === `KV_${CLUSTERS_BUCKET}`) return true;
  return false;
}

function render(steps: readonly Step[]): string {
  const rows = steps.map(({ cluster, action, spec, specAt, warnings }) => [
    cluster,
    action,
    spec?.endpoints.join(',') ?? '',
    spec === undefined ? '' : describeStoreSpec(spec.store),
    spec?.snapshots.schedule ?? '',
    [
      specAt === undefined ? '' : ownText({ en: `as of ${specAt}`, zh: `配置记录于 ${specAt}` }),
      ...warnings.map(ownText),
    ]
      .filter((said) => said !== '')
      .join('; '),
  ]);
  return renderTable(
    [
      { en: 'cluster', zh: '集群' },
      { en: 'what', zh: '操作' },
      'endpoints',
      { en: 'store', zh: '存储' },
      { en: 'full', zh: '全量备份' },
      { en: 'remark', zh: '备注' },
    ].map(ownText),
    rows,
  );
}
