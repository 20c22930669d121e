import { readSummary, type ClusterSpec, type LastDone } from '@etcd-ops/bus';
import { objectLocation } from '@etcd-ops/core';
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
  hostFiles?: StoredHostFiles | undefined;
  pin?: { id: string; name: string | undefined; until: string | undefined };
}

/** Prints the result of a full snapshot as JSON, as one line on a terminal, or as a table for scripts. */
export function emitFull(
  cluster: ClusterSpec,
  { summary, hostFiles, pin }: BackupResult,
  { output, progress }: OutputOptions,
): void {
  if (output === 'json') return emitJson({ cluster: cluster.name, full: { ...summary, hostFiles }, pin });
  emitSnapshotSummary(cluster, { summary, hostFiles }, progress);
  if (pin === undefined) return;
  const { id, name = id, until } = pin;
  const { command } = TERMINAL;
  // A pin without an expiry lasts until the `unpin` command, so the text shows that command.
  const keptUntil = until === undefined ? command('unpin', name) : formatTime(until);
  const restore = command('restore', '--snapshot', name, '--data-dir', 'restored');
  emitText(
    ownText({
      en: `This backup is pinned as ${name} until ${keptUntil}. Retention does not delete a pinned backup.\nTo restore it: ${restore}. The commands rollback and recover cluster also accept --snapshot.`,
      zh: `已固定为 ${name}，保留至 ${keptUntil}。保留策略不会删除已固定的备份。\n回到该状态：${restore}。rollback 与 recover cluster 也接受 --snapshot。`,
    }),
  );
}

function emitSnapshotSummary(
  { name: cluster, store }: ClusterSpec,
  { summary, hostFiles: files }: BackupResult,
  progress: ProgressLine,
): void {
  const { key, revision = NaN, timeline = NaN, bytes = NaN } = readSummary('full', summary);
  const filesOfHost =
    files === undefined
      ? ''
      : ownText({
          en: `${formatNumberOf(files.count, 'file')} of ${files.host}, encrypted`,
          zh: `${files.host} 的 ${formatCount(files.count)} 个文件，已加密`,
        });
  if (process.stdout.isTTY) {
    progress.clear();
    const size = formatBytes(bytes);
    return emitText(
      ownText({
        en: `Stored revision ${formatCount(revision)} of ${cluster} (${size}): ${objectLocation(store, String(key))}${files === undefined ? '' : `\nAlso stored ${filesOfHost}`}`,
        zh: `已保存 ${cluster} 的 revision ${formatCount(revision)}（${size}）：${objectLocation(store, String(key))}${files === undefined ? '' : `\n同时保存了 ${filesOfHost}`}`,
      }),
    );
  }
  const rows = [
    [{ en: 'full snapshot', zh: '全量备份' }, String(key)],
    ['revision', revisionOfTimeline(revision, timeline)],
    [{ en: 'stored', zh: '存储大小' }, formatBytes(bytes)],
    ...(files === undefined ? [] : [[{ en: 'host files', zh: '主机文件' }, filesOfHost]]),
  ];
  emitFacts(cluster, rows);
}
