import { lstat, readdir, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { readReceiptIn, RECEIPT_NAME } from '@etcd-ops/core';
import { z } from 'zod';
import { SNAPSHOT_NAME } from './restore-plan.ts';

/** A root may be a whole disk. The search goes level by level, so it leaves out the deepest directories. */
const DIRECTORIES_MAX = 20_000;

const resultSchema = z.object({
  dataDirs: z.array(z.string()),
  expiresAt: z.iso.datetime().optional(),
  startFiles: z.array(z.object({ directory: z.string(), files: z.array(z.string()) })).default([]),
});

/** The data directory or snapshot file that a request has left. */
export interface FoundRestore {
  path: string;
  /** What the restore has written, and nothing that a user has put beside it. */
  parts: string[];
  bytes: number;
  restoredAt: Date;
  isUsed: boolean;
  /** It is absent for a restore that must stay. */
  expiresAt: Date | undefined;
}

/** Finds finished restores by their receipts, except those on which an etcd runs. It follows no link. */
export async function* findRestores(roots: readonly string[]): AsyncGenerator<FoundRestore> {
  const directories = new Set(roots);
  for (const directory of directories) {
    const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
    const hasReceipt = entries.some(({ name }) => name === RECEIPT_NAME);
    // What cannot be read whole is left alone.
    const found = hasReceipt ? await inspect(directory).catch(() => undefined) : undefined;
    if (found !== undefined && !roots.includes(found.path)) yield found;
    for (const entry of entries) {
      const isSearched = entry.isDirectory() && !entry.name.endsWith('.part') && directories.size < DIRECTORIES_MAX;
      if (isSearched) directories.add(join(directory, entry.name));
    }
  }
}

async function inspect(folder: string): Promise<FoundRestore | undefined> {
  const { dataDirs, expiresAt, startFiles } = resultSchema.parse((await readReceiptIn(folder))?.result);
  const isFile = basename(folder) !== 'member';
  const [path, own] = isFile ? [folder, [SNAPSHOT_NAME, RECEIPT_NAME]] : [dirname(folder), ['member']];
  const names = isFile ? own : await readdir(folder, { recursive: true });
  // A running etcd keeps the next file of its log ready under such a name.
  if (names.some((name) => name.endsWith('.tmp'))) return undefined;
  const files = await Promise.all(names.map((name) => lstat(join(folder, name))));
  // A restore writes its receipt last, and etcd writes to the database and the log when it starts.
  const receipt = await lstat(join(folder, RECEIPT_NAME));
  const isUsed = files.some(({ mtimeMs }) => mtimeMs > receipt.mtimeMs);
  const places = await Promise.all(dataDirs.map((one) => realpath(one).catch(() => undefined)));
  // Whoever has moved or copied a restore, or given its log another disk, means to use it.
  const mayExpire = !isUsed && places.includes(await realpath(path)) && (isFile || names.includes('wal'));
  const parts = (await holdsOnly(path, own)) ? [path] : own.map((name) => join(path, name));
  const start = startFiles.find(({ directory }) => directory === join(dirname(path), 'start', basename(path)));
  if (start !== undefined && (await holdsOnly(start.directory, start.files))) parts.push(start.directory);
  return {
    path,
    parts,
    // The log is a sparse file.
    bytes: files.reduce((sum, { size, blocks }) => sum + Math.min(size, blocks * 512), 0),
    restoredAt: receipt.mtime,
    isUsed,
    expiresAt: mayExpire && expiresAt !== undefined ? new Date(expiresAt) : undefined,
  };
}

async function holdsOnly(directory: string, names: readonly string[]): Promise<boolean> {
  return (await readdir(directory).catch(() => undefined))?.every((name) => names.includes(name)) === true;
}
