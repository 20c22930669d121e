import { createHash } from 'node:crypto';
import { freeMemoryOf } from '../../base/free-buffer.ts';
import { Yielder } from '../../base/yielding.ts';
import type { LeaseRecord } from '../mvcc/lease-record.ts';
import type { RowBlock } from '../rows/row-block.ts';
import {
  asDamage,
  assertDeltaHash,
  assertHeaderFits,
  assertTotals,
  decodeIndexBlock,
  decodeLeasesBlock,
  decodeRowsBlock,
  decodeTimesBlock,
} from './delta-checks.ts';
import { checkStoredBlock } from './delta-block.ts';
import { deltaFacts, readDeltaFooter, type DeltaFooter } from './delta-footer.ts';
import {
  BLOCK_HEADER_BYTES,
  damagedDelta,
  DELTA_BYTES_MIN,
  DELTA_HEADER_BYTES,
  DELTA_SHA256_BYTES,
  DELTA_TAIL_BYTES,
  paddingAt,
  type BlockSpan,
  type DeltaFacts,
  type ObservedTime,
  type RowsBlockLocation,
} from './delta-format.ts';
import { RowSequence } from './row-sequence.ts';

/** The source from which a delta is read. `read` must return exactly the requested bytes. Requests never go beyond the end of the delta. */
export interface DeltaSource {
  /** Size of the object. */
  bytes: number;
  read(offset: number, length: number): Promise<Buffer>;
  /** Enables prefetching, in reads of about this size. By default, larger reads are made on demand. */
  readAheadBytes?: number;
  /** The number of prefetching reads that may run at once. The default is 1. */
  readsAhead?: number;
  /** Called with a buffer that `read` returned, once the data in that buffer has been consumed. The source may then reuse the buffer. */
  release?: ((bytes: Buffer) => void) | undefined;
}

export interface RowBlockRange {
  /** The lowest and highest revision to read. By default, all revisions are read. */
  fromRevision?: number;
  toRevision?: number;
  /** Whether the CRC of each block is checked; default true. See `decodeBlock`. */
  crc?: boolean;
  /** Set this if the caller no longer uses a block once it has requested the next block. Each block's memory is then freed immediately. */
  isTransient?: boolean;
  signal?: AbortSignal | undefined;
}

/** The size of the first read, from the end of the delta. It usually covers the footer, the index, the leases and the times. */
const TAIL_READ_BYTES = 64 * 1024;
/** Adjacent blocks are downloaded together, up to this size. */
const ROWS_READ_BYTES = 4 * 1024 * 1024;

/**
 * Reads parts of a delta through ranged reads. Everything it returns has passed its CRC and matches the header, footer and index. Only
 * `verify` checks the SHA-256 of the whole object.
 */
export class DeltaReader {
  readonly facts: DeltaFacts;
  /** The locations of the delta's blocks of rows, in order. */
  readonly index: readonly RowsBlockLocation[];
  readonly #source: DeltaSource;
  readonly #footer: DeltaFooter;
  readonly #tail: Buffer;

  private constructor(source: DeltaSource, footer: DeltaFooter, index: RowsBlockLocation[], tail: Buffer) {
    this.#source = source;
    this.#footer = footer;
    this.#tail = tail;
    this.facts = deltaFacts(footer);
    this.index = index;
  }

  /** Reads the header, the footer and the index. A failed check throws DELTA_DAMAGED with the byte offset. */
  static async open(source: DeltaSource): Promise<DeltaReader> {
    if (source.bytes < DELTA_BYTES_MIN) throw damagedDelta(0, `${source.bytes} bytes are too few for a delta`);
    const tailBytes = Math.min(source.bytes, TAIL_READ_BYTES);
    const [head, tail] = await Promise.all([
      readExactly(source, 0, DELTA_HEADER_BYTES),
      readExactly(source, source.bytes - tailBytes, tailBytes),
    ]);
    const footer = readDeltaFooter(tail.subarray(tail.length - DELTA_TAIL_BYTES), source.bytes);
    assertHeaderFits(head, footer);
    return new DeltaReader(source, footer, decodeIndexBlock(await readSpan(source, tail, footer.index), footer), tail);
  }

  async leases(): Promise<LeaseRecord[]> {
    if (this.#footer.leases === undefined) return [];
    return decodeLeasesBlock(await readSpan(this.#source, this.#tail, this.#footer.leases), this.#footer);
  }

  async times(): Promise<ObservedTime[]> {
    if (this.#footer.times === undefined) return [];
    return decodeTimesBlock(await readSpan(this.#source, this.#tail, this.#footer.times), this.#footer);
  }

  /**
   * Yields the blocks that contain the rows of a revision range. Blocks are yielded whole, so the first and the last block may also contain
   * rows outside the range. Use `RowBlock.firstRowAbove` to skip those.
   */
  async *rowBlocks(range: RowBlockRange = {}): AsyncGenerator<RowBlock> {
    const { fromRevision = 0, toRevision = Infinity } = range;
    const wanted = this.index.filter(
      (block) => block.lastRevision >= fromRevision && block.firstRevision <= toRevision,
    );
    yield* this.blocksAt(wanted, range);
  }

  /** Yields the blocks at the given locations. The locations come from `index`, and must be in ascending order. */
  async *blocksAt(
    locations: readonly RowsBlockLocation[],
    { crc = true, isTransient = false, signal }: Pick<RowBlockRange, 'crc' | 'isTransient' | 'signal'> = {},
  ): AsyncGenerator<RowBlock> {
    const yielder = new Yielder({ signal });
    for await (const { location, bytes } of readBlocks(this.#source, locations, yielder)) {
      const block = decodeRowsBlock(bytes, location, { crc });
      yield block;
      // An uncompressed block is a view of the source's bytes.
      if (isTransient && block.bytes.buffer !== bytes.buffer) freeMemoryOf(block.bytes);
    }
  }

  /**
   * Verifies the CRCs of the parts of the delta that a restore of this revision range does not read. These parts are the changes outside
   * the range, and the block that records when each revision was observed.
   */
  async checkUnread({ fromRevision = 0, toRevision = Infinity, signal }: RowBlockRange): Promise<void> {
    await this.times();
    const unread = this.index.filter((block) => block.lastRevision < fromRevision || block.firstRevision > toRevision);
    const yielder = new Yielder({ signal });
    for await (const { location, bytes } of readBlocks(this.#source, unread, yielder)) {
      checkStoredBlock(bytes, location.offset, 'rows');
    }
  }

  /**
   * Reads the whole delta in small parts, and checks the same things as `decodeDelta`: the SHA-256, the order of the revisions, the
   * footer's totals, the digest of the last revision, the leases and the times. `hash: false` skips the SHA-256, for a caller whose
   * download has already verified it.
   */
  async verify(options: { signal?: AbortSignal | undefined; hash?: boolean } = {}): Promise<void> {
    if (options.hash !== false) await this.#verifyHash(new Yielder(options));
    const sequence = new RowSequence((rule) => damagedDelta(0, rule));
    let rowBytes = 0;
    for await (const block of this.rowBlocks(options)) {
      asDamage(0, 'a revision is invalid', () => sequence.add(block, 0, block.rowCount));
      rowBytes += block.bytes.length;
    }
    assertTotals(sequence, rowBytes, this.#footer);
    await this.leases();
    await this.times();
  }

  async #verifyHash(yielder: Yielder): Promise<void> {
    const hash = createHash('sha256');
    const end = this.#source.bytes - DELTA_SHA256_BYTES;
    for (let offset = 0; offset < end; offset += ROWS_READ_BYTES) {
      const part = await readExactly(this.#source, offset, Math.min(ROWS_READ_BYTES, end - offset));
      hash.update(part);
      await yielder.tick(part.length);
    }
    assertDeltaHash(hash.digest('hex'), this.#footer);
  }
}

/** Wraps a buffer that holds a delta, or part of a delta, as a `DeltaSource`. */
export function bufferDeltaSource(bytes: Buffer): DeltaSource {
  return { bytes: bytes.length, read: async (offset, length) => bytes.subarray(offset, offset + length) };
}

/** Returns a block with its padding, from the `tail` that was already read if it lies there. */
async function readSpan(source: DeltaSource, tail: Buffer, span: BlockSpan): Promise<Buffer> {
  const length = span.length + paddingAt(span.length);
  const offsetInTail = span.offset - (source.bytes - tail.length);
  if (offsetInTail >= 0) return tail.subarray(offsetInTail, offsetInTail + length);
  return await readExactly(source, span.offset, length);
}

async function readExactly(source: DeltaSource, offset: number, length: number): Promise<Buffer> {
  const bytes = await source.read(offset, length);
  if (bytes.length !== length) {
    throw damagedDelta(offset, `the store returned ${bytes.length} bytes instead of ${length}`);
  }
  return bytes;
}

function blockEnd(location: RowsBlockLocation): number {
  return location.offset + BLOCK_HEADER_BYTES + location.storedBytes + paddingAt(location.storedBytes);
}

/** Yields the stored bytes of blocks. No read is left running after the generator ends, even if it ends early or fails. */
async function* readBlocks(
  source: DeltaSource,
  locations: readonly RowsBlockLocation[],
  yielder: Yielder,
): AsyncGenerator<{ location: RowsBlockLocation; bytes: Buffer }> {
  const batches = [...batchBlocks(locations, source.readAheadBytes ?? ROWS_READ_BYTES)];
  const read = (batch: RowsBlockLocation[]): Promise<Buffer> =>
    readExactly(source, batch[0]!.offset, blockEnd(batch.at(-1)!) - batch[0]!.offset);
  const readsAhead = source.readAheadBytes === undefined ? 0 : (source.readsAhead ?? 1);
  const ahead: Promise<Buffer>[] = [];
  let nextBatch = 0;
  const startReads = (count: number): void => {
    while (ahead.length < count && nextBatch < batches.length) {
      const reading = read(batches[nextBatch++]!);
      // Avoid an unhandled rejection. If this read fails, the error is thrown later, when its result is awaited.
      reading.catch(() => undefined);
      ahead.push(reading);
    }
  };
  try {
    for (const batch of batches) {
      yielder.throwIfCancelled();
      // Even without prefetching, the current batch must be read. The second call replaces it with a later one.
      startReads(Math.max(1, readsAhead));
      const bytes = await ahead.shift()!;
      startReads(readsAhead);
      const start = batch[0]!.offset;
      for (const location of batch) {
        yield { location, bytes: bytes.subarray(location.offset - start, blockEnd(location) - start) };
        await yielder.tick(location.storedBytes);
      }
      source.release?.(bytes);
    }
  } finally {
    await Promise.allSettled(ahead);
  }
}

/** Groups adjacent blocks into batches of at most `bytesMax` bytes. A larger block forms its own batch. */
function* batchBlocks(locations: readonly RowsBlockLocation[], bytesMax: number): Generator<RowsBlockLocation[]> {
  let batch: RowsBlockLocation[] = [];
  for (const location of locations) {
    if (batch.length > 0 && blockEnd(location) - batch[0]!.offset > bytesMax) {
      yield batch;
      batch = [];
    }
    batch.push(location);
  }
  if (batch.length > 0) yield batch;
}
