import type { ClusterSpec } from '@etcd-ops/bus';
import { checkRecipients, describeStoreSpec, EtcdOpsError } from '@etcd-ops/core';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ownText, renderTable } from '@etcd-ops/texts';
import { storeSpec } from '../store/store-spec.ts';
import { connectFleet, planFleetRebuild, registerClusters, type RebuildStep } from '@etcd-ops/daemon';
import { readStoredSpecs, type StoredConfiguration } from '@etcd-ops/daemon/stored-specs';
import { openGivenStore } from '../store/open-given-store.ts';
import { withEnglishWarnings } from '../output/own-warnings.ts';
import { writeStderr } from '../output/say.ts';
import { withCheckedRecipients } from './rebuilt-encryption.ts';
import type { RebuildCommandOptions } from './fleet-flags.ts';

/** Runs `etcd-ops fleet rebuild`: registers the clusters that have backups in a store but are missing in NATS. */
export async function runRebuild(options: RebuildCommandOptions): Promise<void> {
  if (!options.fromStore) {
    throw new EtcdOpsError('USAGE', {
      message: { en: 'A fleet can only be rebuilt from its store', zh: '多集群部署只能从其存储重建' },
      remedy: {
        en: 'Use --from-store, together with the flags that locate the store.',
        zh: '请给出 --from-store 以及存储的参数。',
      },
    });
  }
  const location = storeSpec({ ...options, clusterName: '' });
  const named = options.encryptionRecipients && (await checkRecipients(options.encryptionRecipients)).texts;
  const store = await openGivenStore(location, options);
  const stored: StoredConfiguration[] = [];
  try {
    for (const one of await readStoredSpecs(store)) stored.push(await withCheckedRecipients(store, one, named));
  } finally {
    await store.close?.();
  }
  // Fail if access to every repository was denied. `every` is also true if the store has no repository at all.
  if (stored.every(({ denial }) => denial !== undefined)) {
    throw (
      stored[0]?.denial ??
      new EtcdOpsError('NO_BACKUP', {
        message: {
          en: `There is no repository in ${describeStoreSpec(location)}`,
          zh: `${describeStoreSpec(location)} 中没有备份仓库`,
        },
        remedy: {
          en: "Specify the fleet's store with --storage-provider, --bucket and --store-folder.",
          zh: '请用 --storage-provider、--bucket 与 --store-folder 指定多集群部署的存储。',
        },
      })
    );
  }
  await using bus = await connectFleet(options);
  const steps = await planFleetRebuild(bus, { stored, location }, options);
  const toAdd = steps.flatMap(({ action, spec }) => (action === 'add' && spec !== undefined ? [spec] : []));
  // The table is also shown with JSON output if the user is about to be asked for confirmation.
  if (options.output === 'table' || (!options.yes && !options.dryRun)) writeStderr(`${renderSteps(steps)}\n`);
  if (!options.dryRun && toAdd.length > 0) {
    const names = toAdd.map(({ name }) => name).join(', ');
    await confirm({
      what: { en: `The fleet will back up ${names} from now on.`, zh: `多集群部署将从现在起备份 ${names}。` },
      yes: options.yes,
    });
    await registerClusters(bus, toAdd, options.replicas);
  }
  if (options.output === 'json') return emitJson({ dryRun: options.dryRun, clusters: steps.map(withEnglishWarnings) });
  const outcome = options.dryRun ? 'would be registered' : 'registered';
  emitText(
    ownText({
      en: `${toAdd.length} of ${steps.length} ${steps.length === 1 ? 'repository' : 'repositories'} ${outcome}`,
      zh: `共 ${steps.length} 个备份仓库，${options.dryRun ? '将' : '已'}注册 ${toAdd.length} 个`,
    }),
  );
}

function renderSteps(steps: readonly RebuildStep[]): string {
  const rows = steps.map(({ cluster, action, spec, specAt, warnings }) => [
    cluster,
    action,
    spec?.endpoints.join(',') ?? '',
    spec === undefined ? '' : describeStoreSpec(spec.store),
    spec?.snapshots.schedule ?? '',
    [
      specAt === undefined ? '' : ownText({ en: `as of ${specAt}`, zh: `配置记录于 ${specAt}` }),
      ...(spec === undefined ? [] : sensitiveSettings(spec)),
      ...warnings.map(ownText),
    ]
      .filter((remark) => remark !== '')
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

/** Lists the settings that determine where data and passwords are sent, so that the user can check them before confirming. */
function sensitiveSettings({ encryption, destinations = [], auth, maintenanceAuth }: ClusterSpec): string[] {
  const keys = [encryption?.recipients ?? [], encryption?.recipientsFile ?? []].flat().join(', ');
  const copyLocations = destinations.map(({ store }) => describeStoreSpec(store));
  const files = [auth, maintenanceAuth].flatMap((login) => login?.passwordFile ?? []);
  return [
    keys === '' ? { en: 'not encrypted', zh: '不加密' } : { en: `encrypted to ${keys}`, zh: `加密给 ${keys}` },
    ...copyLocations.map((location) => ({ en: `copied to ${location}`, zh: `复制到 ${location}` })),
    ...files.map((file) => ({ en: `password in ${file}`, zh: `密码位于 ${file}` })),
  ].map(ownText);
}
