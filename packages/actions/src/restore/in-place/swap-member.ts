import { existsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { EtcdOpsError, findLockHolder, makeDirectories, renameDurably } from '@etcd-ops/core';
import { asideName, CONTENT, FILLED, type InPlace, stagedName } from './folder-names.ts';

/** The entries that etcd keeps in a data directory. `member_id` is written by the scripts of Bitnami's image. */
const DATA_ENTRIES = /^(?:member|member_id)$/;
/**
 * A file that the preStop hook of Bitnami's image writes next to the data directory. If it exists, the image empties the data directory at
 * the next start.
 */
const REMOVAL_LOG = 'member_removal.log';
/** Matches WAL segments, and the temporary files and backups that etcd creates next to them. */
const WAL_FILES = /\.(?:wal|tmp|broken)$/;

/**
 * Runs the last step of an in-place restore. It moves the old data to `before-restore-<id>`, and then moves the restored data from
 * `restore-<id>` to where the old data was. It can be run again after a crash at any point, and does nothing once both moves are complete.
 * @throws EtcdOpsError DATA_DIR_IN_USE, DATA_DIR_BROKEN
 */
export async function swapMember({ id, dataDir, walDir }: InPlace): Promise<void> {
  // Unless the swap has begun, the staging folder must have the marker `FILLED`, which shows that the restore is complete.
  const isBegun = existsSync(join(dataDir, asideName(id)));
  if (!isBegun && !existsSync(join(dataDir, stagedName(id), FILLED))) {
    throw new EtcdOpsError('DATA_DIR_BROKEN', {
      message: `${dataDir} does not contain the restored data. Check that this directory is on the volume that the restore was written to`,
    });
  }
  const hasWork = existsSync(join(dataDir, stagedName(id)));
  if (hasWork && (await findLockHolder([join(dataDir, 'member', 'snap', 'db')])) !== undefined) {
    throw new EtcdOpsError('DATA_DIR_IN_USE', { message: `An etcd is running on ${dataDir}` });
  }
  // Replace the WAL first, and the data directory last. As long as `restore-<id>` exists in the data directory, it shows that the
  // replacement is unfinished.
  if (walDir !== undefined) await swap(walDir, id, WAL_FILES);
  await swap(dataDir, id, DATA_ENTRIES);
  const parent = dirname(dataDir);
  if (existsSync(join(parent, REMOVAL_LOG))) await move([REMOVAL_LOG], parent, join(dataDir, asideName(id)));
}

/** Moves the entries that match `etcdEntries` aside, and moves the staged entries into their place. */
async function swap(directory: string, id: string, etcdEntries: RegExp): Promise<void> {
  const [staged, aside] = [join(directory, stagedName(id)), join(directory, asideName(id))];
  // The folder for the old data gets its final name only after all old files are in it. Once that name exists, any etcd files in the data
  // directory are known to be the restored ones.
  if (!existsSync(aside)) {
    const part = `${aside}.part`;
    await makeDirectories(part, 0o700);
    await move(
      (await readdir(directory)).filter((name) => etcdEntries.test(name)),
      directory,
      part,
    );
    await renameDurably(part, aside);
  }
  const content = join(staged, CONTENT);
  const names = existsSync(content) ? await readdir(content) : [];
  // An etcd that was started after the old data was moved aside has created new, empty data. Move that aside too.
  for (const name of names.filter((one) => existsSync(join(directory, one)))) {
    await renameDurably(join(directory, name), join(aside, `${name}.${Date.now()}`));
  }
  await move(names, content, directory);
  await rm(staged, { recursive: true, force: true });
}

async function move(names: readonly string[], from: string, to: string): Promise<void> {
  for (const name of names) await renameDurably(join(from, name), join(to, name));
}
