import { resolve } from 'node:path';
import { readReceipt, type Receipt } from '../../formats/datadir/receipt.ts';
import { directoriesOf, type RestoreMember } from './restore-options.ts';
import { StagedDirectory } from './staged-directory.ts';

/**
 * Returns whether another process is running the restore with this ID. A process on another host or in another container can be detected
 * only by watching its heartbeat, so the check then takes 15 s.
 */
export async function isBeingRestored(members: readonly RestoreMember[], id: string): Promise<boolean> {
  const atWork = await Promise.all(directoriesOf(members).map((path) => StagedDirectory.isAtWork(path, id)));
  return atWork.includes(true);
}

/**
 * Completes a restore that was killed while it moved the data directories to their final paths, and returns its result. A restore builds
 * each data directory in a staging directory, together with a receipt, and then renames it. All directories are synced before the first
 * rename, so the remaining ones only need to be renamed. Directories that are already at their final paths are not touched, because etcd
 * may have started from them.
 * @returns undefined unless all directories belong to the restore with this ID. The request is then handled as a new restore.
 * @throws EtcdOpsError TARGET_OCCUPIED if another restore is using one of the directories.
 */
export async function finishKilledRestore(
  members: readonly RestoreMember[],
  id: string,
): Promise<Receipt['result'] | undefined> {
  const receipts = await Promise.all(members.map(({ dataDir }) => readReceipt(resolve(dataDir))));
  const published = receipts.find((receipt) => receipt?.id === id);
  if (published === undefined) return undefined;
  const leftovers = await Promise.all(
    members.map(async ({ dataDir, walDir }, position) => ({
      isWaiting: receipts[position]?.id !== id,
      data: await StagedDirectory.leftAt(dataDir),
      wal: walDir === undefined ? undefined : await StagedDirectory.leftAt(walDir),
    })),
  );
  const unpublished = leftovers.flatMap(({ isWaiting, data }) => (isWaiting ? [data] : []));
  for (const stage of unpublished) {
    if (stage === undefined || (await readReceipt(stage.content))?.id !== id) return undefined;
  }
  const stages = leftovers.flatMap(({ data, wal }) => [data, wal]).filter((stage) => stage !== undefined);
  try {
    // The original restore process may in fact still be running, so take ownership of all its staging directories before renaming any. If
    // that process failed while it still owned them, its cleanup would delete even the directories that were already at their final paths.
    for (const stage of stages) await stage.takeOver(id);
    for (const stage of unpublished) await stage!.publish();
    // The restore has succeeded even if this cleanup fails.
    await Promise.allSettled(stages.map((stage) => stage.close()));
  } finally {
    for (const stage of stages) stage.leave();
  }
  return published.result;
}
