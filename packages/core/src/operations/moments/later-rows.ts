import { firstIndex } from '../../base/first-index.ts';
import { latin1 } from '../../base/key-text.ts';
import { scanKeyValue, type KeyValue } from '../../formats/mvcc/key-value.ts';
import { REVISION_KEY_BYTES, TOMBSTONE_KEY_BYTES } from '../../formats/rows/revision.ts';
import type { RowBlock } from '../../formats/rows/row-block.ts';
import type { KeyRange, KeyVersion } from './moment.ts';
import { readDeltaRows, type DeltaSpan } from './read-delta-rows.ts';

/**
 * The memory limit for the changes that were captured after a cached database was restored. If these changes need more memory, the caller
 * runs a new restore instead of combining them with the cached database.
 */
const ROW_BYTES_MAX = 48 * 1024 * 1024;
/** The memory that the JavaScript objects for one change take, in addition to its data. */
const ROW_OVERHEAD_BYTES = 900;

/**
 * The offset of the lower 32 bits of the sub-revision in a key of etcd's `key` bucket. Such a key consists of the main revision, a
 * separator and the sub-revision. The upper 32 bits of the sub-revision are always zero.
 */
const SUB_OFFSET = 13;

export interface LaterRow extends KeyVersion {
  /** The size of this row's whole entry in a database, and the size of its stored KeyValue alone. */
  rowBytes: number;
  storedBytes: number;
}

/** A key that changed after the last revision of the cached database, with its new rows, newest first. */
export interface LaterKey {
  key: Buffer;
  rows: LaterRow[];
}

/**
 * The rows that were captured after the last revision of a cached, restored database. They are read from deltas, and held in memory by key.
 * `GrownMoment` combines them with the cached database to show a newer revision.
 */
export class LaterRows {
  /** TTL that each lease was granted with, in seconds. */
  readonly leaseTtls = new Map<bigint, number>();
  readonly #byName = new Map<string, LaterKey>();
  #sorted: LaterKey[] | undefined;
  #bytes = 0;

  /** Reads the changes in a range of deltas into memory. Returns undefined if they need too much memory. */
  static async read(span: DeltaSpan): Promise<LaterRows | undefined> {
    if (span.deltas.reduce((sum, { bytes }) => sum + bytes, 0) > ROW_BYTES_MAX) return undefined;
    const later = new LaterRows();
    const isComplete = await readDeltaRows(span, {
      rows: (block, first, end) => {
        later.#add(block, first, end);
        // Returning false stops the reading.
        return later.#bytes <= ROW_BYTES_MAX;
      },
      rest: async (delta) => {
        for (const { id, source, grantedTtlSeconds } of await delta.leases()) {
          // A lease record has a TTL only if the TTL was queried from etcd (`ttl`) or read from etcd's files (`file`).
          if (source === 'ttl' || source === 'file') later.leaseTtls.set(id, grantedTtlSeconds);
        }
      },
    });
    if (!isComplete) return undefined;
    // Each key's versions were appended oldest first, and are reversed here. Prepending them one by one would take seconds for a key with
    // 100,000 versions.
    for (const { rows } of later.#byName.values()) rows.reverse();
    return later;
  }

  get(key: Uint8Array): LaterKey | undefined {
    return this.#byName.get(latin1(key));
  }

  /** Yields the keys of a range, in ascending or descending order as the range specifies. */
  *keys({ from, to, descending = false }: KeyRange): Generator<LaterKey, void, undefined> {
    this.#sorted ??= [...this.#byName.values()].toSorted((left, right) => left.key.compare(right.key));
    const sorted = this.#sorted;
    const first = from === undefined ? 0 : lowerBound(sorted, from);
    const end = to === undefined ? sorted.length : lowerBound(sorted, to);
    for (let step = 0; step < end - first; step++) yield sorted[descending ? end - 1 - step : first + step]!;
  }

  #add(block: RowBlock, first: number, end: number): void {
    for (let row = first; row < end; row++) {
      const tombstone = block.isTombstone(row);
      const keyBytes = tombstone ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES;
      const start = block.offsets[row]! + keyBytes;
      // The bytes are copied, because the block's memory is reused.
      const stored = Buffer.from(block.data.subarray(start, block.offsets[row + 1]));
      const keyValue = scanKeyValue(stored);
      const put: KeyValue | undefined = tombstone ? undefined : keyValue;
      const key = Buffer.from(keyValue.key.buffer, keyValue.key.byteOffset, keyValue.key.length);
      const name = latin1(key);
      let laterKey = this.#byName.get(name);
      if (laterKey === undefined) this.#byName.set(name, (laterKey = { key, rows: [] }));
      const sizes = { rowBytes: keyBytes + stored.length, storedBytes: tombstone ? 0 : stored.length };
      laterKey.rows.push({
        revision: block.main(row),
        sub: block.data.readUInt32BE(block.offsets[row]! + SUB_OFFSET),
        put,
        ...sizes,
      });
      this.#bytes += stored.length + ROW_OVERHEAD_BYTES;
    }
  }
}

function lowerBound(sorted: readonly LaterKey[], wanted: Uint8Array): number {
  return firstIndex(sorted.length, (index) => sorted[index]!.key.compare(wanted) >= 0);
}
