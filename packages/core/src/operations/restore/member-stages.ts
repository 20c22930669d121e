import { lstat, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory } from '../../base/atomic-file.ts';
import { makePrivateDirectory } from '../../formats/datadir/raft-files.ts';
import { FIRST_WAL_NAME } from '../../formats/datadir/wal-format.ts';
import type { Member } from '../../formats/datadir/membership.ts';
import { describeError } from '../../base/errors.ts';
import { occupies } from '../../formats/datadir/broken-name.ts';
import { writeReceipt, type Receipt } from '../../formats/datadir/receipt.ts';
import { directoriesOf } from './restore-options.ts';
import type { StageMarker } from './stage-marker.ts';
import { StagedDirectory } from './staged-directory.ts';
import { Warning } from '../../base/warnings.ts';

/** The directories of one member during the restore. */
export interface MemberStage {
  member: Member;
  data: StagedDirectory;
  /** Set when the write-ahead log has a separate directory. */
  wal: StagedDirectory | undefined;
  snapDir: string;
  walDir: string;
  databasePath: string;
}

/**
 * The staging directories of all members in a restore. Nothing is visible before `publish`, and `discard` deletes everything. Leftovers of
 * an earlier, killed restore in the same locations are deleted first.
 */
export class MemberStages {
  readonly members: readonly MemberStage[];

  private constructor(members: readonly MemberStage[]) {
    this.members = members;
  }

  /**
   * Creates the staging directories of all members. `request` is the id that `isBeingRestored` looks for.
   * @throws EtcdOpsError TARGET_OCCUPIED
   */
  static async prepare(
    wanted: readonly { member: Member; dataDir: string; walDir: string | undefined }[],
    { request, signal }: { request?: string | undefined; signal?: AbortSignal | undefined } = {},
  ): Promise<MemberStages> {
    const members: MemberStage[] = [];
    try {
      // It may take seconds to make sure that no process works on a leftover directory, so check all of them in parallel.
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

  /** Writes a receipt into each directory; `finishKilledRestore` reads it. */
  async sign(receipt: Receipt): Promise<void> {
    for (const { data } of this.members) await writeReceipt(data.content, receipt);
  }

  /**
   * Renames every staging directory to its final path. The WAL directory goes first, because etcd would start from a data directory without
   * a WAL as a new member. The files must already be synced; this function syncs the directories.
   */
  async publish(): Promise<void> {
    // Check all directories before the first one is published.
    for (const stage of this.#stages()) await stage.refuseIfLost();
    for (const { data, wal, snapDir, walDir } of this.members) {
      const directories = [snapDir, join(data.content, 'member'), data.content, walDir];
      for (const directory of directories) await syncDirectory(directory);
      if (wal === undefined) continue;
      // If this process is killed between the two renames, the next run recognises the WAL by its inode and time, and deletes it.
      const { ino, mtimeMs } = await lstat(join(walDir, FIRST_WAL_NAME));
      await data.note({ walInode: ino, walModifiedMs: mtimeMs });
      await wal.publish();
    }
    for (const { data } of this.members) await data.publish();
  }

  /** Deletes the working directories of published members, and returns a warning for each that could not be deleted. */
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
   * Deletes everything, including published directories. The exception is a restore that another process has taken over because this one
   * appeared dead: the other process finishes it, and etcd may already be running from its directories.
   */
  async discard(): Promise<void> {
    const stages = this.#stages().toReversed();
    const lost = await Promise.all(stages.map((stage) => stage.isLost()));
    // A failed deletion must not stop the other deletions or hide the original error. The next restore cleans up.
    for (const stage of stages) await (lost.includes(true) ? stage.close() : stage.discard()).catch(() => undefined);
  }

  #stages(): StagedDirectory[] {
    return this.members.flatMap(({ data, wal }) => (wal === undefined ? [data] : [data, wal]));
  }
}

/** Deletes a WAL that was published without its data directory. No etcd can have used it. */
async function removeUnusedWal(marker: Partial<StageMarker>, walDir: string | undefined): Promise<void> {
  const note = marker.note;
  if (walDir === undefined || note === undefined) return;
  const entries = await readdir(walDir).catch(() => []);
  const path = join(walDir, FIRST_WAL_NAME);
  const found = await lstat(path).catch(() => undefined);
  const unused = found !== undefined && found.ino === note['walInode'] && found.mtimeMs === note['walModifiedMs'];
  if (unused && entries.filter(occupies).length === 1) await rm(path);
}
