import { statfs } from 'node:fs/promises';
import { EtcdOpsError } from './errors.ts';

const MIB = 1024 * 1024;
/**
 * The reserve is disk space that backups leave free for etcd's WAL and a defragmentation: this share of the disk, up to etcd's default
 * quota.
 */
const RESERVE_SHARE = 0.1;
const RESERVE_BYTES_MAX = 2_048 * MIB;
const RESERVE_VARIABLE = 'ETCD_OPS_DISK_RESERVE_BYTES';
/** A stream checks the free space again after this many bytes, because other processes write to the disk, too. */
const POLL_BYTES = 16 * MIB;
const POLL_MS = 100;

export interface DiskRoom {
  freeBytes: number;
  /** Backups leave this much free, because the disk may be etcd's own. */
  reserveBytes: number;
}

/** Makes the error for a write that would take from the reserve. */
export type ReserveErrorFactory = (room: DiskRoom) => EtcdOpsError;

/**
 * Reads the free space of the disk that holds `directory`.
 * @throws EtcdOpsError CONFIG_INVALID; errors of `statfs`.
 */
export async function readDiskRoom(directory: string): Promise<DiskRoom> {
  const { bavail, blocks, bsize } = await statfs(directory);
  // Some network and FUSE file systems report no size at all.
  if (blocks === 0) return { freeBytes: Infinity, reserveBytes: 0 };
  const usual = Math.min(Math.floor(blocks * bsize * RESERVE_SHARE), RESERVE_BYTES_MAX);
  return { freeBytes: bavail * bsize, reserveBytes: configuredReserve() ?? usual };
}

/** Describes a disk for a message: `12 free bytes and a reserve of 10 (...)`. */
export function describeRoom({ freeBytes, reserveBytes }: DiskRoom): string {
  return `${freeBytes} free bytes and a reserve of ${reserveBytes} (${RESERVE_VARIABLE})`;
}

/** Throws the error from `refuse` unless `bytes` fit without using the reserve. Returns how many more bytes would fit. */
export async function requireRoom(directory: string, bytes: number, refuse: ReserveErrorFactory): Promise<number> {
  const room = await readDiskRoom(directory);
  const leftBytes = room.freeBytes - room.reserveBytes - bytes;
  if (leftBytes < 0) throw refuse(room);
  return leftBytes;
}

/** Passes on chunks that are written to `directory`, and throws the error from `refuse` before a chunk that would take from the reserve. */
export async function* withinReserve<Chunk extends Uint8Array>(
  chunks: AsyncIterable<Chunk>,
  directory: string,
  refuse: ReserveErrorFactory,
): AsyncGenerator<Chunk> {
  let allowedBytes = 0;
  for await (const chunk of chunks) {
    allowedBytes -= chunk.length;
    if (allowedBytes < 0) allowedBytes = Math.min(await requireRoom(directory, chunk.length, refuse), POLL_BYTES);
    yield chunk;
  }
}

/**
 * Runs work that fills a scratch directory by an amount that is not known before, and aborts it when it reaches the reserve.
 * @throws EtcdOpsError DISK_FAILED
 */
export async function guardReserve<Result>(
  directory: string,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const refuse: ReserveErrorFactory = (room) =>
    new EtcdOpsError('DISK_FAILED', {
      message: `The disk of the scratch directory ${directory} is too full: it has ${describeRoom(room)}`,
      remedy: {
        en: 'Free space there, or set ETCD_OPS_SCRATCH_DIR to a larger disk.',
        zh: '请腾出空间，或把 ETCD_OPS_SCRATCH_DIR 设到更大的磁盘上。',
      },
      facts: { path: directory },
    });
  await requireRoom(directory, 0, refuse);
  const full = new AbortController();
  const poll = (): void => void requireRoom(directory, 0, refuse).catch((error: unknown) => full.abort(error));
  const timer = setInterval(poll, POLL_MS);
  try {
    return await work(AbortSignal.any([signal, full.signal]));
  } catch (error) {
    throw full.signal.aborted && !signal.aborted ? full.signal.reason : error;
  } finally {
    clearInterval(timer);
  }
}

/** Reads the disk reserve from the environment. It belongs to the host, so all stores and spools of the process share it. */
function configuredReserve(): number | undefined {
  // oxlint-disable-next-line node/no-process-env -- stores are opened from specs, which travel between hosts
  const text = process.env[RESERVE_VARIABLE]?.trim() ?? '';
  if (text === '') return undefined;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `${RESERVE_VARIABLE} is a number of bytes, and ${text} is none`,
      zh: `${RESERVE_VARIABLE} 应为字节数，而 ${text} 不是`,
    },
  });
}
