import { LiveRows } from '../../../formats/mvcc/live-rows.ts';
import type { Revision } from '../../../formats/rows/revision.ts';
import { UserKey } from '../user-key.ts';
import { fileBytesMax } from './file-size.ts';
import { targetBytes, toleratedForLiveKeys, type HistoryLimits } from './history-limits.ts';
import type { KeptBy } from './keep-history.ts';

/**
 * Describes how a restored database is compacted: the compact revision, and the rows at or below that revision that are kept. All later
 * rows are kept too. Sizes are the bytes that the entries take in bbolt leaf pages.
 */
export interface Compaction {
  revision: Revision;
  /** What determined the revision, such as the quota or the cluster's own compaction. */
  keptBy: KeptBy;
  /** The position in the backups of the newest row of each key that exists at the compact revision, in ascending order. */
  survivors: Float64Array;
  /** Whether the tombstones of the compact revision itself are kept. */
  keepsTombstones: boolean;
  /** Size of all entries of the database. */
  entryBytes: number;
  /** The size of the live keys' entries, without any history. It is known only if the backups were read to the end. */
  liveEntryBytes?: number;
  dropped: { rows: number; bytes: number };
}

export interface ChainSizes {
  /**
   * The total size of the rows that have not been read yet and could be kept as history. These are all rows in the deltas, and the full
   * snapshot's rows after the lowest allowed compact revision.
   */
  unreadBytes: number;
  /** The size of all buckets other than `key`. */
  otherBytes: number;
}

/**
 * The result of a survey, which is a first pass over the full snapshot. It measures the rows, and finds out whether the compact revision
 * lies in the snapshot or in the deltas.
 */
export type SurveyOutcome =
  /** The database fits its size limits when it is compacted at the lowest allowed revision. */
  | { kind: 'at-lowest'; compaction: Compaction }
  /** The survey has read past the compact revision. A new `CompactionChooser` must read the full snapshot again, with these sizes. */
  | { kind: 'in-full'; sizes: ChainSizes }
  /** The compact revision lies in the deltas, so the same `CompactionChooser` continues by reading the deltas. */
  | { kind: 'in-deltas' };

interface ChooserOptions {
  keepsTombstones: boolean;
  /** True if the size of the full snapshot's rows is not known yet. They are then only measured, until `endSurvey` is called. */
  isSurvey?: boolean;
  /** Keeps only the keys with these prefixes. Changes after the compact revision are not filtered, so `limits` must keep no history. */
  onlyPrefix?: readonly Uint8Array[] | undefined;
}

/**
 * Chooses the compact revision of a restored database. It picks the lowest revision at which the file fits its size limits, but no revision
 * below `limits.lowest`.
 *
 * The caller passes in the rows of the full snapshot and the deltas in order. A database that is compacted at revision C holds the keys
 * that exist at C, plus all later rows. The total size of the later rows is known in advance, so the file's size can be computed at each
 * revision that is read. Reading stops as soon as the file would fit. Only the keys that exist at C are held in memory.
 */
export class CompactionChooser {
  readonly #limits: HistoryLimits;
  readonly #sizes: ChainSizes;
  readonly #keepsTombstones: boolean;
  readonly #onlyPrefix: ChooserOptions['onlyPrefix'];
  readonly #live = new LiveRows();
  readonly #key = new UserKey();
  readonly #readTotals = { rows: 0, bytes: 0 };
  /** The deletions of the last revision that was read. */
  readonly #tombstones = { rows: 0, bytes: 0 };
  /** The revision of the rows that were added last, or -1 before the first. */
  #currentRevision: Revision = -1;
  /** The size limit that the database would exceed at the most recently rejected compact revision. */
  #lastExceeded: KeptBy | undefined;
  /** The result of compacting at `limits.lowest`. It is kept even if too large, because the size limit may rise as more is read. */
  #atLowest: Compaction | undefined;
  #isSurvey: boolean;
  /** During a survey, the size of the rows above `limits.lowest`. */
  #surveyedBytes = 0;

  constructor(
    limits: HistoryLimits,
    sizes: ChainSizes,
    { keepsTombstones, onlyPrefix, isSurvey = false }: ChooserOptions,
  ) {
    this.#isSurvey = isSurvey;
    this.#limits = limits;
    this.#sizes = { ...sizes };
    this.#keepsTombstones = keepsTombstones && onlyPrefix === undefined;
    this.#onlyPrefix = onlyPrefix;
  }

  /** Call this with each row's revision before adding the row. Once it returns the chosen compaction, the caller can stop reading. */
  beginRevision(main: Revision): Compaction | undefined {
    if (main === this.#currentRevision) return undefined;
    const { lowest, lowestBy } = this.#limits;
    // A new revision begins, so the previous one is complete and can be tried. A survey only remembers the state at the lowest revision.
    if (main > lowest && this.#isSurvey) {
      this.#atLowest ??= this.#describeCompaction(lowest, lowestBy, this.#keepsTombstonesAt(lowest));
    } else if (main > lowest) {
      const found = this.#tryCompactAt(Math.max(this.#currentRevision, lowest));
      if (found !== undefined) return found;
    }
    this.#currentRevision = main;
    this.#tombstones.rows = 0;
    this.#tombstones.bytes = 0;
    return undefined;
  }

  /** Adds one row, whose stored KeyValue is at [start, end) in `buffer`. For a deletion, `position` is undefined. */
  addRow(buffer: Buffer, start: number, end: number, entryBytes: number, position: number | undefined): void {
    this.#key.find(buffer, start, end);
    this.#readTotals.rows++;
    this.#readTotals.bytes += entryBytes;
    // Ignore the keys outside of the prefixes, if there are any.
    if (this.#onlyPrefix?.some((prefix) => this.#key.startsWith(buffer, prefix)) === false) return;
    if (position !== undefined) return this.#live.put(buffer, this.#key, position, entryBytes);
    this.#live.delete(buffer, this.#key);
    if (!this.#keepsTombstones) return;
    this.#tombstones.rows++;
    this.#tombstones.bytes += entryBytes;
  }

  /** Subtracts a row's size from the total that is still unread. Call this for each row above `limits.lowest`. */
  countAsRead(entryBytes: number): void {
    if (this.#isSurvey) this.#surveyedBytes += entryBytes;
    else this.#sizes.unreadBytes -= entryBytes;
  }

  /**
   * Ends the first pass, and must be called after the last row of the full snapshot. A higher compact revision never makes the database
   * larger, so the measured sizes show whether the compact revision lies in the full snapshot or in the deltas.
   */
  endSurvey(): SurveyOutcome {
    const atLowest = this.#atLowest;
    this.#isSurvey = false;
    // The full snapshot has no row above the lowest revision.
    if (atLowest === undefined) return { kind: 'in-deltas' };
    atLowest.entryBytes += this.#surveyedBytes;
    if (this.#exceededBy(atLowest.revision, atLowest.entryBytes) === undefined) {
      return { kind: 'at-lowest', compaction: atLowest };
    }
    // The lowest revision stays a candidate only if it fits the quota, which cannot rise later.
    if (fileBytesMax(atLowest.entryBytes) > this.#limits.usableQuotaBytes) this.#atLowest = undefined;
    // If the database is too large even when compacted at the end of the snapshot, the compact revision is later.
    this.#lastExceeded = this.#exceededBy(this.#currentRevision, this.#entryBytes(this.#keepsTombstones));
    if (this.#lastExceeded !== undefined) return { kind: 'in-deltas' };
    return { kind: 'in-full', sizes: { ...this.#sizes, unreadBytes: this.#sizes.unreadBytes + this.#surveyedBytes } };
  }

  /** Returns the chosen compaction. Call this after the last row has been added. */
  finish(): Compaction {
    const revision = Math.max(this.#currentRevision, this.#limits.lowest);
    this.#sizes.unreadBytes = 0;
    const liveEntryBytes = this.#live.bytes + this.#sizes.otherBytes;
    const found = this.#tryCompactAt(revision);
    // Check again whether compacting at the lowest revision is acceptable, because the size limit may have risen. The limit depends on the
    // size of the original cluster's database. That database was at least as large as its live keys, even if the backups recorded a smaller
    // size at an earlier time.
    const atLowest = this.#atLowest;
    const bytesMax = Math.min(toleratedForLiveKeys(liveEntryBytes, this.#limits), this.#limits.usableQuotaBytes);
    if (atLowest !== undefined && fileBytesMax(atLowest.entryBytes) <= bytesMax) return { ...atLowest, liveEntryBytes };
    const { lowest, lowestBy } = this.#limits;
    return {
      // If no revision fits, compact at the last one, which gives the smallest database.
      ...(found ?? this.#describeCompaction(revision, revision === lowest ? lowestBy : this.#lastExceeded!, false)),
      liveEntryBytes,
    };
  }

  /** Returns the compaction at this revision if the database then fits its limits. Otherwise it records which limit was exceeded. */
  #tryCompactAt(revision: Revision): Compaction | undefined {
    const { lowest, lowestBy, highest, usableQuotaBytes } = this.#limits;
    const keepsTombstones = this.#keepsTombstonesAt(revision);
    const entryBytes = this.#entryBytes(keepsTombstones);
    const exceeded = this.#exceededBy(revision, entryBytes);
    if (exceeded === undefined) {
      const keptBy = revision === lowest ? lowestBy : revision === highest ? 'cluster' : this.#lastExceeded!;
      return this.#describeCompaction(revision, keptBy, keepsTombstones);
    }
    if (revision === lowest && fileBytesMax(entryBytes) <= usableQuotaBytes) {
      this.#atLowest = this.#describeCompaction(revision, lowestBy, keepsTombstones);
    }
    this.#lastExceeded = exceeded;
    return undefined;
  }

  /** Returns the limit that a database with this compact revision and size exceeds, if any. */
  #exceededBy(revision: Revision, entryBytes: number): KeptBy | undefined {
    const { lowest, highest, clusterBytes, usableQuotaBytes } = this.#limits;
    const bytes = fileBytesMax(entryBytes);
    // At the lowest revision, a larger size is tolerated. From `highest` on, only the quota counts.
    const bytesMax = Math.max(targetBytes(clusterBytes), revision === lowest ? this.#limits.toleratedBytes : 0);
    return revision < highest && bytes > bytesMax ? 'size' : bytes > usableQuotaBytes ? 'quota' : undefined;
  }

  /** Only the deletions of the revision that was read last are known, so only they can be kept. */
  #keepsTombstonesAt(revision: Revision): boolean {
    return this.#keepsTombstones && revision === this.#currentRevision;
  }

  #entryBytes(keepsTombstones: boolean): number {
    const { unreadBytes, otherBytes } = this.#sizes;
    return this.#live.bytes + (keepsTombstones ? this.#tombstones.bytes : 0) + unreadBytes + otherBytes;
  }

  #describeCompaction(revision: Revision, keptBy: KeptBy, keepsTombstones: boolean): Compaction {
    const tombstones = keepsTombstones ? this.#tombstones : { rows: 0, bytes: 0 };
    return {
      revision,
      keptBy,
      survivors: this.#live.positions(),
      keepsTombstones,
      entryBytes: this.#entryBytes(keepsTombstones),
      dropped: {
        rows: this.#readTotals.rows - this.#live.size - tombstones.rows,
        bytes: this.#readTotals.bytes - this.#live.bytes - tombstones.bytes,
      },
    };
  }
}
