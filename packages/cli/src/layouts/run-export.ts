import {
  EtcdOpsError,
  exportChain,
  LocalStore,
  noBackup,
  planExport,
  readForeignRepository,
  readInventory,
  type ExportLink,
  type Inventory,
  type ObjectStore,
  type TimelineInventory,
} from '@etcd-ops/core';
import { identitiesOf } from '../options/packing-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { formatBytes, formatCount, fullsAndDeltas, ownText, renderTable, revisionRange } from '@etcd-ops/texts';
import { openChosenStore } from '../store/chosen-store.ts';
import { storeSpec } from '../store/store-spec.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import type { ExportOptions } from './export-flags.ts';

/** Runs `etcd-ops export`: writes one timeline in the format of another tool. */
export async function runExport(options: ExportOptions): Promise<void> {
  const { layout } = options;
  if (layout === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'No target format was specified: use --layout seed or --layout gardener',
        zh: '没有给出目标格式：请用 --layout seed 或 --layout gardener',
      },
    });
  }
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const source = await openChosenStore(options);
  const target = await openTarget(options);
  const folder = options.toClusterName ?? options.clusterName;
  const timeline = chooseTimeline(await readInventory(source, options.clusterName, { signal }), options.timeline);
  const alreadyExported = await readForeignRepository(target, folder, { layout, signal });
  const upTo = options.revision ?? Infinity;
  requireFullUpTo(timeline, upTo);
  // A link is one full snapshot and the deltas after it. The export target already has the link's revisions up to `reached`. The remaining
  // revisions, up to `to`, still have to be written.
  const links = planExport(timeline, { upTo, onlyNewest: options.newest, target: alreadyExported });
  const pendingLinks = links.filter(({ writesFull, reached, to }) => writesFull || reached < to);
  if (pendingLinks.length === 0) {
    throw new EtcdOpsError('NOTHING_TO_DO', {
      message: {
        en: `${target.description} already has everything up to revision ${links.at(-1)!.to}`,
        zh: `${target.description} 已有直到 ${links.at(-1)!.to} 的全部内容`,
      },
    });
  }
  if (options.dryRun) return emitPlan(pendingLinks, options);
  const identities = await identitiesOf(options);
  using line = new ProgressLine(process.stderr, options.progress);
  const lastRevision = pendingLinks.at(-1)!.to;
  const report = await exportChain(pendingLinks, {
    source,
    timeline,
    target,
    folder,
    layout,
    identities,
    signal,
    codec: options.codec,
    deltaBytesMax: options.deltaBytes,
    onRevision: (revision) => line.update('export', revision, lastRevision),
  });
  line.clear();
  if (options.output === 'json') return emitJson({ dryRun: false, layout, revision: lastRevision, ...report });
  const { fulls, deltas, bytes } = report;
  const written = fullsAndDeltas(fulls, deltas);
  emitText(
    ownText({
      en: `Wrote ${written.en}, ${formatBytes(bytes)}, up to revision ${formatCount(lastRevision)} into ${folder}/ in ${target.description}`,
      zh: `已向 ${target.description} 的 ${folder}/ 写入 ${written.zh}，共 ${formatBytes(bytes)}，直到 revision ${formatCount(lastRevision)}`,
    }),
  );
}

async function openTarget(options: ExportOptions): Promise<ObjectStore> {
  const { toDir, toBucket } = options;
  if (toDir !== undefined) return new LocalStore(toDir);
  if (toBucket !== undefined) return await openGivenStore(storeSpec({ ...options, bucket: toBucket }));
  throw new EtcdOpsError('USAGE', {
    message: { en: 'No target was specified', zh: '没有给出目标' },
    remedy: { en: 'Use --to-dir or --to-bucket.', zh: '请给出 --to-dir 或 --to-bucket。' },
  });
}

/** Returns the requested timeline, or by default the newest one. It must have a full snapshot. */
function chooseTimeline(inventory: Inventory, wanted: number | undefined): TimelineInventory {
  const found = inventory.timelines.findLast(
    ({ timeline, fulls }) => fulls.length > 0 && (wanted === undefined || timeline === wanted),
  );
  if (found === undefined) throw noBackup(inventory, wanted);
  return found;
}

/**
 * Requires a full snapshot at or before the requested revision. The other tools cannot use a full snapshot to restore a revision from
 * before that snapshot was taken.
 */
function requireFullUpTo({ fulls, timeline }: TimelineInventory, upTo: number): void {
  const lowest = fulls[0]!.revision;
  if (lowest <= upTo) return;
  throw new EtcdOpsError('REVISION_NOT_RESTORABLE', {
    message: {
      en: `The first full snapshot of timeline ${timeline} is at revision ${lowest}. The tools that read the export cannot restore the earlier revision ${upTo} from that snapshot`,
      zh: `时间线 ${timeline} 的第一个全量备份位于 revision ${lowest}，高于 ${upTo}：其他工具无法从更早处开始`,
    },
    remedy: (say) => ({
      en: `Use --revision ${lowest} or higher. To restore an older revision, use ${say.command('restore')}.`,
      zh: `请指定 --revision ${lowest} 或更大的值；${say.command('restore')} 本身可以恢复更早的 revision。`,
    }),
  });
}

function emitPlan(links: readonly ExportLink[], { output }: ExportOptions): void {
  const planned = links.map(({ full, writesFull, reached, to }) => {
    const deltas = reached < to ? { deltasFrom: reached + 1, deltasTo: to } : {};
    return { full: full.key, revision: full.revision, writesFull, ...deltas };
  });
  if (output === 'json') return emitJson({ dryRun: true, links: planned });
  const rows = planned.map(({ full, writesFull, deltasFrom, deltasTo }) => [
    full,
    writesFull ? ownText({ en: 'would be written', zh: '将写入' }) : ownText({ en: 'already exported', zh: '已存在' }),
    deltasFrom === undefined ? '' : ownText(revisionRange(deltasFrom, deltasTo)),
  ]);
  emitText(
    renderTable(
      [
        { en: 'full', zh: '全量备份' },
        { en: 'export', zh: '导出' },
        { en: 'revisions as deltas', zh: '作为增量备份的 revision' },
      ].map(ownText),
      rows,
    ),
  );
}
