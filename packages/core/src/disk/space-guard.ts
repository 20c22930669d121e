/**
 * The room of the temporary files. Each scratch directory and each file of the spool has a `ScratchRoom` while it
 * exists. The classes that write large files also make data directories, so they look for the room of their path when
 * they open it. They ask before they write, because a fast disk fills between two polls.
 */
import { readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { allocatedBytes, cacheFolders, evictCaches } from './cache-folders.ts';
import { judgeWrite, roomOf, type Shortage } from './disk-reserve.ts';
import { readDiskSpaceSync } from './disk-space.ts';
import type { EtcdOpsError } from '../base/errors.ts';
import { bytesBelowLimit, usableBytesOf, volumeAround } from './pod-limits.ts';
import { holdRoom } from './pod-jobs.ts';
import { systemFolderFor } from './temporary-folder.ts';
import { currentPurpose } from './work-purpose.ts';

/** All releases name their scratch directories alike, so that each removes what a killed run of another has left. */
export const SCRATCH_PREFIX = 'compact-';
/** The free space is read again after this many bytes, because that takes a round trip on a network disk. */
const CHECK_BYTES = 1024 * 1024;

type Judgement = ReturnType<typeof judgeWrite>;

const rooms = new Set<ScratchRoom>();
const spools = new Set<string>();

/** Counts all in the spool of a daemon among our temporary files. */
export function registerSpool(folder: string): void {
  spools.add(resolve(folder));
}

export class ScratchRoom implements Disposable {
  readonly #path: string;
  readonly #refuse: (shortage: Shortage) => EtcdOpsError;
  readonly #kind: 'scratch' | 'snapshot';
  readonly #purpose = currentPurpose();
  readonly #held = holdRoom();
  readonly #device: number | undefined;
  /** This much may be written before the next look at the disk. */
  #uncheckedBytes = 0;
  /** This much was granted by `expect`, and is not written yet. */
  #promisedBytes = 0;

  /** Guards a file, or all below a folder, for the purpose of the calling job. */
  constructor(path: string, refuse: (shortage: Shortage) => EtcdOpsError, kind: 'scratch' | 'snapshot' = 'scratch') {
    this.#path = resolve(path);
    this.#refuse = refuse;
    this.#kind = kind;
    this.#device = deviceOf(dirname(this.#path));
    rooms.add(this);
  }

  /** Returns the room around a path. A lasting file has none. */
  static of(path: string): ScratchRoom | undefined {
    const file = resolve(path);
    return [...rooms].find((room) => file === room.#path || file.startsWith(room.#path + sep));
  }

  /** Refuses a file of a known size at once, or else keeps its room from the other jobs of this process. */
  expect(bytes: number): void {
    this.require(bytes);
    this.#promisedBytes = bytes;
  }

  /** Admits bytes that are about to be written. */
  take(bytes: number): void {
    if (bytes > this.#uncheckedBytes) this.require(bytes);
    else this.#uncheckedBytes -= bytes;
    this.#promisedBytes = Math.max(0, this.#promisedBytes - bytes);
  }

  /** Notes bytes that a thread has written, which cannot ask first. */
  wrote(bytes: number): void {
    this.#promisedBytes = Math.max(0, this.#promisedBytes - bytes);
    this.require(0);
  }

  /** Throws the refusal unless `bytes` more fit now. Caches give way first. */
  require(bytes: number): void {
    const folder = dirname(this.#path);
    let space = readDiskSpaceSync(folder);
    const lackingBytes = bytes + roomOf(space, folder, this.#kind).reserveBytes - space.freeBytes;
    if (evictCaches(folder, lackingBytes)) space = readDiskSpaceSync(folder);
    const others = [...rooms].filter((room) => room !== this && room.#device === this.#device);
    const promisedBytes = others.reduce((sum, room) => sum + room.#promisedBytes, 0);
    const paths = [this, ...others].map((room) => room.#path);
    const onDisk = judgeWrite(
      { ...space, freeBytes: space.freeBytes - promisedBytes },
      {
        folder,
        bytes,
        kind: this.#kind,
        purpose: this.#purpose,
        heldBytes: () => promisedBytes + measureTemporaryFiles(paths, this.#device),
      },
    );
    const judged = this.#judgeInPod(bytes, onDisk);
    this.#uncheckedBytes = Math.min(judged.leftBytes, CHECK_BYTES);
    if (judged.shortage !== undefined) throw this.#refuse(judged.shortage);
  }

  /** Adds the limit of a pod's volume, which holds for every purpose, and tells whether other jobs cause a shortage. */
  #judgeInPod(bytes: number, onDisk: Judgement): Judgement {
    const limit = volumeAround(this.#path);
    if (limit === undefined) return onDisk;
    const inVolume = [...rooms].filter((room) => volumeAround(room.#path) !== undefined);
    const promisedBy = (room: ScratchRoom): number => (room === this ? bytes : room.#promisedBytes);
    const comingBytes = inVolume.reduce((sum, room) => sum + promisedBy(room), 0);
    let leftBytes = bytesBelowLimit(this.#path) - comingBytes;
    if (evictCaches(limit.folder, -leftBytes)) leftBytes = bytesBelowLimit(this.#path) - comingBytes;
    if (leftBytes >= 0 && onDisk.shortage === undefined) return { leftBytes: Math.min(leftBytes, onDisk.leftBytes) };

    const byJob = Map.groupBy(inVolume, (room) => room.#held.holder);
    const own = byJob.get(this.#held.holder) ?? [];
    const neededBytes = own.reduce((sum, room) => sum + allocatedBytes(room.#path) + promisedBy(room), 0);
    const isBeyondLimit = neededBytes > usableBytesOf(limit);
    const usableBytes = isBeyondLimit ? usableBytesOf(limit) : Math.max(0, neededBytes + leftBytes);
    const sizes = { neededBytes, usableBytes, freeBytes: usableBytes, reserveBytes: 0 };
    const ofLimit = { ...sizes, purpose: this.#purpose, isOfMemory: false, limit };
    const shortage = isBeyondLimit ? ofLimit : (onDisk.shortage ?? ofLimit);
    const fitsAlone = !isBeyondLimit && neededBytes <= (onDisk.shortage?.usableBytes ?? Infinity);
    return {
      leftBytes: 0,
      shortage: fitsAlone && byJob.size > 1 ? { ...shortage, crowdedBy: byJob.size - 1 } : shortage,
    };
  }

  [Symbol.dispose](): void {
    rooms.delete(this);
    this.#held[Symbol.dispose]();
  }
}

/** Adds up the temporary files on one disk: those in `own`, and those of other processes that this one may read. */
function measureTemporaryFiles(own: readonly string[], device: number | undefined): number {
  const isOnDisk = (path: string): boolean => deviceOf(path) === device;
  const parents = new Set([...own.map(dirname), resolve(systemFolderFor('databases')), ...cacheFolders()]);
  const found = [...parents].filter(isOnDisk).flatMap(scratchDirectoriesIn);
  const paths = [...new Set([...own, ...found, ...[...spools].filter(isOnDisk)])];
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

function deviceOf(path: string): number | undefined {
  try {
    return statSync(path).dev;
  } catch {
    return undefined;
  }
}
