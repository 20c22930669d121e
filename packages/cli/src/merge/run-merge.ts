import {
  EtcdOpsError,
  holdObjects,
  makeScratch,
  mergeDeltas,
  paced,
  planMerges,
  readInventory,
  type MergedDelta,
  type MergeJob,
} from '@etcd-ops/core';
import { formatBytes, formatCount, formatDuration, ownText, renderTable, revisionRange } from '@etcd-ops/texts';
import { parseDuration } from '@etcd-ops/texts/parse';
import { identitiesOf } from '../options/packing-options.ts';
import { choosePacking } from '../store/choose-packing.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { storeSpec } from '../store/store-spec.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import type { MergeOptions } from './merge-flags.ts';

/** Runs `etcd-ops merge`: combines the small deltas of each completed time window, such as an hour, into one. */
export async function runMerge(options: MergeOptions): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const store = await openGivenStore(storeSpec(options));
  const cluster = options.clusterName;
  // The hold prevents garbage collection from deleting the deltas while they are read.
  await using _hold = options.dryRun ? undefined : await holdObjects(store, { cluster, purpose: 'merge' });
  const inventory = await readInventory(store, cluster, { signal });
  const { summaries } = inventory;
  const policy = { windowsMs: parseWindows(options), settleMs: options.settle, bytesMax: options.maxBytes };
  const jobs = planMerges(inventory, policy, Date.now());
  if (jobs.length === 0) {
    throw new EtcdOpsError('NOTHING_TO_DO', {
      message: {
        en: `${options.clusterName} has no completed time window with more than one delta (incremental backup) to merge`,
        zh: `${options.clusterName} 没有包含多个增量的已结束时间窗口`,
      },
    });
  }
  if (options.dryRun) return emit(jobs, [], options);
  const identities = await identitiesOf(options);
  const { recipients, codec, compressionLevel } = await choosePacking(store, options);
  // Without --enable-compression, a merged delta keeps the compression of the deltas that it replaces.
  const packing = { recipients, ...(options.enableCompression ? { codec, compressionLevel } : {}) };
  await using scratch = await makeScratch(options.tempDir);
  using line = new ProgressLine(process.stderr, options.progress);
  const totalBytes = jobs.reduce((sum, { bytes }) => sum + bytes, 0);
  const merged: MergedDelta[] = [];
  let bytesOfEarlierJobs = 0;
  for (const job of jobs) {
    const onBytes = (done: number): void => line.update('merge', bytesOfEarlierJobs + done, totalBytes);
    // Summaries are indexes of the deletions in the deltas, so they are merged together with the deltas.
    if (summaries !== undefined) {
      const { mergeSummaries } = await import('@etcd-ops/undo/deletions');
      await mergeSummaries(store, summaries, { ...job, identities, recipients, signal });
    }
    merged.push(
      await paced(() => mergeDeltas(job, { store, scratchDir: scratch.path, identities, ...packing, signal, onBytes })),
    );
    bytesOfEarlierJobs += job.bytes;
  }
  line.clear();
  emit(jobs, merged, options);
}

function parseWindows({ windows }: MergeOptions): number[] {
  return windows.map((text) => {
    try {
      return parseDuration(text);
    } catch (cause) {
      throw new EtcdOpsError('USAGE', {
        message: {
          en: `--windows ${text}: expected a duration such as 5m or 1h`,
          zh: `--windows ${text}：时长应写作 5m 或 1h`,
        },
        cause,
      });
    }
  });
}

/** Prints one row for each job. `merged` has the results in the same order, and is empty in a dry run. */
function emit(jobs: readonly MergeJob[], merged: readonly MergedDelta[], { output, dryRun }: MergeOptions): void {
  const windows = jobs.map(({ timeline, windowMs, first, last, inputs, bytes }, index) => {
    const result = merged[index];
    const done = result === undefined ? {} : { key: result.key, mergedBytes: result.bytes, rows: result.rows };
    return { timeline, windowMs, first, last, inputs: inputs.length, bytes, ...done };
  });
  if (output === 'json') return emitJson({ dryRun, windows });
  const rows = windows.map(({ timeline, windowMs, first, last, inputs, bytes, mergedBytes }) => [
    String(timeline),
    formatDuration(windowMs),
    ownText(revisionRange(first, last)),
    formatCount(inputs),
    formatBytes(bytes),
    mergedBytes === undefined ? ownText({ en: 'would be merged', zh: '将合并' }) : formatBytes(mergedBytes),
  ]);
  emitText(
    renderTable(
      [
        { en: 'timeline', zh: '时间线' },
        { en: 'window', zh: '窗口' },
        { en: 'revisions', zh: 'revision' },
        { en: 'deltas', zh: '增量备份' },
        { en: 'their size', zh: '原大小' },
        { en: 'merged', zh: '合并后' },
      ].map(ownText),
      rows,
    ),
  );
}
