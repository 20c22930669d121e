import type { ClusterSpec, LastDone } from '@etcd-ops/bus';
import { placeOfObject } from '@etcd-ops/core';
import { emitFacts, emitJson, emitText } from '../output/emit.ts';
import type { ProgressLine } from '../output/progress-line.ts';
import { formatBytes, formatCount, formatNumberOf, formatTime, ownText, revisionOfTimeline } from '@etcd-ops/texts';
import type { StoredHostFiles } from '@etcd-ops/daemon';
import { TERMINAL } from '../output/reach-flags.ts';

interface OutputOptions {
  output: 'table' | 'json';
  progress: ProgressLine;
}

export interface BackupResult extends Pick<LastDone, 'summary'> {
  pin?: { id: string; name: string | undefined; until: string | undefined };
}

/** Prints the result of a full snapshot as JSON, as one line on a terminal, or as a table for scripts. */
export function emitFull(
  cluster: ClusterSpec,
  { summary, pin }: BackupResult,
  { output, progress }: OutputOptions,
): void {
  if (output === 'json') return emitJson({ cluster: cluster.name, full: summary, pin });
  emitStored(cluster, summary, progress);
  if (pin === undefined) return;
  const { id, name = id, until } = pin;
  const { command } = TERMINAL;
  const end = until === undefined ? command('unpin', name) : formatTime(until);
  const restore = command('restore', '--snapshot', name, '--data-dir', 'restored');
  emitText(
    ownText({
      en: `This backup is pinned as ${name} until ${end}. Retention does not delete a pinned backup.\nTo restore it: ${restore}. The commands rollback and recover cluster also accept --snapshot.`,
      zh: `已固定为 ${name}，保留至 ${end}。\n回到该状态：${restore}。rollback 与 recover cluster 也接受 --snapshot。`,
    }),
  );
}

function emitStored({ name: cluster, store }: ClusterSpec, summary: LastDone['summary'], progress: ProgressLine): void {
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
        en: `Stored revision ${formatCount(Number(revision))} of ${cluster} (${size}): ${placeOfObject(store, String(key))}${files === undefined ? '' : `\nAlso stored ${filesOfHost}`}`,
        zh: `已保存 ${cluster} 的 revision ${formatCount(Number(revision))}（${size}）：${placeOfObject(store, String(key))}${files === undefined ? '' : `\n同时保存了 ${filesOfHost}`}`,
      }),
    );
  }
  const rows = [
    [{ en: 'full snapshot', zh: '全量备份' }, String(key)],
    ['revision', revisionOfTimeline(Number(revision), Number(timeline))],
    [{ en: 'stored', zh: '存储大小' }, formatBytes(Number(bytes))],
    ...(files === undefined ? [] : [[{ en: 'host files', zh: '主机文件' }, filesOfHost]]),
  ];
  emitFacts(cluster, rows);
}
