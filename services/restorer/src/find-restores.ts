import { lstat, readdir, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { readReceiptIn, RECEIPT_NAME } from '@etcd-ops/core';
import { z } from 'zod';
import { SNAPSHOT_NAME } from './restore-plan.ts';

/**
 * The maximum number of directories to search. A limit is needed because a directory that is configured for restores may be a whole disk.
 * The search is breadth-first, so the limit cuts off the deepest directories.
 */
const DIRECTORIES_MAX = 20_000;

const resultSchema = z.object({
  dataDirs: z.array(z.string()),
  expiresAt: z.iso.datetime().optional(),
  startFiles: z.array(z.object({ directory: z.string(), files: z.array(z.string()) })).default([]),
});

/** A data directory or snapshot file that a restore request has created. */
export interface FoundRestore {
  path: string;
  /** The paths that the restore wrote. Files that a user has added to the same directory are not included. */
  parts: string[];
  bytes: number;
  restoredAt: Date;
  isUsed: boolean;
  /** The time after which the restore may be deleted, or undefined if it must be kept. */
  expiresAt: Date | undefined;
}

/** Finds finished restores by their receipt files. It skips directories on which an etcd is running, and follows no symbolic links. */
export async function* findRestores(roots: readonly string[]): AsyncGenerator<FoundRestore> {
  const directories = new Set(roots);
  // The loop also visits the directories that it adds to the set.
  for (const directory of directories) {
    const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
    const hasReceipt = entries.some(({ name }) => name === RECEIPT_NAME);
    // A restore that cannot be read completely is skipped.
    const found = hasReceipt ? await readRestore(directory).catch(() => undefined) : undefined;
    // A root itself is never listed, so that it cannot be deleted.
    if (found !== undefined && !roots.includes(found.path)) yield found;
    for (const entry of entries) {
      // A name that ends in `.part` is the staging directory of an unfinished restore.
      const isSearched = entry.isDirectory() && !entry.name.endsWith('.part') && directories.size < DIRECTORIES_MAX;
      if (isSearched) directories.add(join(directory, entry.name));
    }
  }
}

async function readRestore(folder: string): Promise<FoundRestore | undefined> {
  const { dataDirs, expiresAt, startFiles } = resultSchema.parse((await readReceiptIn(folder))?.result);
  // The receipt is in the folder `member` of a data directory, or next to a snapshot file.
  const isSnapshotFile = basename(folder) !== 'member';
  const [path, ownNames] = isSnapshotFile ? [folder, [SNAPSHOT_NAME, RECEIPT_NAME]] : [dirname(folder), ['member']];
  const names = isSnapshotFile ? ownNames : await readdir(folder, { recursive: true });
  // Skip a directory that an etcd is using. A running etcd preallocates its next WAL file under a name that ends in `.tmp`.
  if (names.some((name) => name.endsWith('.tmp'))) return undefined;
  const files = await Promise.all(names.map((name) => lstat(join(folder, name))));
  // A restore writes its receipt last, so a newer database or WAL file means that etcd has been started on the data.
  const receipt = await lstat(join(folder, RECEIPT_NAME));
  const isUsed = files.some(({ mtimeMs }) => mtimeMs > receipt.mtimeMs);
  const originalPaths = await Promise.all(dataDirs.map((one) => realpath(one).catch(() => undefined)));
  // If a user has moved or copied a restore, or put its WAL on another disk, the user intends to use it, so it must not expire.
  const mayExpire =
    !isUsed && originalPaths.includes(await realpath(path)) && (isSnapshotFile || names.includes('wal'));
  const parts = (await containsOnly(path, ownNames)) ? [path] : ownNames.map((name) => join(path, name));
  // The generated settings for starting etcd are in a sibling folder, `start/<name>`.
  const startFolder = startFiles.find(({ directory }) => directory === join(dirname(path), 'start', basename(path)));
  if (startFolder !== undefined && (await containsOnly(startFolder.directory, startFolder.files))) {
    parts.push(startFolder.directory);
  }
  return {
    path,
    parts,
    // Count allocated blocks, because the WAL is a sparse file.
    bytes: files.reduce((sum, { size, blocks }) => sum + Math.min(size, blocks * 512), 0),
    restoredAt: receipt.mtime,
    isUsed,
    expiresAt: mayExpire && expiresAt !== undefined ? new Date(expiresAt) : undefined,
  };
}

async function containsOnly(directory: string, names: readonly string[]): Promise<boolean> {
  return (await readdir(directory).catch(() => undefined))?.every((name) => names.includes(name)) === true;
}
