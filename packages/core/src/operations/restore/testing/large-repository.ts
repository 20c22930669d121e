import { mkdirSync } from 'node:fs';
import { BESIDE_BYTES_MIN } from '../../../file-io/copy-beside.ts';
import type { Scratch } from '../../../formats/bolt/testing/scratch.ts';
import { rowsOfHistory, writeModelStore, type ModelRow } from '../../../formats/mvcc/testing/model-store.ts';
import { TestRepository } from './repository-of.ts';

const VALUE_BYTES = 2 ** 18;

export interface LargeRepository {
  repository: TestRepository;
  /** One for each revision, from 2 on. */
  rows: ModelRow[];
  fullKey: string;
  fullRevision: number;
}

/** Creates a delta, and a full snapshot that is large enough to be read by worker threads. Both end with small rows that share pages. */
export async function largeRepository(scratch: Scratch): Promise<LargeRepository> {
  const sizes = (large: number): number[] => [...Array.from({ length: large }, () => VALUE_BYTES), 1, 2, 3, 4];
  const ofFull = sizes(BESIDE_BYTES_MIN / VALUE_BYTES);
  const rows = rowsOfHistory(
    [...ofFull, 5, ...sizes(10)].map((valueBytes, row) => [{ key: `k${row % 100}`, valueBytes }]),
  );
  const [path, directory] = [scratch.file(), scratch.file()];
  writeModelStore(path, rows.slice(0, ofFull.length), { pageSize: 4_096 });
  mkdirSync(directory);
  const repository = new TestRepository(directory);
  const fullKey = await repository.addFull(path, { runBytes: 2 ** 20 });
  await repository.addDelta(rows.slice(ofFull.length));
  return { repository, rows, fullKey, fullRevision: ofFull.length + 1 };
}
