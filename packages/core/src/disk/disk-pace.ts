import { AsyncLocalStorage } from 'node:async_hooks';
import { monotonicMs, systemClock, type Clock } from '../base/clock.ts';
import { isRecovery } from './work-purpose.ts';
import { isHostWithoutEtcd, sharesDeviceWithEtcd } from './etcd-disk.ts';

// etcd syncs its log before it answers a write, and that sync waits behind all that the disk was given before. So
// background work gives the disk one short piece at a time, and rests in proportion to the time that the piece took.
// The pace belongs to the job and not to a file or store, because test restores and recoveries run the same code.

const MIB = 1024 * 1024;
/** The time that one piece should keep the disk busy: a quarter of etcd's heartbeat interval. */
const PIECE_MS = 25;
/** Writers hand over this much at a time. */
export const PIECE_BYTES_MIN = MIB;
/** A cloud volume slows down at once when its burst ends. At 30 MB/s this is still well below an election timeout. */
const PIECE_BYTES_MAX = 8 * MIB;
/** A sync also seems fast when the kernel has just written its data by itself, so pieces grow slowly. */
const PIECE_GROWTH_MAX = 1.25;
/** With this rest for each busy millisecond, a job takes 40 % of a slow disk's time. */
const REST_RATIO = 1.5;
/** The time that a disk of 400 MB/s would need earns no rest, so faster disks work at their full speed. */
const FAST_BYTES_PER_MS = 400_000;
/** Rests take no signal, so this is also the longest delay of a cancellation. */
const REST_MS_MAX = 500;
/** The time of a smaller transfer is latency, and says nothing about the load on the disk. */
export const TRANSFER_BYTES_MIN = 128 * 1024;
/** After this much has come from the page cache without a break, a job takes its files to be there. */
const CACHED_BYTES_MIN = 4 * MIB;

/** A read from the page cache leaves this count alone, and the kernel's read-ahead raises it (getrusage(2), `ru_inblock`). */
const countBlocksRead = (): number => process.resourceUsage().fsRead;

/** The pace at which one job uses local disks. */
export class DiskPace {
  /** While this returns true, the job takes the largest pieces and does not rest. */
  isHurried = (): boolean => false;
  readonly #clock: Clock;
  readonly #blocksRead: () => number;
  #pieceBytes = PIECE_BYTES_MIN;
  #cachedBytes = 0;
  #turn: Promise<unknown> = Promise.resolve();
  #restsUntilMs = 0;
  #restedUntilMs = 0;
  #restedMs = 0;

  constructor(clock: Clock = systemClock, blocksRead = countBlocksRead) {
    this.#clock = clock;
    this.#blocksRead = blocksRead;
  }

  /** How much may be written between two syncs. */
  get pieceBytes(): number {
    return this.isHurried() ? PIECE_BYTES_MAX : this.#pieceBytes;
  }

  /** How much may be read at once. Linux follows a large read from the disk with a read-ahead of megabytes. */
  get readBytes(): number {
    return this.#isReadingDisk ? TRANSFER_BYTES_MIN : PIECE_BYTES_MIN;
  }

  get #isReadingDisk(): boolean {
    return this.#cachedBytes < CACHED_BYTES_MIN && !this.isHurried();
  }

  get restedMs(): number {
    return this.#restedMs;
  }

  /** Syncs a file that has `bytes` of new data, and derives the next piece and the next rest from the time. */
  async sync(file: { datasync(): Promise<void> }, bytes: number): Promise<void> {
    const { ms } = await this.#transfer(() => file.datasync(), bytes);
    const fitting = Math.min((bytes * PIECE_MS) / Math.max(ms, 1), PIECE_GROWTH_MAX * this.#pieceBytes);
    this.#pieceBytes = Math.max(PIECE_BYTES_MIN, Math.min(Math.floor(fitting), PIECE_BYTES_MAX));
  }

  /** Reads, and takes the rest that this has earned. Reads from the page cache neither wait for their turn nor rest. */
  async read<Result>(read: () => Promise<Result>, bytes: number): Promise<Result> {
    if (bytes < TRANSFER_BYTES_MIN) return await read();
    const blocksBefore = this.#blocksRead();
    const result = this.#isReadingDisk ? (await this.#transfer(read, bytes)).result : await read();
    this.#cachedBytes = this.#blocksRead() > blocksBefore ? 0 : this.#cachedBytes + bytes;
    if (this.#isReadingDisk) await this.rest();
    return result;
  }

  /** Waits for what is left of the rests. Time that the job has spent on other work counts towards them. */
  async rest(): Promise<void> {
    const nowMs = monotonicMs(this.#clock);
    const untilMs = this.#restsUntilMs;
    if (untilMs - nowMs < 1 || this.isHurried()) return;
    // Several files of a job may wait for the same rest.
    this.#restedMs += untilMs - Math.max(nowMs, this.#restedUntilMs);
    this.#restedUntilMs = untilMs;
    await this.#clock.sleep(untilMs - nowMs);
  }

  /** The files of a job take turns, so that their pieces do not add up in the disk's queue. */
  #transfer<Result>(start: () => Promise<Result>, bytes: number): Promise<{ result: Result; ms: number }> {
    const transfer = this.#turn.then(async () => {
      const beganMs = monotonicMs(this.#clock);
      const result = await start();
      const endedMs = monotonicMs(this.#clock);
      const earnedMs = REST_RATIO * Math.max(0, endedMs - beganMs - bytes / FAST_BYTES_PER_MS);
      const owedMs = Math.max(0, this.#restsUntilMs - beganMs);
      this.#restsUntilMs = endedMs + Math.min(owedMs + earnedMs, REST_MS_MAX);
      return { result, ms: endedMs - beganMs };
    });
    this.#turn = transfer.catch(() => undefined);
    return transfer;
  }
}

const paces = new AsyncLocalStorage<DiskPace>();

/** Runs a job whose large reads and writes leave the disk to an etcd most of the time, unless it is a recovery. */
export function paced<Result>(job: () => Result, pace = new DiskPace()): Result {
  return isHostWithoutEtcd() ? job() : paces.run(pace, job);
}

export function currentPace(): DiskPace | undefined {
  return isRecovery() ? undefined : paces.getStore();
}

/** Caches for each open file whether its disk is known to hold no etcd. */
const isOnOtherDisk = new WeakMap<object, boolean>();

/** Returns the pace of the current job, unless the file's disk is known to hold no etcd. */
export function paceFor(file: { fd: number }): DiskPace | undefined {
  const pace = currentPace();
  if (pace === undefined) return undefined;
  if (!isOnOtherDisk.has(file)) isOnOtherDisk.set(file, sharesDeviceWithEtcd(file) === 'no');
  return isOnOtherDisk.get(file) === true ? undefined : pace;
}

/** Starts a stopwatch that leaves out the rests of the current job, and so shows about the time of unpaced work. */
export function startWorkTimer(): () => number {
  const pace = currentPace();
  const read = (): number => monotonicMs() - (pace?.restedMs ?? 0);
  const beganMs = read();
  return () => Math.max(0, Math.round(read() - beganMs));
}
