import { join, resolve } from 'node:path';
import type { ClusterSpec, LastDone } from '@etcd-ops/bus';
import { emitJson, emitText } from '../output/emit.ts';
import type { ProgressLine } from '../output/progress-line.ts';
import { formatBytes, formatCount, formatNumberOf, renderTable } from '@etcd-ops/messages';
import type { StoredHostFiles } from './host-files.ts';

export interface FullAudience {
  output: 'table' | 'json';
  progress: ProgressLine;
  /** Receives the result instead of standard output. */
  report?: (full: LastDone['summary']) => void;
}

/** One line on a terminal, with the place of the backup; a table for scripts that read it. */
export function emitFull(
  { name: cluster, store }: ClusterSpec,
  { summary }: Pick<LastDone, 'summary'>,
  { output, progress, report }: FullAudience,
): void {
  if (report !== undefined) return report(summary);
  if (output === 'json') return emitJson({ cluster, full: summary });
  const { key, revision, timeline, bytes } = summary;
  const files = summary['hostFiles'] as StoredHostFiles | undefined;
  const filesOfHost = files === undefined ? '' : `${formatNumberOf(files.count, 'file')} of ${files.host}, encrypted`;
  if (process.stdout.isTTY) {
    progress.clear();
    const size = formatBytes(Number(bytes));
    return emitText(
      `Stored revision ${formatCount(Number(revision))} of ${cluster} (${size}): ${placeOf(store, String(key))}${files === undefined ? '' : `\nand beside it ${filesOfHost}`}`,
    );
  }
  const rows = [
    ['full', String(key)],
    ['revision', `${formatCount(Number(revision))} of timeline ${String(timeline)}`],
    ['stored', formatBytes(Number(bytes))],
    ...(files === undefined ? [] : [['beside it', filesOfHost]]),
  ];
  emitText(renderTable(['what', cluster], rows));
}

/** As file managers and the storage's own tools name it. */
export function placeOf(store: ClusterSpec['store'], key: string): string {
  if (store.provider === 'Local') return join(resolve(store.bucket), key);
  const prefix = store.prefix === undefined ? '' : `${store.prefix.replace(/\/$/, '')}/`;
  return `${store.provider.toLowerCase()}://${store.bucket}/${prefix}${key}`;
}
