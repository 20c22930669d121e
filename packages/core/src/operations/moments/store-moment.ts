import { EtcdOpsError } from '../../base/errors.ts';
import { Yielder } from '../../base/yielding.ts';
import { scanKeyValue, type KeyValue } from '../../formats/mvcc/key-value.ts';
import { readLeases, type StoredLease } from '../../formats/mvcc/leases.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { encodeRevisionKey, type Revision } from '../../formats/rows/revision.ts';
import type { DroppedVersions } from './dropped-versions.ts';
import type { IndexedKey } from './index-file.ts';
import type { IndexedRow } from './index-format.ts';
import type { IndexedFiles } from './indexed-files.ts';
import type { KeyRange, KeyVersion, KeyRows, MomentFacts, MomentKey, StoredMoment } from './moment.ts';
import { RowPage } from './row-page.ts';

/** Handling a key takes about as long as this many bytes. Without it, a walk over small keys would block a service for seconds. */
const KEY_WORK_BYTES = 2_048;

export function revisionMissing(
  source: string,
  { lowest, newest, wanted }: { lowest: Revision; newest: Revision; wanted: Revision },
): EtcdOpsError {
  const covered = lowest === newest ? `only revision ${newest}` : `the revisions ${lowest} to ${newest}`;
  return new EtcdOpsError('REVISION_NOT_RESTORABLE', {
    message: `${source} contains ${covered}, not ${wanted}`,
    remedy:
      lowest === newest
        ? { en: 'Specify the revision that is available, or omit the revision.', zh: '请指定该 revision，或将其省略。' }
        : {
            en: 'Specify a revision in the available range, or omit the revision to get the newest state.',
            zh: '请指定该范围内的 revision；省略则使用最新状态。',
          },
    facts: { path: source, revision: wanted },
  });
}

/**
 * A read-only view of an etcd database file (an MVCC store) at one revision. It looks up a key's versions in a separate index file, and
 * reads values from the database on demand. It implements `StoredMoment`, the interface for views that can also report space usage.
 */
export class StoreMoment implements StoredMoment {
  readonly facts: MomentFacts;
  readonly #files: IndexedFiles;
  /** Newest revision that can be requested. */
  readonly #newest: Revision;
  readonly #rootPage: number;
  readonly #page: RowPage;
  /** Reads old rows from the backups. It is needed for the rows that were compacted away when this file was restored. */
  readonly #dropped: DroppedVersions | undefined;
  #leases: Map<bigint, StoredLease> | undefined;

  constructor(store: IndexedFiles, newest: Revision, facts: MomentFacts, dropped?: DroppedVersions) {
    this.#dropped = dropped;
    this.#files = store;
    this.#newest = newest;
    this.facts = { ...facts, databaseBytes: store.file.fileBytes };
    this.#page = new RowPage(store.file.pages);
    this.#rootPage = store.file.bucket(ROW_BUCKET)?.rootPage ?? 0;
  }

  async get(key: Uint8Array): Promise<KeyValue | undefined> {
    const row = this.#liveRow(key);
    return row === undefined ? undefined : this.#read(row);
  }

  async *keys(range: KeyRange = {}): AsyncGenerator<MomentKey, void, undefined> {
    for await (const { key, row } of this.#liveKeys(range)) {
      yield { key, modRevision: row.main, storedBytes: row.valueBytes };
    }
  }

  async *range(range: KeyRange = {}): AsyncGenerator<KeyValue, void, undefined> {
    for await (const { row } of this.#liveKeys(range)) yield this.#read(row);
  }

  async *versions(key: Uint8Array): AsyncGenerator<KeyVersion, void, undefined> {
    const { index } = this.#files;
    let oldestRevision = Infinity;
    for (let row = this.#rowOfKey(key); row !== undefined; row = index.before(row)) {
      oldestRevision = row.main;
      yield { revision: row.main, sub: row.sub, put: row.tombstone ? undefined : this.#read(row) };
    }
    if (this.#dropped !== undefined) yield* this.#dropped.of(Buffer.from(key), oldestRevision, this);
  }

  leaseTtlSeconds(lease: bigint): number | undefined {
    this.#leases ??= readLeases(this.#files.file);
    if (this.facts.leasesUnknown.includes(lease)) return undefined;
    return this.#leases.get(lease)?.ttlSeconds;
  }

  at(revision: Revision, overrides?: Partial<MomentFacts>): StoredMoment {
    const { compactRevision } = this.facts;
    const newest = this.#newest;
    if (revision < compactRevision || revision > newest) {
      throw revisionMissing(this.facts.source, { lowest: compactRevision, newest, wanted: revision });
    }
    // The time belongs to this view's revision, so it is dropped.
    const { observedMs: _, ...facts } = this.facts;
    return new StoreMoment(this.#files, newest, { ...facts, ...overrides, revision }, this.#dropped);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#files[Symbol.dispose]();
  }

  async *rows(range: KeyRange = {}): AsyncGenerator<KeyRows, void, undefined> {
    for await (const found of this.#indexedKeys(range)) yield this.#usageOf(found);
  }

  async visitRows(range: KeyRange, visit: (rows: KeyRows) => void): Promise<void> {
    const yielder = new Yielder();
    for (const position of this.#positions(range)) {
      const found = this.#files.index.at(position);
      visit(this.#usageOf(found));
      if (yielder.due(KEY_WORK_BYTES + found.key.length + found.newest.valueBytes)) await yielder.turn();
    }
  }

  async *#liveKeys(range: KeyRange): AsyncGenerator<{ key: Buffer; row: IndexedRow }, void, undefined> {
    for await (const { key, newest } of this.#indexedKeys(range)) {
      const row = this.#atRevision(newest);
      if (row !== undefined && !row.tombstone) yield { key, row };
    }
  }

  /** Yields every key in the range that has at least one row in the database file, including deleted keys. */
  async *#indexedKeys(range: KeyRange): AsyncGenerator<IndexedKey, void, undefined> {
    const yielder = new Yielder();
    for (const position of this.#positions(range)) {
      const found = this.#files.index.at(position);
      yield found;
      if (yielder.due(KEY_WORK_BYTES + found.key.length + found.newest.valueBytes)) await yielder.turn();
    }
  }

  /** Yields the index positions of the keys in a range. */
  *#positions({ from, to, descending = false }: KeyRange): Generator<number, void, undefined> {
    const { index } = this.#files;
    const first = from === undefined ? 0 : index.lowerBound(from);
    const end = to === undefined ? index.keyCount : index.lowerBound(to);
    for (let step = 0; step < end - first; step++) yield descending ? end - 1 - step : first + step;
  }

  #usageOf({ key, rows, rowBytes, newest }: IndexedKey): KeyRows {
    const row = this.#atRevision(newest);
    return { key, rows, rowBytes, storedBytes: row === undefined || row.tombstone ? 0 : row.valueBytes };
  }

  #liveRow(key: Uint8Array): IndexedRow | undefined {
    const row = this.#rowOfKey(key);
    return row === undefined || row.tombstone ? undefined : row;
  }

  /** Returns the key's newest version at or below this view's revision. That version may be a tombstone. */
  #rowOfKey(key: Uint8Array): IndexedRow | undefined {
    const { index } = this.#files;
    const position = index.lowerBound(key);
    if (position === index.keyCount) return undefined;
    const found = index.at(position);
    return found.key.compare(key) === 0 ? this.#atRevision(found.newest) : undefined;
  }

  /** Walks back from a key's newest row to the one that was current at this view's revision. */
  #atRevision(newest: IndexedRow): IndexedRow | undefined {
    let row: IndexedRow | undefined = newest;
    while (row !== undefined && row.main > this.facts.revision) row = this.#files.index.before(row);
    return row;
  }

  #read({ main, sub, tombstone, page }: IndexedRow): KeyValue {
    const { file } = this.#files;
    const key = encodeRevisionKey(main, sub, tombstone);
    // bbolt stores a very small bucket inline in its parent's page, so such a bucket has no leaf page to read directly.
    const value = this.#rootPage === 0 ? file.bucket(ROW_BUCKET)?.get(key) : this.#page.valueOf(page, key);
    if (value !== undefined) return scanKeyValue(value);
    throw new EtcdOpsError('BOLT_DAMAGED', {
      message: `${file.path} changed after it was indexed: page ${page} does not contain the row of revision ${main}`,
      remedy: {
        en: 'Run the command again. The index of a changed file is rebuilt automatically.',
        zh: '请重新执行：文件改变后会重建其索引。',
      },
    });
  }
}
