import type { ClusterSpec, LastDone } from '@etcd-ops/bus';
import { placeOfObject } from '@etcd-ops/core';
import { emitFacts, emitJson, emitText } from '../output/emit.ts';
import type { ProgressLine } from '../output/progress-line.ts';
import { formatBytes, formatCount, formatNumberOf, ownText, revisionOfTimeline } from '@etcd-ops/texts';
import type { StoredHostFiles } from '@etcd-ops/daemon';

interface OutputOptions {
  output: 'table' | 'json';
  progress: ProgressLine;
}

/** Prints the result of a full snapshot as JSON, as one line on a terminal, or as a table for scripts. */
export function emitFull(
  { name: cluster, store }: ClusterSpec,
  { summary }: Pick<LastDone, 'summary'>,
  { output, progress }: OutputOptions,
): void {
  if (output === 'json') return emitJson({ cluster, full: summary });
  const { key, revision, timeline, bytes } = summary;
  const files = summary['hostFiles'] as StoredHostFiles | undefined;
  const filesOfHost =
    files === undefined
      ? ''
      : ownText({
          en: `${formatNumberOf(files.count, 'file')} of ${files.host}, encrypted`,
          zh: `${files.host} 的 ${formatCount(files.count)} 个文件，已加密`,
        });
  if (process.stdout.isTTY) {
    progress.clear();
    const size = formatBytes(Number(bytes));
    return emitText(
      ownText({
        en: `Stored revision ${formatCount(Number(revision))} of ${cluster} (${size}): ${placeOfObject(store, String(key))}${files === undefined ? '' : `\nand beside it ${filesOfHost}`}`,
        zh: `已保存 ${cluster} 的 revision ${formatCount(Number(revision))}（${size}）：${placeOfObject(store, String(key))}${files === undefined ? '' : `\n同时保存了 ${filesOfHost}`}`,
      }),
    );
  }
  const rows = [
    [{ en: 'full', zh: '全量备份' }, String(key)],
    ['revision', revisionOfTimeline(Number(revision), Number(timeline))],
    [{ en: 'stored', zh: '存储大小' }, formatBytes(Number(bytes))],
    ...(files === undefined ? [] : [[{ en: 'beside it', zh: '同时保存' }, filesOfHost]]),
  ];
  emitFacts(cluster, rows);
}
