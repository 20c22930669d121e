import { posix } from 'node:path';
import { importsOf } from './imports.ts';
import { isTestFile, isTypeScript } from './repository-files.ts';
import type { Rule } from './structure-rules.ts';

/** The folders of a package from the bottom up: each may import those above it in its list, and itself. */
const FOLDERS: Readonly<Record<string, readonly string[]>> = {
  'packages/core/src': [
    'base',
    'disk',
    'file-io',
    'formats/rows',
    'formats/bolt',
    'formats/mvcc',
    'formats/codec',
    'formats/datadir',
    'formats/delta',
    'formats/encryption',
    'formats/lease-object',
    'storage/providers',
    'storage/common',
    'storage/probe',
    'storage/local',
    'storage/remote',
    'storage/s3',
    'storage/oss',
    'storage/azure',
    'storage/gcs',
    'storage',
    'repository',
    'operations/retention',
    'operations/versions',
    'operations/host-files',
    'operations/restore',
    'operations/moments',
    'operations/verify',
    'operations/merge',
    'operations/copy',
    'operations/compact',
    'operations/layouts',
    'operations/replay',
    'operations/ensure',
    'operations/v2-store',
    'operations/inspect',
  ],
  'packages/kubernetes/src': ['api', 'magic', 'objects', 'encryption', 'tables', 'serve'],
  'packages/undo/src': ['undelete', 'rollback', 'deletions'],
  'packages/writer/src': ['evidence', 'lease', 'fence-file', 'fence-record', 'failover'],
  'packages/cli/src': [
    'options',
    'output',
    'store',
    'failure',
    'help',
    'completion',
    'inspect',
    'setup',
    'daemon',
    'notify',
    'retention',
    'merge',
    'layouts',
    'compact',
    'restore',
    'copy',
    'verify',
    'up',
    'fleet',
    'first-backup',
    'status',
    'members',
    'ensure',
    'recover',
    'check',
    'v2',
    'moments',
    'at',
    'deleted',
    'mirror',
    'ui',
    'undelete',
    'rollback',
    'commands',
    'command-line',
    'choose-cluster',
    'init',
  ],
  'services/watcher/src': ['leases', 'capture', 'resume', 'session', 'fleet'],
};

/** Without cycles between folders, each can be read and tested before those that build on it. Files beside the folders connect them. */
export const foldersImportDownward: Rule = (files) =>
  files.flatMap(({ path, text }) => {
    const root = Object.keys(FOLDERS).find((folder) => path.startsWith(`${folder}/`));
    if (root === undefined || !isTypeScript(path) || isTestFile(path)) return [];
    const order = FOLDERS[root] ?? [];
    const folder = folderOf(path, root, order);
    if (folder === undefined) {
      return path.slice(root.length + 1).includes('/') ? [`${path} lies in a folder without a place in ${root}`] : [];
    }
    return importsOf(text)
      .filter((name) => name.startsWith('.'))
      .map((name) => posix.join(posix.dirname(path), name))
      .flatMap((target) => {
        const below = folderOf(target, root, order);
        // Files beside the folders contain shared code: settings, metrics.
        if (below === undefined || order.indexOf(below) <= order.indexOf(folder)) return [];
        return [`${path} imports ${target}, and ${below} builds on ${folder}`];
      });
  });

/** Returns the listed folder that contains the file; the innermost one of nested folders. */
function folderOf(path: string, root: string, order: readonly string[]): string | undefined {
  return order
    .filter((folder) => path.startsWith(`${root}/${folder}/`))
    .toSorted((left, right) => right.length - left.length)[0];
}
