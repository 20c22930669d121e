import { resolve } from 'node:path';
import { readReceipt, type Receipt } from '../../formats/datadir/receipt.ts';
import { directoriesOf, type RestoreMember } from './restore-options.ts';
import { StagedDirectory } from './staged-directory.ts';

/**
 * Whether another process is working on the restore with this id. Takes 15 s if that process may be on another host or in another
 * container.
 */
export async function isBeingRestored(members: readonly RestoreMember[], id: string): Promise<boolean> {
  const atWork = await Promise.all(directoriesOf(members).map((path) => StagedDirectory.isAtWork(path, id)));
  return atWork.includes(true);
}

/**
 * Completes a restore that was killed while it published its members, and returns its result. A restore builds each data directory in a
 * staging directory with a receipt (its id and result), and publishes it by a rename. All members are durable before the first rename, so
 * the remaining ones only need renaming. Published members are not touched, because etcd may have started from them.
 * @returns undefined unless all directories belong to that restore: it then runs, or is refused, like any other.
 * @throws EtcdOpsError TARGET_OCCUPIED when another restore works there.
 */
export async function finishKilledRestore(
  members: readonly RestoreMember[],
  id: string,
): Promise<Receipt['result'] | undefined> {
  const receipts = await Promise.all(members.map(({ dataDir }) => readReceipt(resolve(dataDir))));
  const published = receipts.find((receipt) => receipt?.id === id);
  if (published === undefined) return undefined;
  const left = await Promise.all(
    members.map(async ({ dataDir, walDir }, position) => ({
      isWaiting: receipts[position]?.id !== id,
      data: await StagedDirectory.leftAt(dataDir),
      wal: walDir === undefined ? undefined : await StagedDirectory.leftAt(walDir),
    })),
  );
  const waiting = left.flatMap(({ isWaiting, data }) => (isWaiting ? [data] : []));
  for (const stage of waiting) {
    if (stage === undefined || (await readReceipt(stage.content))?.id !== id) return undefined;
  }
  const stages = left.flatMap(({ data, wal }) => [data, wal]).filter((stage) => stage !== undefined);
  try {
    // Take over all directories before publishing the first one. Otherwise, if the original restore is still running after all, it would
    // delete what it had published.
    for (const stage of stages) await stage.takeOver(id);
    for (const stage of waiting) await stage!.publish();
    // The restore has succeeded even if this cleanup fails.
    await Promise.allSettled(stages.map((stage) => stage.close()));
  } finally {
    for (const stage of stages) stage.leave();
  }
  return published.result;
}
