import { closeSync, openSync, readSync } from 'node:fs';
import { crc32 } from '../../base/crc32.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import type { SingleRuns } from '../../base/run-checksums.ts';

/** Maximum size of one read while a checksum is verified. */
const PART_BYTES_MAX = 4 * 1024 * 1024;

/** The lower file of an overlay. `BoltWriter` never changes existing pages, so the overlay holds only meta pages and appended pages. */
export interface LowerFile {
  path: string;
  /** Every page below this offset is read from the lower file. */
  bytes: number;
  /** The expected CRC-32 of each run. A run is verified before any of its bytes are used. */
  runs?: SingleRuns | undefined;
}

/** A cached range of the file. `bytes` is 0 until the range has been verified. */
interface Part {
  buffer?: Buffer;
  offset: number;
  bytes: number;
}

/**
 * Reads the read-only base file of an overlay (see `LowerFile`). Each run is verified against its checksum when it is first read, and not
 * in a separate pass. A sequential scan therefore reads the file only once.
 */
export class LowerReader implements Disposable {
  readonly bytes: number;
  readonly #path: string;
  readonly #descriptor: number;
  readonly #runs: SingleRuns | undefined;
  /**
   * Caches the two most recently verified parts of the file, newest first. Caching one part would not be enough: a scan alternates between
   * a branch page and that branch's leaves, and the leaves are stored earlier in the file.
   */
  #parts: [Part, Part] = [
    { offset: 0, bytes: 0 },
    { offset: 0, bytes: 0 },
  ];

  constructor({ path, bytes, runs }: LowerFile) {
    this.bytes = bytes;
    this.#path = path;
    this.#runs = runs;
    this.#descriptor = this.#onDisk(() => openSync(path, 'r'));
  }

  /**
   * Reads at most `length` bytes into `target`, at the offset `start`. Returns the number of bytes read, which is 0 only at the end of the
   * file.
   * @throws EtcdOpsError DISK_FAILED, and OBJECT_DAMAGED naming the bytes that differ.
   */
  read(target: Buffer, start: number, length: number, offset: number): number {
    let end = offset + length;
    if (this.#runs !== undefined) {
      const { runBytes } = this.#runs;
      const run = Math.floor(offset / runBytes);
      this.check(run);
      // Serve the read from a cached part if possible.
      for (const part of this.#parts) {
        const at = offset - part.offset;
        if (at >= 0 && at < part.bytes) return part.buffer!.copy(target, start, at, Math.min(part.bytes, at + length));
      }
      // Stop at the end of this run, because the next one may not be verified yet.
      end = Math.min(end, (run + 1) * runBytes);
    }
    return this.#onDisk(() => readSync(this.#descriptor, target, start, end - offset, offset));
  }

  [Symbol.dispose](): void {
    closeSync(this.#descriptor);
  }

  /** Reads a run of the file and verifies its checksum. Returns false if the run was already verified. */
  check(run: number): boolean {
    const runs = this.#runs;
    if (runs === undefined || runs.isChecked(run)) return false;
    const end = (run + 1) * runs.runBytes;
    // Reuse the older part, which becomes the newest. If the run is larger than the buffer, only its last piece stays cached.
    const [newest, part] = this.#parts;
    this.#parts = [part, newest];
    part.bytes = 0;
    const buffer = (part.buffer ??= Buffer.allocUnsafeSlow(Math.min(runs.runBytes, PART_BYTES_MAX)));
    let sum = 0;
    let offset = run * runs.runBytes;
    for (let isAtEnd = false; offset < end && !isAtEnd;) {
      let filled = 0;
      const wanted = Math.min(buffer.length, end - offset);
      while (filled < wanted && !isAtEnd) {
        const bytes = this.#onDisk(() => readSync(this.#descriptor, buffer, filled, wanted - filled, offset + filled));
        isAtEnd = bytes === 0;
        filled += bytes;
      }
      part.offset = offset;
      sum = crc32(buffer.subarray(0, filled), sum);
      offset += filled;
    }
    runs.check(run, sum, offset);
    part.bytes = offset - part.offset;
    return true;
  }

  #onDisk<Result>(work: () => Result): Result {
    try {
      return work();
    } catch (cause) {
      throw new EtcdOpsError('DISK_FAILED', {
        message: `Cannot read ${this.#path}`,
        facts: { path: this.#path },
        cause,
      });
    }
  }
}
