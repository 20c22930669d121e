import {
  closeSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import type { Random } from '@etcd-ops/core';
import type { Frame } from './log-frames.ts';

/** A member's database at a time when it contained all entries up to `index`. */
export interface Flush {
  index: number;
  bytes: Buffer;
}

export interface Disk {
  dataDir: string;
  flushes: readonly Flush[];
  frames: readonly Frame[];
}

const PAGE = 4096;
const SECTOR = 512;

/**
 * Ways to damage a database. Each returns an index that the database has certainly applied, or undefined if it may be entirely unusable.
 */
export const DATABASE_DAMAGE = {
  none: ({ flushes }) => flushes.at(-1)!.index,
  /** The disk confirmed commits that it never wrote. */
  stale(disk, random) {
    const { index, bytes } = random.pick(disk.flushes);
    writeFileSync(database(disk), bytes);
    return index;
  },
  /** The disk wrote the meta pages of the last commits, but only some of their other pages. */
  'pages lost'(disk, random) {
    const old = random.pick(disk.flushes).bytes;
    for (let at = 2 * PAGE; at < Math.min(statSync(database(disk)).size, 256 * PAGE); at += PAGE) {
      const page = at < old.length ? old.subarray(at, at + PAGE) : Buffer.alloc(PAGE);
      if (random.integer(1, 4) === 1) overwrite(database(disk), at, page);
    }
    return undefined;
  },
  'meta page torn'(disk, random) {
    overwrite(database(disk), random.pick([0, PAGE]), random.bytes(SECTOR));
    return disk.flushes[0]!.index;
  },
  'page zeroed': (disk, random) => overwrite(database(disk), usedPage(disk, random), Buffer.alloc(PAGE)),
  'page garbled': (disk, random) => overwrite(database(disk), usedPage(disk, random), random.bytes(PAGE)),
  cut(disk, random) {
    truncateSync(database(disk), usedPage(disk, random));
    return undefined;
  },
  emptied(disk) {
    truncateSync(database(disk), 0);
    return undefined;
  },
  deleted(disk) {
    rmSync(database(disk));
    return undefined;
  },
  /** The disk became full during a defragmentation. */
  'half a copy beside it'(disk, random) {
    const copy = readFileSync(database(disk)).subarray(0, usedPage(disk, random));
    writeFileSync(`${database(disk)}.tmp.123`, copy);
    return disk.flushes.at(-1)!.index;
  },
} satisfies Record<string, (disk: Disk, random: Random) => number | undefined>;

export const LOG_DAMAGE = {
  none: () => undefined,
  cut(disk, random) {
    const { path, offset } = lateByte(disk, random);
    truncateSync(path, offset);
  },
  'end zeroed'(disk, random) {
    const { path, offset } = lateByte(disk, random);
    const { size } = statSync(path);
    truncateSync(path, offset - (offset % SECTOR));
    truncateSync(path, size);
  },
  'sector zeroed'(disk, random) {
    const { path, offset } = anyByte(disk.frames, random);
    overwrite(path, offset - (offset % SECTOR), Buffer.alloc(SECTOR));
  },
  'sector garbled'(disk, random) {
    const { path, offset } = anyByte(disk.frames, random);
    overwrite(path, offset - (offset % SECTOR), random.bytes(SECTOR));
  },
  'bit flipped'(disk, random) {
    const { path, offset, byte } = anyByte(disk.frames, random);
    overwrite(path, offset, Buffer.of(byte ^ (1 << random.integer(0, 7))));
  },
  'segment emptied': (disk, random) => truncateSync(random.pick(disk.frames).path, 0),
  'segment deleted': (disk, random) => rmSync(random.pick(disk.frames).path),
} satisfies Record<string, (disk: Disk, random: Random) => void>;

export const SNAPSHOT_DAMAGE = {
  none: () => undefined,
  'newest emptied': (disk) =>
    raftSnapshots(disk)
      .slice(-1)
      .forEach((path) => truncateSync(path, 0)),
  'all garbled': (disk, random) => raftSnapshots(disk).forEach((path) => overwrite(path, 0, random.bytes(SECTOR))),
  'all deleted': (disk) => raftSnapshots(disk).forEach((path) => rmSync(path)),
} satisfies Record<string, (disk: Disk, random: Random) => void>;

export function database({ dataDir }: Pick<Disk, 'dataDir'>): string {
  return join(dataDir, 'member', 'snap', 'db');
}

function raftSnapshots({ dataDir }: Disk): string[] {
  const snapDir = join(dataDir, 'member', 'snap');
  const names = readdirSync(snapDir).filter((name) => name.endsWith('.snap'));
  return names.toSorted().map((name) => join(snapDir, name));
}

/** Returns the offset of a page below the high water mark, which is at byte 56 of a meta page. */
function usedPage(disk: Disk, random: Random): number {
  return random.integer(2, readFileSync(database(disk)).readUInt32LE(56) - 1) * PAGE;
}

function anyByte(frames: readonly Frame[], random: Random): { path: string; offset: number; byte: number } {
  const { path, offset, bytes } = random.pick(frames);
  const at = random.integer(0, bytes.length - 1);
  return { path, offset: offset + at, byte: bytes[at]! };
}

function lateByte({ frames }: Disk, random: Random): { path: string; offset: number } {
  return anyByte(frames.slice(-random.integer(2, 80)), random);
}

function overwrite(path: string, offset: number, bytes: Buffer): undefined {
  const file = openSync(path, 'r+');
  writeSync(file, bytes, 0, bytes.length, offset);
  closeSync(file);
}
