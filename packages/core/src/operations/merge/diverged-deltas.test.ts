import { afterAll, expect, test } from 'vitest';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { rowsOfHistory, writeModelStore, type ModelRow } from '../../formats/mvcc/testing/model-store.ts';
import { findOverlaps, supersededDeltas } from '../../repository/planning/overlaps.ts';
import { deltaEntry } from '../../repository/testing/repository-samples.ts';
import { mergeDeltas } from './merge-deltas.ts';
import { planMerges } from './plan-merges.ts';
import { CREATED_MS, TestRepository } from '../restore/testing/repository-of.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

/** The two histories share the revisions up to 6. */
const historyOf = (name: string): ModelRow[] =>
  rowsOfHistory(Array.from({ length: 20 }, (_, index) => [{ key: `${index < 5 ? 'both' : name}${index}` }]));
const HISTORIES: Record<string, ModelRow[]> = { real: historyOf('real'), clone: historyOf('clone') };

async function repositoryOf(fullAt: number, deltas: string): Promise<TestRepository> {
  const [repository, path] = [new TestRepository(scratch.file()), scratch.file()];
  writeModelStore(
    path,
    HISTORIES['real']!.filter(({ main }) => main <= fullAt),
  );
  await repository.addFull(path);
  for (const [index, delta] of deltas.split(', ').entries()) {
    const [name, first, last] = delta.split(/[ -]/);
    const rows = HISTORIES[name!]!.filter(({ main }) => main >= Number(first) && main <= Number(last));
    await repository.addDelta(rows, { lastObservedMs: CREATED_MS + 1_000 * (index + 1) });
  }
  return repository;
}

test('neither a merge nor retention hides a second history', async () => {
  const repository = await repositoryOf(3, 'real 4-9, clone 4-12, real 10-15');
  const policy = { windowsMs: [60_000], settleMs: 0, bytesMax: 1e6 };
  const [job] = planMerges(await repository.inventory(), policy, CREATED_MS + 600_000);
  const merging = mergeDeltas(job!, { store: repository.store, scratchDir: scratch.file() });
  await expect(merging).rejects.toMatchObject({ code: 'PROOF_FAILED' });
  expect(supersededDeltas((await repository.inventory()).timelines[0]!.deltas, () => true)).toEqual(new Set());
});

test('a merged delta is not compared with its inputs', () => {
  const deltas = [
    { first: 4, last: 9 },
    { first: 10, last: 12 },
    { first: 4, last: 12 },
  ].map(deltaEntry);
  expect(findOverlaps(deltas, { from: 3, to: 12 })).toEqual([]);
});
