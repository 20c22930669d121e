import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { EtcdOpsError } from '../../base/errors.ts';
import { freeBuffer } from '../../base/free-buffer.ts';
import { joinAndFree } from '../../base/join-and-free.ts';
import { LEVEL_DEFAULT } from '../codec/compression-level.ts';
import { encodeLeaseRecords, LEASE_RECORD_BYTES, type LeaseRecord } from '../mvcc/lease-record.ts';
import type { RowBlock } from '../rows/row-block.ts';
import { encodeBlock, type BlockInput } from './delta-block.ts';
import { contentSha256Of, DeltaContentHash } from './delta-content.ts';
import { deltaFacts, encodeDeltaFooter, type DeltaFooter } from './delta-footer.ts';
import {
  BLOCK_HEADER_BYTES,
  DELTA_BYTES_MAX,
  DELTA_FOOTER_BYTES,
  DELTA_HEADER_BYTES,
  DELTA_SHA256_BYTES,
  DELTA_TAIL_BYTES,
  INDEX_ENTRY_BYTES,
  TIME_ENTRY_BYTES,
  type BlockSpan,
  type DeltaFacts,
  type DeltaIdentity,
  type ObservedTime,
  type RowsBlockLocation,
} from './delta-format.ts';
import { encodeDeltaHeader } from './delta-header.ts';
import { encodeIndex, encodeTimes } from './delta-tables.ts';
import { RowBatcher, type RowBatch } from './row-batcher.ts';
import { RowSequence } from './row-sequence.ts';

export interface FinishedDelta {
  bytes: Buffer;
  facts: DeltaFacts;
  /** The hash of the delta's content. It is computed on first access, because only encryption and comparing two deltas need it. */
  readonly contentSha256: string;
}

/** Receives the bytes of a delta in order. The encoder does not modify a buffer after passing it on. */
export type DeltaSink = (part: Buffer) => void;

/**
 * Builds a delta from the MVCC rows of consecutive revisions, lease TTLs and observation times. With a `sink`, the bytes are streamed out,
 * and only the index, leases and times stay in memory. The same input gives the same bytes, however it is split over calls. For compressed
 * blocks, that also needs the same build of the compression library.
 */
export class DeltaEncoder {
  readonly #identity: Required<DeltaIdentity>;
  readonly #batcher = new RowBatcher();
  readonly #sequence = new RowSequence(
    (rule) => new EtcdOpsError('DELTA_DAMAGED', { message: `These rows do not form a valid delta: ${rule}` }),
  );
  readonly #hash = createHash('sha256');
  readonly #hashesContent: boolean;
  #contentHash: DeltaContentHash | undefined;
  readonly #collectedParts: Buffer[] = [];
  readonly #sink: DeltaSink;
  readonly #index: RowsBlockLocation[] = [];
  readonly #leases: LeaseRecord[] = [];
  readonly #times: ObservedTime[] = [];
  #offset = 0;
  #rowBytes = 0;
  #headerCrc = 0;
  #finished = false;

  /** With `hashesContent`, `contentSha256` is available even if the bytes are streamed to a sink. */
  constructor(identity: DeltaIdentity, options: { sink?: DeltaSink; hashesContent?: boolean } = {}) {
    this.#hashesContent = options.hashesContent ?? false;
    // Without a sink, the bytes are collected for `finish`.
    this.#sink = options.sink ?? ((part) => void this.#collectedParts.push(part));
    this.#identity = { codec: 'none', compressionLevel: LEVEL_DEFAULT, ...identity };
  }

  /** The current size of the delta. With compression, this is only an upper bound. */
  get byteLength(): number {
    const pending = this.#batcher.pendingBytes;
    const blocks = this.#index.length + (pending === 0 ? 0 : 1);
    const tables =
      blocks * INDEX_ENTRY_BYTES + this.#leases.length * LEASE_RECORD_BYTES + this.#times.length * TIME_ENTRY_BYTES;
    // Allow for the header and the padding of four more blocks: the pending rows, the leases, the times and the index.
    return (
      Math.max(this.#offset, DELTA_HEADER_BYTES) + pending + tables + 4 * (BLOCK_HEADER_BYTES + 8) + DELTA_TAIL_BYTES
    );
  }

  /** The revision of the most recently added row, or 0 if none has been added. */
  get lastRevision(): number {
    return this.#sequence.lastRevision;
  }

  /**
   * Copies the rows [fromRow, toRow) into the delta. They MUST directly follow the rows added before, either continuing the same revision
   * or starting the next revision.
   * @throws EtcdOpsError DELTA_DAMAGED if they do not. The encoder is then unusable.
   */
  addRows(block: RowBlock, fromRow = 0, toRow = block.rowCount): void {
    assert(!this.#finished, 'the delta is finished');
    assert(fromRow >= 0 && fromRow <= toRow && toRow <= block.rowCount, 'rows outside of the block');
    if (fromRow === toRow) return;
    const isFirst = this.#sequence.lastRevision === 0;
    this.#sequence.add(block, fromRow, toRow);
    if (isFirst) this.#writeHeader();
    for (const batch of this.#batcher.add(block, fromRow, toRow)) this.#writeRows(batch);
  }

  /** Adds lease records. If several records have the same id, the last one applies. */
  addLeases(records: readonly LeaseRecord[]): void {
    for (const record of records) this.#leases.push(record);
  }

  /**
   * Records that etcd-ops had received `revision` and all earlier revisions from etcd by the time `observedMs`. The times in a delta never
   * decrease, so if the clock was set back, the latest time recorded so far is used instead. If a revision is given several times, the time
   * from the first call applies.
   */
  addTime(revision: number, observedMs: number): void {
    assert(Number.isSafeInteger(observedMs) && observedMs > 0, 'an observed time is milliseconds since the epoch');
    const last = this.#times.at(-1);
    if (last !== undefined && revision <= last.revision) return;
    this.#times.push({ revision, observedMs: Math.max(observedMs, last?.observedMs ?? 0) });
  }

  /**
   * Completes the delta. It must contain at least one change, and every recorded time must refer to a revision within the delta.
   * `contentSha256` does not depend on the codec. `bytes` is empty if a sink has received the bytes.
   */
  finish(): FinishedDelta {
    const { firstRevision, lastRevision } = this.#sequence;
    assert(!this.#finished, 'the delta is finished');
    assert(lastRevision > 0, 'a delta has at least one row');
    assert((this.#times[0]?.revision ?? firstRevision) >= firstRevision, 'a time lies before the rows');
    assert((this.#times.at(-1)?.revision ?? lastRevision) <= lastRevision, 'a time lies behind the rows');
    this.#finished = true;
    if (this.#batcher.pendingBytes > 0) this.#writeRows(this.#batcher.take());
    const leases = this.#writeTable('leases', encodeLeaseRecords(this.#leases), this.#leases.length);
    const times = this.#writeTable('times', encodeTimes(this.#times), this.#times.length);
    const index = this.#writeTable('index', encodeIndex(this.#index), this.#index.length)!;
    const { compressionLevel: _, ...identity } = this.#identity;
    const footer: Omit<DeltaFooter, 'sha256'> = {
      ...identity,
      firstRevision,
      lastRevision,
      rowCount: this.#sequence.rowCount,
      rowBytes: this.#rowBytes,
      firstObservedMs: this.#times[0]?.observedMs ?? 0,
      lastObservedMs: this.#times.at(-1)?.observedMs ?? 0,
      lastRevisionRows: this.#sequence.lastRevisionRows,
      lastRevisionDigest: this.#sequence.finishDigest(),
      bytes: this.#offset + DELTA_FOOTER_BYTES + DELTA_SHA256_BYTES,
      rowsBlocks: this.#index.length,
      leaseCount: this.#leases.length,
      timeCount: this.#times.length,
      leases,
      times,
      index,
      headerCrc: this.#headerCrc,
    };
    this.#write(encodeDeltaFooter(footer));
    const sha256 = this.#hash.digest();
    // The hash does not cover itself, so it bypasses `#write`.
    this.#sink(sha256);
    const facts = deltaFacts({ ...footer, sha256: sha256.toString('hex') });
    const bytes = joinAndFree(this.#collectedParts);
    let contentSha256 = this.#contentHash?.hex();
    return {
      bytes,
      facts,
      get contentSha256() {
        // Use `this.bytes` and not the local variable `bytes`. Capturing that variable would keep the delta in memory after the caller has
        // released it.
        assert(contentSha256 !== undefined || this.bytes.length > 0, 'the content is gone, and it was not hashed');
        return (contentSha256 ??= contentSha256Of(this.bytes, facts));
      },
    };
  }

  #writeHeader(): void {
    const { clusterId, timeline, epoch, codec } = this.#identity;
    const header = encodeDeltaHeader({
      clusterId,
      timeline,
      epoch,
      codec,
      firstRevision: this.#sequence.firstRevision,
    });
    if (this.#hashesContent) {
      this.#contentHash = new DeltaContentHash({
        clusterId,
        timeline,
        epoch,
        firstRevision: this.#sequence.firstRevision,
      });
    }
    this.#headerCrc = header.readUInt32LE(DELTA_HEADER_BYTES - 4);
    this.#write(header);
  }

  #writeRows(batch: RowBatch): void {
    const { rowCount, firstRevision, lastRevision, plain } = batch;
    const offset = this.#offset;
    this.#rowBytes += plain.length;
    const length = this.#writeBlock({
      type: 'rows',
      codec: this.#identity.codec,
      plain,
      items: rowCount,
      firstRevision,
      lastRevision,
    });
    this.#index.push({ offset, storedBytes: length - BLOCK_HEADER_BYTES, rowCount, firstRevision, lastRevision });
  }

  /** Writes a table block, and returns its position. An empty table is omitted. */
  #writeTable(type: 'leases' | 'times' | 'index', plain: Buffer, items: number): BlockSpan | undefined {
    if (items === 0) return undefined;
    const { firstRevision, lastRevision } = this.#sequence;
    const offset = this.#offset;
    // The index is never compressed: its length follows from the number of blocks, so a reader knows it in advance.
    const codec = type === 'index' ? 'none' : this.#identity.codec;
    return { offset, length: this.#writeBlock({ type, codec, plain, items, firstRevision, lastRevision }) };
  }

  /** Writes a block, and returns the length of its header and stored bytes. The caller must not use `block.plain` afterwards. */
  #writeBlock(block: BlockInput): number {
    if (block.type !== 'index') this.#contentHash?.add(block.type, block.plain);
    const { header, stored, padding } = encodeBlock(block, this.#identity.compressionLevel);
    this.#write(header);
    this.#write(stored);
    this.#write(padding);
    // An uncompressed block now belongs to the sink, and must not be freed.
    if (stored !== block.plain) freeBuffer(block.plain);
    return header.length + stored.length;
  }

  #write(part: Buffer): void {
    this.#offset += part.length;
    if (this.#offset > DELTA_BYTES_MAX - DELTA_TAIL_BYTES) {
      throw new EtcdOpsError('LIMIT_EXCEEDED', { message: `A delta may not have more than ${DELTA_BYTES_MAX} bytes` });
    }
    this.#hash.update(part);
    this.#sink(part);
  }
}
