import { existsSync } from 'node:fs';
import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { makeDirectories, writeFileAtomic } from '@etcd-ops/core';
import { giveTo, missingParents, type Owner } from '../owner.ts';
import { CONTENT, FILLED, type InPlace, STAGED, stagedName } from './folder-names.ts';

/** Returns whether the new data is complete in the staging folder, from which it will be moved into place. */
export function isFilled({ id, dataDir }: InPlace): boolean {
  return existsSync(join(dataDir, stagedName(id), FILLED));
}

/**
 * Runs the first step of an in-place restore: `write` restores the member into a staging folder inside its data directory. The old data
 * stays untouched until `swapMember` replaces it with the staged data. The new files belong to `target.owner` if that is set, and otherwise
 * to the owner of the old files.
 */
export async function fillMember<Result>(
  target: InPlace & { owner?: Owner | undefined },
  write: (staged: { dataDir: string; walDir?: string }) => Promise<Result>,
): Promise<Result> {
  const { id, dataDir, walDir } = target;
  const stagedIn = (directory: string): string => join(directory, stagedName(id));
  const directories = walDir === undefined ? [dataDir] : [dataDir, walDir];
  const owner = target.owner ?? (await findOwner(dataDir));
  const parents = missingParents(directories.map(stagedIn));
  for (const directory of directories) await prepare(directory, stagedIn(directory));
  try {
    const wal = walDir === undefined ? {} : { walDir: join(stagedIn(walDir), CONTENT) };
    const result = await write({ dataDir: join(stagedIn(dataDir), CONTENT), ...wal });
    if (owner !== undefined) {
      for (const directory of directories) await giveTo(owner, stagedIn(directory), parents);
    }
    await writeFileAtomic(join(stagedIn(dataDir), FILLED), new Uint8Array());
    return result;
  } catch (error) {
    await discardFill(target);
    throw error;
  }
}

/** Removes the new data of a restore that was abandoned before it replaced the old data. This frees disk space that the old etcd needs. */
export async function discardFill({ id, dataDir, walDir = dataDir }: InPlace): Promise<void> {
  for (const directory of new Set([dataDir, walDir])) {
    await rm(join(directory, stagedName(id)), { recursive: true, force: true });
  }
}

/** Creates the staging folder for the new data, and removes such folders that abandoned restores have left behind. */
async function prepare(directory: string, staged: string): Promise<void> {
  await makeDirectories(directory, 0o700);
  for (const name of await readdir(directory)) {
    if (STAGED.test(name)) await rm(join(directory, name), { recursive: true });
  }
  await mkdir(staged, { mode: 0o700 });
}

/**
 * Returns the owner of the old data, or of the nearest parent folder. Returns undefined unless this process runs as root, because only root
 * can change the owner of files.
 */
async function findOwner(dataDir: string): Promise<Owner | undefined> {
  if (process.geteuid?.() !== 0) return undefined;
  let path = join(dataDir, 'member');
  while (!existsSync(path)) path = dirname(path);
  const { uid, gid } = await stat(path);
  return { uid, gid };
}
