import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import {
  EtcdOpsError,
  importItemsOf,
  importSnapshots,
  LocalStore,
  planImport,
  readForeignRepository,
  type AdoptTarget,
  type ImportJob,
  type ImportReport,
  type ImportStep,
  type ObjectStore,
  makeScratch,
} from '@etcd-ops/core';
import { choosePacking } from '../store/choose-packing.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { formatCount, formatNumberOf, fullsAndDeltas, ownText, renderTable } from '@etcd-ops/texts';
import { storeSpec } from '../store/store-spec.ts';
import { listSnapshotFiles, snapshotFileSource } from './snapshot-files.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import type { ImportOptions } from './import-flags.ts';

const HEX_ID = /^(?:0x)?([0-9a-f]{1,16})$/i;
/** Matches a cluster ID in decimal, as etcdctl prints it. A hexadecimal ID has at most 16 digits, so it never matches. */
const DECIMAL_ID = /^\d{17,20}$/;

/**
 * Runs `etcd-ops import`: converts snapshot files or another tool's backups into a repository of etcd-ops. Gardener's etcd-backup-restore
 * uploads a final delta when it stops, so a migration repeats the import after that.
 */
export async function runImport(options: ImportOptions): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const clusterId = parseClusterId(options);
  const job = await prepareJob(options, signal);
  const store = await openGivenStore(storeSpec(options));
  const packing = await choosePacking(store, options);
  await using scratch = await makeScratch(options.tempDir);
  const scratchDir = join(scratch.path, 'work');
  await mkdir(scratchDir);
  const target: AdoptTarget = { store, cluster: options.clusterName, clusterId, packing, scratchDir, signal };
  const plan = await planImport(job, target);
  // The action `there` means that an earlier run has imported the snapshot.
  if (plan.every(({ action }) => action === 'there')) {
    throw new EtcdOpsError('NOTHING_TO_DO', {
      message: {
        en: `All ${plan.length} snapshots have already been imported into ${options.clusterName}`,
        zh: `${plan.length} 个快照都已在 ${options.clusterName} 中`,
      },
    });
  }
  if (options.dryRun) return emitPlan(plan, options);
  using line = new ProgressLine(process.stderr, options.progress);
  const onStep = (done: number, total: number): void => line.update('import', done, total);
  const report = await importSnapshots(job, plan, target, { nowMs: Date.now(), onStep });
  line.clear();
  emitReport(report, options, store);
}

async function prepareJob(options: ImportOptions, signal: AbortSignal): Promise<ImportJob> {
  const { fromFiles, fromClusterName = options.clusterName, layout } = options;
  if (fromFiles !== undefined) {
    const items = await listSnapshotFiles(fromFiles);
    if (items.length > 0) return { source: snapshotFileSource, items };
    throw new EtcdOpsError('NO_BACKUP', {
      message: { en: `There is no snapshot in ${fromFiles.join(', ')}`, zh: `${fromFiles.join('、')} 中没有快照` },
    });
  }
  const source = await openSource(options);
  const layoutFilter = layout === 'auto' ? {} : { layout };
  const repository = await readForeignRepository(source, fromClusterName, { ...layoutFilter, signal });
  const items = repository === undefined ? [] : importItemsOf(repository);
  if (items.length > 0) return { source, items };
  throw new EtcdOpsError('NO_BACKUP', {
    message: {
      en: `${source.description} contains no full snapshot from another tool in ${fromClusterName}/`,
      zh: `${source.description} 的 ${fromClusterName}/ 中没有其他工具的全量备份`,
    },
    remedy: {
      en: 'Set --from-cluster-name to the folder that contains Backup-<date>/ or v2/.',
      zh: '请查找 Backup-<日期>/ 或 v2/：--from-cluster-name 是它的上一级目录。',
    },
  });
}

async function openSource(options: ImportOptions): Promise<ObjectStore> {
  const { fromDir, fromBucket } = options;
  if (fromDir !== undefined) return new LocalStore(fromDir);
  if (fromBucket !== undefined) return await openGivenStore(storeSpec({ ...options, bucket: fromBucket }), options);
  throw new EtcdOpsError('USAGE', {
    message: { en: 'No source was specified', zh: '没有给出来源' },
    remedy: {
      en: 'Use --from-dir, --from-bucket or --from-files.',
      zh: '请给出 --from-dir、--from-bucket 或 --from-files。',
    },
  });
}

function parseClusterId({ clusterId = '0' }: ImportOptions): bigint {
  const hex = HEX_ID.exec(clusterId)?.[1];
  const id = hex !== undefined ? BigInt(`0x${hex}`) : DECIMAL_ID.test(clusterId) ? BigInt(clusterId) : undefined;
  // A decimal number with 20 digits may not fit in 64 bits.
  if (id !== undefined && BigInt.asUintN(64, id) === id) return id;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `--cluster-id ${clusterId}: a cluster ID has up to 16 hex digits, or 17 to 20 decimal digits as etcdctl prints it`,
      zh: `--cluster-id ${clusterId}：ID 应为至多 16 位十六进制数，或 etcdctl 输出的 17 至 20 位十进制数`,
    },
  });
}

function emitPlan(plan: readonly ImportStep[], { output }: ImportOptions): void {
  const steps = plan.map(({ item, action }) => ({
    key: item.key,
    kind: item.kind,
    timeline: item.timeline,
    action,
    // `last` is the item's last revision, or 0 if that is not known yet.
    ...(item.last === 0 ? {} : { revision: item.last }),
  }));
  if (output === 'json') return emitJson({ dryRun: true, steps });
  const rows = steps.map(({ key, kind, timeline, action, revision }) => [
    String(timeline),
    kind,
    revision === undefined ? '' : formatCount(revision),
    action === 'there'
      ? ownText({ en: 'already imported', zh: '已存在' })
      : ownText({ en: 'would be imported', zh: '将导入' }),
    key,
  ]);
  emitText(
    renderTable(
      [
        { en: 'timeline', zh: '时间线' },
        { en: 'kind', zh: '类型' },
        { en: 'to revision', zh: '直到 revision' },
        { en: 'import', zh: '导入' },
        { en: 'snapshot', zh: '快照' },
      ].map(ownText),
      rows,
    ),
  );
}

/** Prints the report, and then throws if damaged snapshots were skipped. `there` counts the snapshots of earlier imports. */
function emitReport(report: ImportReport, { output, clusterName }: ImportOptions, store: ObjectStore): void {
  const { fulls, deltas, there, rows, damaged } = report;
  if (output === 'json') emitJson({ dryRun: false, ...report });
  else {
    const imported = fullsAndDeltas(fulls, deltas);
    const alreadyImported =
      there === 0
        ? ''
        : ownText({ en: `; ${formatCount(there)} already imported`, zh: `；另有 ${formatCount(there)} 个此前已导入` });
    emitText(
      [
        ownText({
          en: `Imported ${imported.en} with ${formatNumberOf(rows, 'change')} into ${clusterName} in ${store.description}${alreadyImported}`,
          zh: `已向 ${store.description} 的 ${clusterName} 导入 ${imported.zh}，共 ${formatCount(rows)} 个变更${alreadyImported}`,
        }),
        ...damaged.map(({ key, problem }) =>
          ownText({
            en: `Skipped because it is damaged: ${key}: ${problem}`,
            zh: `已损坏，未导入：${key}：${problem}`,
          }),
        ),
      ].join('\n'),
    );
  }
  if (damaged.length === 0) return;
  throw new EtcdOpsError('OBJECT_DAMAGED', {
    message: {
      en: `${formatNumberOf(damaged.length, 'snapshot')} could not be imported`,
      zh: `有 ${damaged.length} 个快照未能导入`,
    },
    cause: new Error('Damaged snapshots are skipped. The report lists each of them with the reason.'),
    remedy: {
      en: 'All intact snapshots were imported. Keep the source backups until the skipped snapshots are older than your retention period. `list` shows which revisions are missing.',
      zh: '所有完好的快照均已导入。在保留策略本应删除它们之前，请保留源；`list` 可显示缺少哪些 revision。',
    },
  });
}
