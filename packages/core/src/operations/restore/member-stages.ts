import { lstat, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory } from '../../base/atomic-file.ts';
import { makePrivateDirectory } from '../../formats/datadir/raft-files.ts';
import { FIRST_WAL_NAME } from '../../formats/datadir/wal-format.ts';
import type { Member } from '../../formats/datadir/membership.ts';
import { describeError } from '../../base/errors.ts';
import { occupies } from '../../formats/datadir/broken-name.ts';
import { writeReceipt, type ReceiptFile } from '../../formats/datadir/receipt.ts';
import { directoriesOf } from './restore-options.ts';
import type { StageMarker } from './stage-marker.ts';
import { StagedDirectory } from './staged-directory.ts';
import { Warning } from '../../base/warnings.ts';

/** The staging directories in which the restore builds the files of one member. */
export interface MemberStage {
  member: Member;
  data: StagedDirectory;
  /** The staging directory of the write-ahead log. It is set only if the log is outside the data directory. */
  wal: StagedDirectory | undefined;
  snapDir: string;
  walDir: string;
  databasePath: string;
}

/**
 * The staging directories of all members in a restore. Nothing appears at the final paths until `publish` renames the directories, and
 * `discard` deletes everything. If an earlier restore to the same paths was killed, its leftovers are deleted first.
 */
export class MemberStages {
  readonly members: readonly MemberStage[];

  private constructor(members: readonly MemberStage[]) {
    this.members = members;
  }

  /**
   * Creates the staging directories of all members. `request` is the ID of the restore request, by which `isBeingRestored` finds this
   * restore.
   * @throws EtcdOpsError TARGET_OCCUPIED
   */
  static async prepare(
    wanted: readonly { member: Member; dataDir: string; walDir: string | undefined }[],
    { request, signal }: { request?: string | undefined; signal?: AbortSignal | undefined } = {},
  ): Promise<MemberStages> {
    const members: MemberStage[] = [];
    try {
      // Check all leftover directories in parallel, because it may take seconds to confirm that no process is still using one.
      await Promise.all(directoriesOf(wanted).map((path) => StagedDirectory.leftAt(path, signal)));
      for (const { member, dataDir, walDir } of wanted) {
        const data = await StagedDirectory.prepare(dataDir, {
          request,
          signal,
          onStale: (marker) => removeUnusedWal(marker, walDir),
        });
        const stage = { member, data, snapDir: join(data.content, 'member', 'snap') };
        const databasePath = join(stage.snapDir, 'db');
        members.push({ ...stage, databasePath, wal: undefined, walDir: join(data.content, 'member', 'wal') });
        // The data stage is added first, so that it is discarded if preparing the WAL stage fails.
        if (walDir !== undefined) {
          const wal = await StagedDirectory.prepare(walDir, { request, signal });
          members[members.length - 1] = { ...stage, databasePath, wal, walDir: wal.content };
        }
        await makePrivateDirectory(stage.snapDir);
      }
      return new MemberStages(members);
    } catch (error) {
      await new MemberStages(members).discard();
      throw error;
    }
  }

  /** Writes the receipt into each directory. If this process is killed, `finishKilledRestore` reads the restore's ID and result there. */
  async sign(receipt: ReceiptFile): Promise<void> {
    for (const { data } of this.members) await writeReceipt(data.content, receipt);
  }

  /**
   * Renames every staging directory to its final path. A separate WAL directory is renamed first. Otherwise, etcd could find a data
   * directory without a WAL, and would start as a new member. The files must already be synced; this function syncs the directories.
   */
  async publish(): Promise<void> {
    // Before the first rename, check that no other restore has taken over any of the directories.
    for (const stage of this.#stages()) await stage.refuseIfLost();
    for (const { data, wal, snapDir, walDir } of this.members) {
      const directories = [snapDir, join(data.content, 'member'), data.content, walDir];
      for (const directory of directories) await syncDirectory(directory);
      if (wal === undefined) continue;
      // Record the WAL's inode and modification time. This process may be killed between renaming the WAL directory and renaming the data
      // directory. The next restore then uses the two values to recognise and delete the leftover WAL.
      const { ino, mtimeMs } = await lstat(join(walDir, FIRST_WAL_NAME));
      await data.note({ walInode: ino, walModifiedMs: mtimeMs });
      await wal.publish();
    }
    for (const { data } of this.members) await data.publish();
  }

  /** Deletes the working directories after `publish`. Returns a warning for each one that could not be deleted. */
  async close(): Promise<Warning[]> {
    const warnings: Warning[] = [];
    for (const stage of this.#stages()) {
      await stage
        .close()
        .catch((error: unknown) =>
          warnings.push(new Warning('temporaryFilesLeft', { path: stage.target, problem: describeError(error) })),
        );
    }
    return warnings;
  }

  /**
   * Deletes all directories of the restore, including those that were already moved to their final paths. The exception is when another
   * process has taken over the restore, because this process appeared to be dead. The other process then finishes the restore, and etcd may
   * already be running from the directories.
   */
  async discard(): Promise<void> {
    const stages = this.#stages().toReversed();
    // A stage is lost if another process has taken it over. `close` deletes only the working directory.
    const lost = await Promise.all(stages.map((stage) => stage.isLost()));
    // A failed deletion must not stop the other deletions or hide the original error. The next restore cleans up.
    for (const stage of stages) await (lost.includes(true) ? stage.close() : stage.discard()).catch(() => undefined);
  }

  #stages(): StagedDirectory[] {
    return this.members.flatMap(({ data, wal }) => (wal === undefined ? [data] : [data, wal]));
  }
}

/** Deletes the WAL of a restore that was killed between moving the WAL and moving the data directory. No etcd can have used it. */
async function removeUnusedWal(marker: Partial<StageMarker>, walDir: string | undefined): Promise<void> {
  const note = marker.note;
  if (walDir === undefined || note === undefined) return;
  const entries = await readdir(walDir).catch(() => []);
  const path = join(walDir, FIRST_WAL_NAME);
  const found = await lstat(path).catch(() => undefined);
  // `publish` noted these two values. Delete the file only if it is unchanged, and nothing else occupies the directory.
  const isUntouched = found !== undefined && found.ino === note['walInode'] && found.mtimeMs === note['walModifiedMs'];
  if (isUntouched && entries.filter(occupies).length === 1) await rm(path);
}
