import { crc32, joinCrc32 } from './crc32.ts';
import { EtcdOpsError } from './errors.ts';

const RUN_BYTES_MIN = 2 ** 20;
const RUNS_MAX = 1024;
/** Hex digits of a CRC-32. */
const DIGITS = 8;

/** `runs` concatenates the CRC-32 of each run of a file as 8 hex digits. All runs have `runBytes` bytes, but the last may be shorter. */
export interface RunChecksums {
  runBytes: number;
  runs: string;
}

/**
 * Calculates the checksums of a file, one for each run. The run size starts at 1 MiB. Whenever there would be more than 1,024 runs, the run
 * size doubles and adjacent checksums are combined.
 */
export class RunSummer {
  #runBytes: number;
  #finishedSums: number[] = [];
  #runSum = 0;
  #currentBytes = 0;

  /** `runBytes` must be a power of two. Tests use smaller runs. */
  constructor(runBytes = RUN_BYTES_MIN) {
    this.#runBytes = runBytes;
  }

  update(chunk: Uint8Array): void {
    for (let offset = 0; offset < chunk.length;) {
      if (this.#currentBytes === this.#runBytes) this.#endRun();
      const part = chunk.subarray(offset, offset + this.#runBytes - this.#currentBytes);
      this.#runSum = crc32(part, this.#runSum);
      this.#currentBytes += part.length;
      offset += part.length;
    }
  }

  /** Returns the checksums of all bytes so far. */
  finish(): RunChecksums {
    const sums = this.#currentBytes === 0 ? this.#finishedSums : [...this.#finishedSums, this.#runSum];
    return { runBytes: this.#runBytes, runs: sums.map(crc32Hex).join('') };
  }

  /** Starts a new run. It is called when the current run is full and more bytes follow. */
  #endRun(): void {
    this.#finishedSums.push(this.#runSum);
    this.#runSum = 0;
    this.#currentBytes = 0;
    if (this.#finishedSums.length < RUNS_MAX) return;
    this.#finishedSums = Array.from({ length: RUNS_MAX / 2 }, (_, pair) => {
      return joinCrc32(this.#finishedSums[2 * pair]!, this.#finishedSums[2 * pair + 1]!, this.#runBytes);
    });
    this.#runBytes *= 2;
  }
}

/** Checks a file against its checksums while it is read from the beginning. */
export class RunChecker {
  readonly #expected: RunChecksums;
  #bytesSeen = 0;
  #runSum = 0;

  constructor(expected: RunChecksums) {
    this.#expected = expected;
  }

  /** @throws EtcdOpsError OBJECT_DAMAGED naming the bytes that differ. */
  update(chunk: Uint8Array): void {
    const { runBytes } = this.#expected;
    for (let offset = 0; offset < chunk.length;) {
      const part = chunk.subarray(offset, offset + runBytes - (this.#bytesSeen % runBytes));
      this.#runSum = crc32(part, this.#runSum);
      this.#bytesSeen += part.length;
      offset += part.length;
      if (this.#bytesSeen % runBytes === 0) this.#endRun(this.#bytesSeen - runBytes);
    }
  }

  /**
   * The number of bytes that each call of `addSum` must cover, except the last call. Pieces of this size never cross the end of a run. It
   * is undefined if the checksums have a run size that etcd-ops never uses.
   */
  get pieceBytes(): number | undefined {
    return this.#expected.runBytes % RUN_BYTES_MIN === 0 ? RUN_BYTES_MIN : undefined;
  }

  /** Like `update`, for bytes whose CRC-32 was calculated elsewhere. */
  addSum(sum: number, bytes: number): void {
    const { runBytes } = this.#expected;
    this.#runSum = joinCrc32(this.#runSum, sum, bytes);
    this.#bytesSeen += bytes;
    if (bytes > 0 && this.#bytesSeen % runBytes === 0) this.#endRun(this.#bytesSeen - runBytes);
  }

  /** @throws EtcdOpsError OBJECT_DAMAGED when the last bytes differ or bytes are missing. */
  finish(): void {
    const partialRunBytes = this.#bytesSeen % this.#expected.runBytes;
    if (partialRunBytes > 0) this.#endRun(this.#bytesSeen - partialRunBytes);
    const runs = Math.ceil(this.#bytesSeen / this.#expected.runBytes);
    if (runs * DIGITS !== this.#expected.runs.length) {
      throw damaged(`it ends after ${this.#bytesSeen} bytes, which does not match its recorded checksums`);
    }
  }

  #endRun(from: number): void {
    requireSum(this.#expected, { from, end: this.#bytesSeen, sum: this.#runSum });
    this.#runSum = 0;
  }
}

/** Checks the runs of a file against their checksums, one by one and in any order. */
export class SingleRuns {
  readonly runBytes: number;
  readonly expected: RunChecksums;
  readonly #checked: Uint8Array;

  constructor(expected: RunChecksums) {
    this.runBytes = expected.runBytes;
    this.expected = expected;
    this.#checked = new Uint8Array(Math.ceil(expected.runs.length / DIGITS));
  }

  get count(): number {
    return this.#checked.length;
  }

  isChecked(run: number): boolean {
    return this.#checked[run] === 1;
  }

  /** Checks one run, given its CRC-32 and its end offset. A mismatch throws OBJECT_DAMAGED. */
  check(run: number, sum: number, end: number): void {
    requireSum(this.expected, { from: run * this.runBytes, end, sum });
    this.#checked[run] = 1;
  }
}

function requireSum(
  { runBytes, runs }: RunChecksums,
  { from, end, sum }: { from: number; end: number; sum: number },
): void {
  const start = Math.floor(from / runBytes) * DIGITS;
  const expected = runs.slice(start, start + DIGITS);
  const found = crc32Hex(sum);
  if (found === expected) return;
  const recorded = expected === '' ? 'no checksum was recorded for them' : `${expected} was recorded`;
  throw damaged(`bytes ${from} to ${end - 1} have the CRC-32 ${found}, and ${recorded}`);
}

export function crc32Hex(sum: number): string {
  return sum.toString(16).padStart(DIGITS, '0');
}

function damaged(message: string): EtcdOpsError {
  return new EtcdOpsError('OBJECT_DAMAGED', { message });
}
