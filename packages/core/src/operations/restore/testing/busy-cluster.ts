import type { Scratch } from '../../../formats/bolt/testing/scratch.ts';
import type { Codec } from '../../../formats/codec/codec.ts';
import { rowsOfHistory, writeModelStore, type ModelRow } from '../../../formats/mvcc/testing/model-store.ts';
import { CREATED_MS, TestRepository } from './repository-of.ts';

/** Rewrites `keys` keys in turn, one in each revision from 2 on. */
export function rewrites({ revisions = 1_000, keys = 50, valueBytes = 20_000 } = {}): ModelRow[] {
  return rowsOfHistory(Array.from({ length: revisions }, (_, index) => [{ key: `k${index % keys}`, valueBytes }]));
}

/** The rows that etcd holds at `revision` after a compaction at `compactRevision`. */
export function compacted(
  rows: readonly ModelRow[],
  { revision, compactRevision }: { revision: number; compactRevision: number },
  { keepsTombstones = true } = {},
): ModelRow[] {
  const newest = new Map(rows.filter(({ main }) => main <= compactRevision).map((row) => [row.userKey, row]));
  return rows.filter((row) => {
    if (row.main > compactRevision) return row.main <= revision;
    return row.tombstone ? keepsTombstones && row.main === compactRevision : newest.get(row.userKey) === row;
  });
}

export interface ChainShape {
  fullRevision: number;
  fullCompactRevision?: number;
  /** First and last revision of each delta. Default: 100 revisions each. */
  deltas?: readonly (readonly [number, number])[];
  codec?: Codec;
  etcdVersion?: string;
}

/** A repository of these rows without facts, as 0.2 wrote it. Revision N was seen N seconds after `CREATED_MS`. */
export async function repositoryOfRows(
  scratch: Scratch,
  rows: readonly ModelRow[],
  shape: ChainShape,
): Promise<TestRepository> {
  const { fullRevision, fullCompactRevision: finished, codec = 'none', etcdVersion = '3.5.16' } = shape;
  const repository = new TestRepository(scratch.file());
  const path = scratch.file();
  const ofFull = compacted(rows, { revision: fullRevision, compactRevision: finished ?? -1 });
  writeModelStore(path, ofFull, { pageSize: 4_096, ...(finished !== undefined && { finished, scheduled: finished }) });
  await repository.addFull(path, { runBytes: 2 ** 16, etcdVersion, createdAtMs: CREATED_MS + fullRevision * 1_000 });
  const last = rows.at(-1)!.main;
  const even = Array.from({ length: Math.ceil((last - fullRevision) / 100) }, (_, index) => {
    return [fullRevision + index * 100 + 1, Math.min(last, fullRevision + index * 100 + 100)] as const;
  });
  for (const [from, to] of shape.deltas ?? even) {
    const ofDelta = rows.filter(({ main }) => main >= from && main <= to);
    await repository.addDelta(ofDelta, { codec, lastObservedMs: CREATED_MS + to * 1_000 });
  }
  return repository;
}
