import { asDamageOf, DamagedObjectError } from '../../../base/damaged-object.ts';
import { isEtcdOpsError } from '../../../base/errors.ts';
import { fetchAll } from '../../../base/prefetch.ts';
import { ELEMENT_BYTES } from '../../../formats/bolt/format.ts';
import { readDeltaFooter } from '../../../formats/delta/delta-footer.ts';
import { DELTA_TAIL_BYTES } from '../../../formats/delta/delta-format.ts';
import { DeltaReader, type DeltaSource } from '../../../formats/delta/delta-reader.ts';
import type { Revision } from '../../../formats/rows/revision.ts';
import { ROW_BLOCK_COUNT_BYTES, ROW_ENTRY_BYTES } from '../../../formats/rows/row-block.ts';
import { plainDeltaSource } from '../../../repository/delta-source.ts';
import type { DeltaEntry } from '../../../repository/inventory.ts';
import { linksOf, type ChainLink } from './chain-deltas.ts';
import type { HistoryOptions } from './history-limits.ts';

/**
 * Computes how much space the changes in a restore plan's deltas will take in bbolt leaf pages, mostly from the deltas' footers. If a delta
 * cannot be read, its stored size is used instead, so planning needs no decryption key. The read error is reported later, when the restore
 * reads that delta. If the store has a read cache, small deltas are fetched completely here, so that the restore need not download them
 * again.
 */
export class DeltaSizes {
  readonly #options: HistoryOptions;
  readonly #links: ChainLink[];
  readonly #wholeBytes = new Map<ChainLink, number>();

  constructor(options: HistoryOptions) {
    this.#options = options;
    this.#links = linksOf(options.plan);
  }

  /** Returns an upper bound for the size. The first and last deltas are counted whole, even if some of their revisions are not restored. */
  async atMost(): Promise<number> {
    return await this.#sum((link) => this.#bytesOfWholeDelta(link));
  }

  /**
   * Returns the exact size. If only some of a delta's revisions are restored, the delta is read, and only those revisions are counted. The
   * result therefore does not depend on how the deltas were split or merged.
   */
  async exactly(): Promise<number> {
    return await this.#sum(async (link) => {
      const { entry, after, to } = link;
      // The restore takes the revisions in (after, to] from this delta.
      if (entry.first > after && entry.last <= to) return await this.#bytesOfWholeDelta(link);
      const reader = await DeltaReader.open(await this.#source(entry));
      // Read the smaller part: the restored revisions, or the others, whose size is then subtracted.
      if ((to - after) * 2 < entry.last - entry.first) return await this.#bytesOfRevisions(reader, after, to);
      const outside =
        (await this.#bytesOfRevisions(reader, 0, after)) + (await this.#bytesOfRevisions(reader, to, entry.last));
      return (await this.#bytesOfWholeDelta(link)) - outside;
    });
  }

  async #sum(bytesOf: (link: ChainLink) => Promise<number>): Promise<number> {
    const sizes = await fetchAll(this.#links, async (link) => {
      this.#options.signal?.throwIfAborted();
      return await bytesOf(link).catch((error: unknown) => sizeOfUnreadable(link.entry, error));
    });
    return sizes.reduce((sum, bytes) => sum + bytes, 0);
  }

  async #bytesOfWholeDelta(link: ChainLink): Promise<number> {
    const known = this.#wholeBytes.get(link);
    if (known !== undefined) return known;
    const source = await this.#source(link.entry);
    const length = Math.min(source.bytes, DELTA_TAIL_BYTES);
    const tail = await source.read(source.bytes - length, length);
    const { rowBytes, rowCount, rowsBlocks } = readDeltaFooter(tail, source.bytes);
    // Remove the overhead of the delta format, for each block and each row, and add bbolt's element header for each row.
    const bytes = rowBytes - rowsBlocks * ROW_BLOCK_COUNT_BYTES + rowCount * (ELEMENT_BYTES - ROW_ENTRY_BYTES);
    this.#wholeBytes.set(link, bytes);
    return bytes;
  }

  /** Reads the revisions in (after, to], and returns the size of their rows in leaf pages. */
  async #bytesOfRevisions(reader: DeltaReader, after: Revision, to: Revision): Promise<number> {
    let bytes = 0;
    if (after >= to) return bytes;
    const { signal } = this.#options;
    for await (const block of reader.rowBlocks({
      fromRevision: after + 1,
      toRevision: to,
      isTransient: true,
      signal,
    })) {
      const [from, end] = [block.firstRowAbove(after), block.firstRowAbove(to)];
      bytes += block.offsets[end]! - block.offsets[from]! + (end - from) * ELEMENT_BYTES;
    }
    return bytes;
  }

  async #source(entry: DeltaEntry): Promise<DeltaSource> {
    const { store, identities, signal } = this.#options;
    return await plainDeltaSource(store, entry, { identities, signal, isWhole: false });
  }
}

/** Falls back to the stored size if the delta is damaged or its decryption key is missing. Other errors are rethrown. */
function sizeOfUnreadable({ key, bytes }: DeltaEntry, error: unknown): number {
  if (asDamageOf(key, error) instanceof DamagedObjectError || isEtcdOpsError(error, 'IDENTITY_MISSING')) return bytes;
  throw error;
}
