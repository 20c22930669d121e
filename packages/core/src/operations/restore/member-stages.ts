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
 * The directories of all members of a restore: nothing is visible before `publish`, and `discard` removes everything. Leftovers of an
 * earlier, killed restore in the same places are removed first.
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
   * Publishes every directory. The log goes before the data: a data directory without its log would start as a new member. Files must be
   * synced already; the directories between them are synced here.
   */
  async publish(): Promise<void> {
    // Check all of them before the first one appears.
    for (const stage of this.#stages()) await stage.refuseIfLost();
    for (const { data, wal, snapDir, walDir } of this.members) {
      const directories = [snapDir, join(data.content, 'member'), data.content, walDir];
      for (const directory of directories) await syncDirectory(directory);
      if (wal === undefined) continue;
      // If this process is killed between the two renames, the next run identifies the log by this and removes it.
      const { ino, mtimeMs } = await lstat(join(walDir, FIRST_WAL_NAME));
      await data.note({ walInode: ino, walModifiedMs: mtimeMs });
      await wal.publish();
    }
    for (const { data } of this.members) await data.publish();
  }

  /** Removes the working directories of published members; returns what could not be removed. */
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
   * Removes everything, including published directories, except those of a restore that another one has taken over because it seemed dead.
   * The other one finishes it, and an etcd may already run from them.
   */
  async discard(): Promise<void> {
    const stages = this.#stages().toReversed();
    const lost = await Promise.all(stages.map((stage) => stage.isLost()));
    // A failed removal must not stop the others, nor hide the original error: the next restore cleans up.
    for (const stage of stages) await (lost.includes(true) ? stage.close() : stage.discard()).catch(() => undefined);
  }

  #stages(): StagedDirectory[] {
    return this.members.flatMap(({ data, wal }) => (wal === undefined ? [data] : [data, wal]));
  }
}

/** Removes a log that was published without its data directory: no etcd can have used it. */
async function removeUnusedWal(marker: Partial<StageMarker>, walDir: string | undefined): Promise<void> {
  const note = marker.note;
  if (walDir === undefined || note === undefined) return;
  const entries = await readdir(walDir).catch(() => []);
  const path = join(walDir, FIRST_WAL_NAME);
  const found = await lstat(path).catch(() => undefined);
  const unused = found !== undefined && found.ino === note['walInode'] && found.mtimeMs === note['walModifiedMs'];
  if (unused && entries.filter(occupies).length === 1) await rm(path);
}
