import { existsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { EtcdOpsError, findLockHolder, makeDirectories, renameDurably } from '@etcd-ops/core';
import { asideName, CONTENT, FILLED, type InPlace, stagedName } from './folder-names.ts';

/** What etcd keeps in a data directory; `member_id` is from the scripts of Bitnami's image. */
const DATA_ENTRIES = /^(?:member|member_id)$/;
/** Beside the data directory. Where its preStop hook has left this file, Bitnami's image empties that directory at the next start. */
const REMOVAL_LOG = 'member_removal.log';
/** Segments of the log, and what etcd makes beside them. */
const WAL_FILES = /\.(?:wal|tmp|broken)$/;

/**
 * Runs the last step of an in-place restore. It moves the old data to `before-restore-<id>`, and the restored data from `restore-<id>` into
 * its place. It can be run again after a crash at any point, and does nothing once the swap is complete.
 * @throws EtcdOpsError DATA_DIR_IN_USE, DATA_DIR_BROKEN
 */
export async function swapMember({ id, dataDir, walDir }: InPlace): Promise<void> {
  const isBegun = existsSync(join(dataDir, asideName(id)));
  if (!isBegun && !existsSync(join(dataDir, stagedName(id), FILLED))) {
    throw new EtcdOpsError('DATA_DIR_BROKEN', {
      message: `${dataDir} holds no restored data: is it another volume than the one that was filled?`,
    });
  }
  const hasWork = existsSync(join(dataDir, stagedName(id)));
  if (hasWork && (await findLockHolder([join(dataDir, 'member', 'snap', 'db')])) !== undefined) {
    throw new EtcdOpsError('DATA_DIR_IN_USE', { message: `An etcd is running on ${dataDir}` });
  }
  // The WAL is swapped first, because the staged data folder is what marks a swap as unfinished.
  if (walDir !== undefined) await swap(walDir, id, WAL_FILES);
  await swap(dataDir, id, DATA_ENTRIES);
  const beside = dirname(dataDir);
  if (existsSync(join(beside, REMOVAL_LOG))) await move([REMOVAL_LOG], beside, join(dataDir, asideName(id)));
}

async function swap(directory: string, id: string, etcdEntries: RegExp): Promise<void> {
  const [staged, aside] = [join(directory, stagedName(id)), join(directory, asideName(id))];
  // The folder gets its name when all old files are in it. From then on, etcd's files in the directory are new ones.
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
  // A member that was started in between has made new, empty data.
  for (const name of names.filter((one) => existsSync(join(directory, one)))) {
    await renameDurably(join(directory, name), join(aside, `${name}.${Date.now()}`));
  }
  await move(names, content, directory);
  await rm(staged, { recursive: true, force: true });
}

async function move(names: readonly string[], from: string, to: string): Promise<void> {
  for (const name of names) await renameDurably(join(from, name), join(to, name));
}
