import { AsyncLocalStorage } from 'node:async_hooks';
import { monotonicMs, systemClock, type Clock } from '../base/clock.ts';
import { isRecovery } from './work-purpose.ts';
import { isHostWithoutEtcd, sharesDeviceWithEtcd } from './etcd-disk.ts';

// Paces the disk I/O of background work. etcd syncs its WAL before it acknowledges a write, and that sync waits behind all I/O that is
// already queued for the disk. So background work transfers one small piece at a time, and then pauses ("rests") in proportion to the time
// that the piece took.
//
// The throttle belongs to the running job, and not to a file or store. Test restores and real recoveries run the same code, but only test
// restores should be throttled.

const MIB = 1024 * 1024;
/** Data is written in pieces, with a sync after each. This is the target duration of a piece: a quarter of etcd's heartbeat interval. */
const PIECE_MS = 25;
/** The minimum amount of data to write between two syncs. Callers write this much at a time. */
export const PIECE_BYTES_MIN = MIB;
/**
 * The maximum amount of data to write between two syncs. A cloud volume slows down abruptly when its burst credits run out. Even at 30
 * MB/s, syncing this much data takes far less time than etcd's election timeout.
 */
const PIECE_BYTES_MAX = 8 * MIB;
/**
 * The maximum factor by which the amount of data between two syncs may grow from one sync to the next. The factor is small, because a sync
 * can be fast even on a slow disk if the kernel has just flushed the data by itself.
 */
const PIECE_GROWTH_MAX = 1.25;
/** The pause for each millisecond of I/O. With this ratio, a job uses 40 % of a slow disk's time. */
const REST_RATIO = 1.5;
/** Disks of at least this speed (400 MB/s) are not throttled. A slower transfer causes a pause in proportion to its extra time. */
const FAST_BYTES_PER_MS = 400_000;
/** The longest pause for I/O throttling. A pause cannot be interrupted, so cancelling a job can take up to this long. */
const REST_MS_MAX = 500;
/** The smallest transfer that is timed for throttling. The time of a smaller one is mostly latency, and does not show the disk's load. */
export const TRANSFER_BYTES_MIN = 128 * 1024;
/** After this many consecutive bytes have come from the page cache, a job assumes that its files are cached. */
const CACHED_BYTES_MIN = 4 * MIB;

/** Counts the blocks read from disk, which includes the kernel's read-ahead but not the page cache (getrusage(2), `ru_inblock`). */
const countBlocksRead = (): number => process.resourceUsage().fsRead;

/** The I/O throttle for one job's use of local disks. */
export class DiskPace {
  /** While this returns true, the job does not pause, and writes the maximum amount of data between syncs. */
  isHurried = (): boolean => false;
  readonly #clock: Clock;
  readonly #blocksRead: () => number;
  #pieceBytes = PIECE_BYTES_MIN;
  /** The bytes that have been read in a row from the page cache. */
  #cachedBytes = 0;
  #previousTransfer: Promise<unknown> = Promise.resolve();
  #pauseEndMs = 0;
  /** The time up to which pauses are included in `#restedMs`. */
  #countedUntilMs = 0;
  #restedMs = 0;

  constructor(clock: Clock = systemClock, blocksRead = countBlocksRead) {
    this.#clock = clock;
    this.#blocksRead = blocksRead;
  }

  /** How much may be written between two syncs. */
  get pieceBytes(): number {
    return this.isHurried() ? PIECE_BYTES_MAX : this.#pieceBytes;
  }

  /** The most bytes to read at once. Reads are limited because Linux follows a large read from the disk with megabytes of read-ahead. */
  get readBytes(): number {
    return this.#isReadingDisk ? TRANSFER_BYTES_MIN : PIECE_BYTES_MIN;
  }

  get #isReadingDisk(): boolean {
    return this.#cachedBytes < CACHED_BYTES_MIN && !this.isHurried();
  }

  get restedMs(): number {
    return this.#restedMs;
  }

  /** Syncs a file that has `bytes` of new data. The duration of the sync determines the next pause and the size of the next piece. */
  async sync(file: { datasync(): Promise<void> }, bytes: number): Promise<void> {
    const { ms } = await this.#transfer(() => file.datasync(), bytes);
    // Size the next piece so that it takes `PIECE_MS` at the measured speed.
    const fittingBytes = Math.min((bytes * PIECE_MS) / Math.max(ms, 1), PIECE_GROWTH_MAX * this.#pieceBytes);
    this.#pieceBytes = Math.max(PIECE_BYTES_MIN, Math.min(Math.floor(fittingBytes), PIECE_BYTES_MAX));
  }

  /** Reads, and then pauses in proportion to the duration. Reads from the page cache are neither queued nor followed by a pause. */
  async read<Result>(read: () => Promise<Result>, bytes: number): Promise<Result> {
    if (bytes < TRANSFER_BYTES_MIN) return await read();
    const blocksBefore = this.#blocksRead();
    const result = this.#isReadingDisk ? (await this.#transfer(read, bytes)).result : await read();
    // Any block that was read from the disk ends the series of cached reads.
    this.#cachedBytes = this.#blocksRead() > blocksBefore ? 0 : this.#cachedBytes + bytes;
    if (this.#isReadingDisk) await this.rest();
    return result;
  }

  /** Waits until the pause after the last disk I/O is over. Time that the job has since spent on other work shortens the wait. */
  async rest(): Promise<void> {
    const nowMs = monotonicMs(this.#clock);
    const untilMs = this.#pauseEndMs;
    if (untilMs - nowMs < 1 || this.isHurried()) return;
    // Several files of one job may wait for the same pause, so add each pause to the total only once.
    this.#restedMs += untilMs - Math.max(nowMs, this.#countedUntilMs);
    this.#countedUntilMs = untilMs;
    await this.#clock.sleep(untilMs - nowMs);
  }

  /** Runs one read or sync. A job runs only one of these at a time, so that its I/O does not pile up in the disk's queue. */
  #transfer<Result>(start: () => Promise<Result>, bytes: number): Promise<{ result: Result; ms: number }> {
    const transfer = this.#previousTransfer.then(async () => {
      const beganMs = monotonicMs(this.#clock);
      const result = await start();
      const endedMs = monotonicMs(this.#clock);
      // Pause only for the time beyond what a fast disk would need, and add what was left of the previous pause.
      const newPauseMs = REST_RATIO * Math.max(0, endedMs - beganMs - bytes / FAST_BYTES_PER_MS);
      const remainingPauseMs = Math.max(0, this.#pauseEndMs - beganMs);
      this.#pauseEndMs = endedMs + Math.min(remainingPauseMs + newPauseMs, REST_MS_MAX);
      return { result, ms: endedMs - beganMs };
    });
    this.#previousTransfer = transfer.catch(() => undefined);
    return transfer;
  }
}

const paces = new AsyncLocalStorage<DiskPace>();

/**
 * Runs a job with throttled disk I/O, so that the disk is free for etcd most of the time. A recovery is not throttled. Besides scheduled
 * tasks, the commands `backup`, `verify`, `merge`, `compact` and `copy` are throttled.
 */
export function paced<Result>(job: () => Result, pace = new DiskPace()): Result {
  return isHostWithoutEtcd() ? job() : paces.run(pace, job);
}

export function currentPace(): DiskPace | undefined {
  return isRecovery() ? undefined : paces.getStore();
}

/** Caches, for each open file, whether the file is on a disk that etcd is known not to use. */
const isOnOtherDisk = new WeakMap<object, boolean>();

/** Returns the I/O throttle of the current job. Returns undefined if the file is on a disk that etcd is known not to use. */
export function paceFor(file: { fd: number }): DiskPace | undefined {
  const pace = currentPace();
  if (pace === undefined) return undefined;
  if (!isOnOtherDisk.has(file)) isOnOtherDisk.set(file, sharesDeviceWithEtcd(file) === 'no');
  return isOnOtherDisk.get(file) === true ? undefined : pace;
}

/** Starts a stopwatch that excludes the pauses of the current job, and so approximates how long the work would take without throttling. */
export function startWorkTimer(): () => number {
  const pace = currentPace();
  const read = (): number => monotonicMs() - (pace?.restedMs ?? 0);
  const beganMs = read();
  return () => Math.max(0, Math.round(read() - beganMs));
}
