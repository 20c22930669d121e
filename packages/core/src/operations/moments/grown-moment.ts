import { EtcdOpsError } from '../../base/errors.ts';
import type { KeyValue } from '../../formats/mvcc/key-value.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import type { LaterKey, LaterRow, LaterRows } from './later-rows.ts';
import type { KeyRange, KeyRows, KeyVersion, MomentFacts, MomentKey, StoredMoment } from './moment.ts';
import { sideBySide } from './side-by-side.ts';

export interface GrownSpan {
  /** The newest revision in the restored database that is kept in the cache. */
  baseNewest: Revision;
  /** The newest revision of the changes that were captured after the end of the cached database. */
  newest: Revision;
}

/**
 * A view of the key space that combines a cached, restored database with the changes that were captured later. With this view, the backup
 * need not be restored again whenever a few new deltas arrive.
 */
export class GrownMoment implements StoredMoment {
  readonly facts: MomentFacts;
  readonly #base: StoredMoment;
  readonly #later: LaterRows;
  readonly #span: GrownSpan;

  /** `base` is a view of the cached database at the revision in `facts`, or at the database's newest revision if that is lower. */
  constructor(base: StoredMoment, later: LaterRows, { span, facts }: { span: GrownSpan; facts: MomentFacts }) {
    this.#base = base;
    this.#later = later;
    this.#span = span;
    this.facts = facts;
  }

  async get(key: Uint8Array): Promise<KeyValue | undefined> {
    const row = this.#rowAtRevision(this.#later.get(key));
    return row === undefined ? await this.#base.get(key) : row.put;
  }

  async *keys(range: KeyRange = {}): AsyncGenerator<MomentKey, void, undefined> {
    for await (const { key, left, right } of sideBySide(this.#base.keys(range), this.#later.keys(range), range)) {
      // `left` is the key in the cached database, and `right` has its later rows. A later row wins, and one without `put` is a deletion.
      const laterRow = this.#rowAtRevision(right);
      if (laterRow === undefined) {
        if (left !== undefined) yield left;
      } else if (laterRow.put !== undefined) {
        yield { key, modRevision: laterRow.revision, storedBytes: laterRow.storedBytes };
      }
    }
  }

  async *range(range: KeyRange = {}): AsyncGenerator<KeyValue, void, undefined> {
    const base = withBufferKeys(this.#base.range(range));
    for await (const { left, right } of sideBySide(base, this.#later.keys(range), range)) {
      const laterRow = this.#rowAtRevision(right);
      const pair = laterRow === undefined ? left : laterRow.put;
      if (pair !== undefined) yield pair;
    }
  }

  async *versions(key: Uint8Array): AsyncGenerator<KeyVersion, void, undefined> {
    for (const { revision, sub, put } of this.#later.get(key)?.rows ?? []) {
      if (revision <= this.facts.revision) yield { revision, sub, put };
    }
    yield* this.#base.versions(key);
  }

  async *rows(range: KeyRange = {}): AsyncGenerator<KeyRows, void, undefined> {
    for await (const { key, left, right } of sideBySide(this.#base.rows(range), this.#later.keys(range), range)) {
      const laterRow = this.#rowAtRevision(right);
      yield {
        key,
        rows: (left?.rows ?? 0) + (right?.rows.length ?? 0),
        rowBytes: (left?.rowBytes ?? 0) + (right?.rows.reduce((sum, { rowBytes }) => sum + rowBytes, 0) ?? 0),
        storedBytes: laterRow === undefined ? (left?.storedBytes ?? 0) : laterRow.storedBytes,
      };
    }
  }

  async visitRows(range: KeyRange, visit: (rows: KeyRows) => void): Promise<void> {
    for await (const rows of this.rows(range)) visit(rows);
  }

  leaseTtlSeconds(lease: bigint): number | undefined {
    return this.#later.leaseTtls.get(lease) ?? this.#base.leaseTtlSeconds(lease);
  }

  at(revision: Revision): StoredMoment {
    const { baseNewest, newest } = this.#span;
    if (revision > newest) {
      throw new EtcdOpsError('REVISION_NOT_RESTORABLE', {
        message: `${this.facts.source} was opened only up to revision ${newest}, so it cannot be read at revision ${revision}`,
      });
    }
    // The time belongs to this view's revision, so it is dropped.
    const { observedMs: _, ...facts } = this.facts;
    const base = this.#base.at(Math.min(revision, baseNewest));
    return new GrownMoment(base, this.#later, { span: this.#span, facts: { ...facts, revision } });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#base[Symbol.asyncDispose]();
  }

  /** Returns the key's version at this view's revision, or undefined if it has not changed since the end of the cached database. */
  #rowAtRevision(found: LaterKey | undefined): LaterRow | undefined {
    return found?.rows.find(({ revision }) => revision <= this.facts.revision);
  }
}

async function* withBufferKeys(
  pairs: AsyncIterable<KeyValue>,
): AsyncGenerator<KeyValue & { key: Buffer }, void, undefined> {
  for await (const pair of pairs) {
    const { buffer, byteOffset, length } = pair.key;
    yield { ...pair, key: Buffer.from(buffer, byteOffset, length) };
  }
}
