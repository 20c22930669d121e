import { hostname } from 'node:os';
import { resolve } from 'node:path';
import {
  EtcdOpsError,
  fetchHostFiles,
  findHostFiles,
  keyText,
  writeHostFiles,
  type HostFile,
  type HostFilesEntry,
} from '@etcd-ops/core';
import { readLayout } from '../layouts/read-layout.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { formatBytes, formatCount, formatNumberOf, formatTime, ownText, renderTable } from '@etcd-ops/texts';
import { identitiesOf } from '../options/packing-options.ts';
import { targetOf } from './restore-source.ts';
import type { RestoreOptions } from './restore-flags.ts';

export type RestoreFilesOptions = RestoreOptions & { filesTo: string };

/**
 * Runs `restore --files-to`: restores a host's files, such as certificates and manifests, that were backed up with a full snapshot. With
 * --plan, it only lists them.
 */
export async function runRestoreFiles(options: RestoreFilesOptions): Promise<void> {
  const { filesTo, filesHost = hostname(), filesOverwrite, output } = options;
  if (options.beforeDeletePrefix !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: '--before-delete-prefix applies to etcd data, not to host files such as certificates',
        zh: '--before-delete-prefix 选择的是 etcd 数据的恢复点，不适用于文件',
      },
      remedy: {
        en: 'Choose the backup of the files with --time, --revision or --snapshot.',
        zh: '请用 --time、--revision 或 --snapshot 选择文件。',
      },
    });
  }
  const { store, inventory } = await readLayout(options);
  const identities = await identitiesOf(options);
  // One stored object contains all files of a host. The point in time selects which of these objects is used.
  const archive = await findHostFiles(store, inventory, {
    host: filesHost,
    target: targetOf(options, undefined),
    identities,
  });
  const files = await fetchHostFiles(store, archive, identities);
  if (options.plan) return emitFileList(archive, files, output);
  const directory = resolve(filesTo);
  const { written, unchanged } = await writeHostFiles(files, { directory, overwrite: filesOverwrite });
  const { key, host, revision } = archive;
  const createdAt = new Date(archive.createdAtMs).toISOString();
  if (output === 'json') return emitJson({ key, host, revision, createdAt, directory, written, unchanged });
  emitText(
    renderTable(
      [
        { en: 'what', zh: '项目' },
        { en: 'restored', zh: '恢复结果' },
      ].map(ownText),
      [
        [
          ownText({ en: 'files', zh: '文件' }),
          ownText({
            en: `${formatNumberOf(written, 'file')} of ${host}${unchanged === 0 ? '' : `, ${formatCount(unchanged)} already there`}`,
            zh: `${host} 的 ${formatCount(written)} 个文件${unchanged === 0 ? '' : `，另有 ${formatCount(unchanged)} 个已存在`}`,
          }),
        ],
        [ownText({ en: 'directory', zh: '目录' }), directory],
        [
          ownText({ en: 'backed up with', zh: '一同备份' }),
          ownText({
            en: `the full snapshot of ${formatTime(createdAt)}, revision ${formatCount(revision)}`,
            zh: `${formatTime(createdAt)} 的全量备份，revision ${formatCount(revision)}`,
          }),
        ],
        ...(process.geteuid?.() === 0
          ? []
          : [
              [
                ownText({ en: 'note', zh: '注意' }),
                ownText({ en: 'only root can restore the owners of files', zh: '只有 root 才能恢复文件的属主' }),
              ],
            ]),
      ],
    ),
  );
}

/** Escapes control characters in a path, because anyone who can write to the store can choose the file names. */
function escapedPath(path: string): string {
  return keyText(Buffer.from(path));
}

function emitFileList({ key, host }: HostFilesEntry, files: readonly HostFile[], output: 'table' | 'json'): void {
  const described = files.map(({ path, type, mode, uid, gid, mtime, content, target }) => ({
    path: `/${path.toString()}`,
    type,
    mode: mode.toString(8).padStart(4, '0'),
    uid,
    gid,
    modified: new Date(mtime * 1_000).toISOString(),
    ...(content === undefined ? {} : { bytes: content.length }),
    ...(target === undefined ? {} : { target: target.toString() }),
  }));
  if (output === 'json') return emitJson({ key, host, files: described });
  const rows = described.map(({ path, mode, uid, gid, modified, bytes, target }) => [
    mode,
    `${uid}:${gid}`,
    bytes === undefined ? '' : formatBytes(bytes),
    formatTime(modified),
    target === undefined ? escapedPath(path) : `${escapedPath(path)} -> ${escapedPath(target)}`,
  ]);
  emitText(
    renderTable(
      [
        { en: 'mode', zh: '权限' },
        { en: 'owner', zh: '属主' },
        { en: 'size', zh: '大小' },
        { en: 'modified', zh: '修改时间' },
        { en: `files of ${host}`, zh: `${host} 的文件` },
      ].map(ownText),
      rows,
    ),
  );
}
