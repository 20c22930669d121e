/**
 * Limits the disk space of temporary files. Each temporary directory, and each file in the spool directory, has a `SpaceGuard` for as long
 * as it exists. A class that writes a large file looks up the guard by the file's path. It asks the guard before each write, because a fast
 * disk could fill up between periodic checks. An etcd data directory has no guard, so its size is not limited.
 */
import { readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { allocatedBytes, cacheFolders, evictCaches } from './cache-folders.ts';
import { judgeWrite, withReserve, type Shortage, type WriteVerdict } from './disk-reserve.ts';
import { readDiskSpaceSync } from './disk-space.ts';
import type { EtcdOpsError } from '../base/errors.ts';
import { bytesBelowLimit, bytesWithoutMargin, limitedVolumeAt, type PodLimit } from './pod-limits.ts';
import { markJobActive } from './pod-jobs.ts';
import { systemFolderFor } from './temporary-folder.ts';
import { currentPurpose, type Purpose } from './work-purpose.ts';

/**
 * The name prefix of temporary directories. It must stay the same in all releases, so that any release can delete the directories that a
 * killed process of another release left behind.
 */
export const SCRATCH_PREFIX = 'compact-';
/**
 * The number of bytes to write between two measurements of the free space. Each measurement takes a round trip on a network disk. btrfs may
 * count newly written data as free until the next sync, so a measurement there can show too late that other programs are filling the disk.
 */
const CHECK_BYTES = 1024 * 1024;

const guards = new Set<SpaceGuard>();
const spools = new Set<string>();

/** Registers a daemon's spool directory, so that the files in it count towards the disk space limit for temporary files. */
export function registerSpool(folder: string): void {
  spools.add(resolve(folder));
}

export class SpaceGuard implements Disposable {
  readonly #path: string;
  readonly #toError: (shortage: Shortage) => EtcdOpsError;
  readonly #kind: 'scratch' | 'snapshot';
  readonly #purpose = currentPurpose();
  readonly #activeJob = markJobActive();
  readonly #device: number | undefined;
  /** This much may be written before the free space is read again. */
  #allowanceBytes = 0;
  /** The bytes that `expect` has reserved, and that are not written yet. */
  #expectedBytes = 0;

  /**
   * Limits the disk space of one file, or of all files below a folder. The limit depends on whether the calling job is routine work, a
   * repair or a restore (see `Purpose`).
   */
  constructor(path: string, refuse: (shortage: Shortage) => EtcdOpsError, kind: 'scratch' | 'snapshot' = 'scratch') {
    this.#path = resolve(path);
    this.#toError = refuse;
    this.#kind = kind;
    this.#device = deviceNumber(dirname(this.#path));
    guards.add(this);
  }

  /** Returns the `SpaceGuard` of this path or of one of its parent directories. Only temporary files have one. */
  static around(path: string): SpaceGuard | undefined {
    const file = resolve(path);
    return [...guards].find((guard) => file === guard.#path || file.startsWith(guard.#path + sep));
  }

  /** Reserves space for a file of a known size, so that other jobs of this process cannot use it. Throws if the file does not fit. */
  expect(bytes: number): void {
    this.require(bytes);
    this.#expectedBytes = bytes;
  }

  /** Checks and counts bytes that are about to be written. */
  take(bytes: number): void {
    if (bytes > this.#allowanceBytes) this.require(bytes);
    else this.#allowanceBytes -= bytes;
    this.#expectedBytes = Math.max(0, this.#expectedBytes - bytes);
  }

  /** Counts bytes that a worker thread has already written. Threads cannot call this object, so their writes are not checked in advance. */
  wrote(bytes: number): void {
    this.#expectedBytes = Math.max(0, this.#expectedBytes - bytes);
    this.require(0);
  }

  /** Throws unless there is disk space for `bytes` additional bytes. If necessary, it first deletes cache entries to free up space. */
  require(bytes: number): void {
    const { leftBytes, shortage } = this.#applyPodLimit(bytes, this.#judgeOnDisk(bytes));
    this.#allowanceBytes = Math.min(leftBytes, CHECK_BYTES);
    if (shortage !== undefined) throw this.#toError(shortage);
  }

  /** Checks that a write leaves enough disk space for etcd. Space that `expect` has reserved for other temporary files counts as used. */
  #judgeOnDisk(bytes: number): WriteVerdict {
    const folder = dirname(this.#path);
    let space = readDiskSpaceSync(folder);
    const missingBytes = bytes + withReserve(space, folder, this.#kind).reserveBytes - space.freeBytes;
    // `evictCaches` returns whether it deleted anything, in which case the space is measured again.
    if (evictCaches(folder, missingBytes)) space = readDiskSpaceSync(folder);
    const others = [...guards].filter((guard) => guard !== this && guard.#device === this.#device);
    const expectedByOthers = others.reduce((sum, guard) => sum + guard.#expectedBytes, 0);
    const paths = [this, ...others].map((guard) => guard.#path);
    const existingBytes = (): number => expectedByOthers + measureTemporaryFiles(paths, this.#device);
    return judgeWrite(
      { ...space, freeBytes: space.freeBytes - expectedByOthers },
      { folder, bytes, kind: this.#kind, purpose: this.#purpose, existingBytes },
    );
  }

  /** Applies the size limit of a pod's volume, in addition to the limit of the disk. Even a restore must respect the pod's limit. */
  #applyPodLimit(bytes: number, onDisk: WriteVerdict): WriteVerdict {
    const limit = limitedVolumeAt(this.#path);
    if (limit === undefined) return onDisk;
    const inVolume = [...guards].filter((guard) => limitedVolumeAt(guard.#path) !== undefined);
    const unwrittenBytes = (guard: SpaceGuard): number => (guard === this ? bytes : guard.#expectedBytes);
    const comingBytes = inVolume.reduce((sum, guard) => sum + unwrittenBytes(guard), 0);
    let leftBytes = bytesBelowLimit(this.#path) - comingBytes;
    if (evictCaches(limit.folder, -leftBytes)) leftBytes = bytesBelowLimit(this.#path) - comingBytes;
    if (leftBytes >= 0 && onDisk.shortage === undefined) return { leftBytes: Math.min(leftBytes, onDisk.leftBytes) };

    // The write does not fit. Measure this job's own share, to find out whether it would fit without the other jobs.
    const byJob = Map.groupBy(inVolume, (guard) => guard.#activeJob.job);
    const ofThisJob = byJob.get(this.#activeJob.job) ?? [];
    const neededBytes = ofThisJob.reduce((sum, guard) => sum + allocatedBytes(guard.#path) + unwrittenBytes(guard), 0);
    const usage = { neededBytes, leftBytes, otherJobs: byJob.size - 1 };
    return { leftBytes: 0, shortage: shortageInPod(limit, this.#purpose, usage, onDisk.shortage) };
  }

  [Symbol.dispose](): void {
    guards.delete(this);
    this.#activeJob[Symbol.dispose]();
  }
}

interface VolumeUsage {
  /** The total space that the rejected job needs in the volume. */
  neededBytes: number;
  /** The part of the limit that all jobs together leave unused. It is negative if they exceed the limit. */
  leftBytes: number;
  otherJobs: number;
}

/**
 * Determines why a write does not fit in a pod's volume. If the job would fit once the pod's other jobs have ended, the result has the
 * field `crowdedBy`. That field makes the job restart later instead of failing.
 */
function shortageInPod(
  limit: PodLimit,
  purpose: Purpose,
  { neededBytes, leftBytes, otherJobs }: VolumeUsage,
  onDisk: Shortage | undefined,
): Shortage {
  const atLimit = (usableBytes: number): Shortage => ({
    neededBytes,
    usableBytes,
    freeBytes: usableBytes,
    reserveBytes: 0,
    purpose,
    isMemoryLimited: false,
    limit,
  });
  // A job that exceeds the limit by itself can never fit.
  if (neededBytes > bytesWithoutMargin(limit)) return atLimit(bytesWithoutMargin(limit));
  const shortage = onDisk ?? atLimit(Math.max(0, neededBytes + leftBytes));
  const fitsAlone = neededBytes <= (onDisk?.usableBytes ?? Infinity);
  return fitsAlone && otherJobs > 0 ? { ...shortage, crowdedBy: otherJobs } : shortage;
}

/** Adds up the sizes of the temporary files on one disk. It counts the paths in `own`, and the readable files of other processes. */
function measureTemporaryFiles(own: readonly string[], device: number | undefined): number {
  const isOnDisk = (path: string): boolean => deviceNumber(path) === device;
  const parents = new Set([...own.map(dirname), resolve(systemFolderFor('databases')), ...cacheFolders()]);
  const found = [...parents].filter(isOnDisk).flatMap(scratchDirectoriesIn);
  const paths = [...new Set([...own, ...found, ...[...spools].filter(isOnDisk)])];
  // Skip paths inside other paths, so that no file is counted twice.
  const outermost = paths.filter((path) => !paths.some((other) => path.startsWith(other + sep)));
  return outermost.reduce((sum, path) => sum + allocatedBytes(path), 0);
}

function scratchDirectoriesIn(folder: string): string[] {
  try {
    return readdirSync(folder).flatMap((name) => (name.startsWith(SCRATCH_PREFIX) ? join(folder, name) : []));
  } catch {
    return [];
  }
}

function deviceNumber(path: string): number | undefined {
  try {
    return statSync(path).dev;
  } catch {
    return undefined;
  }
}
