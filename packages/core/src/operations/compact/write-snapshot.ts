import { open, rename } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { makeScratch } from '../../disk/scratch-directory.ts';
import { SNAPSHOT_TRAILER_BYTES } from '../../formats/bolt/format.ts';
import { NewFile } from './new-file.ts';
import { PhaseProgress } from '../../file-io/phase-progress.ts';
import { appendSnapshotHash } from './snapshot-hash.ts';

export interface WrittenSnapshot {
  path: string;
  bytes: number;
  /** The SHA-256 of the database, in hex. It is appended to the end of the snapshot file. */
  sha256: string;
}

export interface WriteSnapshotOptions<Report> {
  /** Restores one member into a data directory, which must not exist yet. */
  restore(dataDir: string): Promise<Report>;
  signal?: AbortSignal | undefined;
  onProgress?: ((bytesDone: number) => void) | undefined;
}

/**
 * Writes a restored member as a file in the format of `etcdctl snapshot save`: the database, followed by its SHA-256. Every tool that
 * restores etcd snapshots accepts this file. The file appears only when it is complete and synced to disk.
 *
 * @throws EtcdOpsError TARGET_OCCUPIED, DISK_FAILED, CANCELLED, and what `restore` throws.
 */
export async function writeSnapshot<Report>(
  target: string,
  options: WriteSnapshotOptions<Report>,
): Promise<{ file: WrittenSnapshot; wholeSha256: string; report: Report }> {
  const path = resolve(target);
  await using file = await NewFile.create(path);
  // The temporary directory is on the target's file system, so that the database can be moved instead of copied.
  await using scratch = await makeScratch(dirname(path));
  const dataDir = join(scratch.path, 'restored');
  const report = await options.restore(dataDir);
  await rename(join(dataDir, 'member', 'snap', 'db'), file.workPath);
  const { signal, onProgress } = options;
  const wholeSha256 = await appendSnapshotHash(file.workPath, new PhaseProgress({ signal, onBytes: onProgress }));
  const written = { path, ...(await readEnd(file.workPath)) };
  await file.publish();
  return { file: written, wholeSha256, report };
}

async function readEnd(path: string): Promise<Omit<WrittenSnapshot, 'path'>> {
  await using file = await open(path, 'r');
  const { size } = await file.stat();
  const end = Buffer.alloc(SNAPSHOT_TRAILER_BYTES);
  await file.read(end, 0, end.length, size - end.length);
  return { bytes: size, sha256: end.toString('hex') };
}
