import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { nearestExisting, STAGED, type InPlace } from '@etcd-ops/actions/restore';
import { allocatedBytes, readDiskSpace } from '@etcd-ops/core';
import { formatBytes } from '@etcd-ops/texts';
import { directoriesOf, neededSpace, type NewDatabase } from './needed-space.ts';
import { entriesOf, findOldData } from './old-data.ts';
import type { VolumeReport } from './volume-report.ts';

/** The maximum number of folders in a report. The report is a termination message, of which the kubelet keeps only 4,096 bytes. */
const LISTED_MAX = 40;

/** A volume has too little free space for the new data, or for etcd to start. */
export class LackOfRoom extends Error {
  override readonly name = 'LackOfRoom';
}

/**
 * Reports a member's free disk space and its folders of old data. `names` limits the report to those folders. Nothing is written, so etcd
 * may keep running.
 */
export async function measureVolume(member: InPlace, names?: readonly string[]): Promise<VolumeReport> {
  const oldData = (await findOldData(member, names)).map(({ name, paths, isNeeded }) => ({
    name,
    bytes: bytesOf(paths),
    isNeeded: isNeeded || undefined,
  }));
  const directories = (await readDisks(member)).map(({ location, content, disk, freeBytes, totalBytes }) => {
    // Count two kinds of file as free space, because they are removed before the restored data is written. etcd removes its preallocated
    // WAL file when it stops (file_pipeline.go). The step `fill` removes abandoned files.
    const preallocatedWal = pathsIn(content === 'wal' ? location : join(location, 'member', 'wal'), /^[01]\.tmp$/);
    const releasedBytes = bytesOf([...preallocatedWal, ...pathsIn(location, STAGED)]);
    return { disk, freeBytes: freeBytes === Infinity ? undefined : freeBytes, totalBytes, releasedBytes };
  });
  return {
    atMs: Date.now(),
    hasData: existsSync(join(member.dataDir, 'member')),
    directories,
    oldData: oldData.slice(0, LISTED_MAX),
    unlisted: oldData.slice(LISTED_MAX).length,
  };
}

/** @throws LackOfRoom unless each disk of the member has enough free space for the new database and for etcd to start. */
export async function requireVolumeSpace(member: InPlace, database: NewDatabase): Promise<void> {
  for (const onDisk of Map.groupBy(await readDisks(member), ({ disk }) => disk).values()) {
    const [needed, { freeBytes }] = [neededSpace(onDisk, database), onDisk[0]!];
    if (freeBytes < needed) {
      throw new LackOfRoom(
        `etcd would need ${formatBytes(needed)} more, but only ${formatBytes(freeBytes)} would be free`,
      );
    }
  }
}

async function readDisks({ dataDir, walDir }: InPlace) {
  return await Promise.all(
    directoriesOf(dataDir, walDir).map(async (directory) => {
      const path = nearestExisting(directory.location);
      const space = await readDiskSpace(path);
      return { ...directory, ...space, disk: `${statSync(path).dev}/${space.totalBytes}` };
    }),
  );
}

function pathsIn(directory: string, names: RegExp): string[] {
  return entriesOf(directory).flatMap(({ name }) => (names.test(name) ? join(directory, name) : []));
}

function bytesOf(paths: readonly string[]): number {
  return paths.reduce((sum, path) => sum + allocatedBytes(path), 0);
}
