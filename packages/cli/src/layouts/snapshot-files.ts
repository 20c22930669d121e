import { readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { EtcdOpsError, packingOfFile, unpackSnapshot, type ImportItem, type ImportSource } from '@etcd-ops/core';

/** k3s appends the Unix time of the snapshot to its name. */
const K3S_NAME = /-(\d{10})(?:\.zip)?$/;
/** Matches other files that are commonly stored next to snapshots, and are skipped. For example, k3s keeps its records in `.metadata`. */
const NO_SNAPSHOT = /^\.|\.(?:json|ya?ml|txt|md|sha256|sha256sum|rkestate|part|tmp)$/i;

/**
 * Lists snapshot files from `etcdctl snapshot save` or k3s, treating them as full snapshots from one continuous history. The files are
 * ordered by the time in their names, or else by their modification time.
 * @throws EtcdOpsError STORE_NOT_FOUND for a missing path.
 */
export async function listSnapshotFiles(paths: readonly string[]): Promise<ImportItem[]> {
  const found: ImportItem[] = [];
  for (const given of paths) {
    const path = resolve(given);
    const facts = await stat(path).catch((cause: unknown) => {
      throw new EtcdOpsError('STORE_NOT_FOUND', {
        message: { en: `There is no file ${given}`, zh: `文件 ${given} 不存在` },
        remedy: {
          en: 'Specify snapshot files from `etcdctl snapshot save` or k3s, or a directory that contains them.',
          zh: '请指定 `etcdctl snapshot save` 或 k3s 生成的文件，或它们所在的目录。',
        },
        cause,
      });
    });
    if (!facts.isDirectory()) {
      found.push(await itemOf(path));
      continue;
    }
    for (const entry of await readdir(path, { withFileTypes: true })) {
      if (entry.isFile() && !NO_SNAPSHOT.test(entry.name)) found.push(await itemOf(join(path, entry.name)));
    }
  }
  return found.toSorted((left, right) => createdMs(left) - createdMs(right));
}

/** Reads plain files, and the snapshots in compressed files and archives. */
export const snapshotFileSource: ImportSource = {
  localPath: (path) => (packingOfFile(path) === undefined ? path : undefined),
  stream: (path) => unpackSnapshot(path),
};

async function itemOf(path: string): Promise<ImportItem> {
  const seconds = K3S_NAME.exec(path)?.[1];
  const createdAtMs = seconds === undefined ? Math.floor((await stat(path)).mtimeMs) : Number(seconds) * 1000;
  // The revision (`last`) is unknown until the file is read. There is no codec, because `snapshotFileSource` unpacks the file itself.
  return { kind: 'full', key: path, timeline: 1, createdAtMs, codec: 'none', last: 0 };
}

function createdMs(item: ImportItem): number {
  return item.kind === 'full' ? item.createdAtMs : item.createdSeconds * 1000;
}
