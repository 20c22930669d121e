import { posix } from 'node:path';
import { definesCommand } from './command-rules.ts';
import { importsOf } from './imports.ts';
import { isTestFile, isTypeScript } from './repository-files.ts';
import type { Rule } from './structure-rules.ts';

/** Marks the position of all unlisted folders that define a command. Only the command list and the folders after it may import them. */
const COMMAND_FOLDERS = '*';

/**
 * The folders of each package, from the lowest layer to the highest. A folder may import itself and the folders that are listed before it.
 */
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
    'inspect',
    'daemon',
    'notify',
    'retention',
    'merge',
    'layouts',
    'compact',
    'restore',
    'list',
    'copy',
    'verify',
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
    'up',
    'fleet',
    'undelete',
    'rollback',
    'settings',
    COMMAND_FOLDERS,
    'commands',
    'command-line',
    'choose-cluster',
    'explain',
    'call',
  ],
  'services/watcher/src': ['leases', 'capture', 'resume', 'session', 'fleet'],
};

/**
 * Folders may import only lower layers, so that each can be read and tested before those that use it. Top-level files connect the folders.
 */
export const foldersImportDownward: Rule = (files) => {
  const commandFolders = new Set(files.filter(definesCommand).map(({ path }) => posix.dirname(path)));
  return files.flatMap(({ path, text }) => {
    const root = Object.keys(FOLDERS).find((folder) => path.startsWith(`${folder}/`));
    if (root === undefined || !isTypeScript(path) || isTestFile(path)) return [];
    const order = FOLDERS[root] ?? [];
    const findFolder = (file: string): string | undefined =>
      folderOf(file, root, order) ??
      (commandFolders.has(posix.dirname(file)) ? posix.basename(posix.dirname(file)) : undefined);
    const rank = (name: string): number => order.indexOf(order.includes(name) ? name : COMMAND_FOLDERS);
    const folder = findFolder(path);
    if (folder === undefined) {
      return path.slice(root.length + 1).includes('/') ? [`${path} lies in a folder without a place in ${root}`] : [];
    }
    return importsOf(text)
      .filter((name) => name.startsWith('.'))
      .map((name) => posix.join(posix.dirname(path), name))
      .flatMap((target) => {
        const below = findFolder(target);
        // Files beside the folders contain shared code: settings, metrics.
        if (below === undefined || below === folder || rank(below) < rank(folder)) return [];
        return [`${path} imports ${target}, and ${below} builds on ${folder}`];
      });
  });
};

/** Returns the listed folder that contains the file; the innermost one of nested folders. */
function folderOf(path: string, root: string, order: readonly string[]): string | undefined {
  return order
    .filter((folder) => path.startsWith(`${root}/${folder}/`))
    .toSorted((left, right) => right.length - left.length)[0];
}
