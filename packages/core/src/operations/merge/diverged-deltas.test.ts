import { afterAll, expect, test } from 'vitest';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { rowsOfHistory, writeModelStore, type ModelRow } from '../../formats/mvcc/testing/model-store.ts';
import { findOverlaps, supersededDeltas } from '../../repository/planning/overlaps.ts';
import { planRestoreFrom } from '../../repository/planning/resolve-time.ts';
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

test.for<[number, string, number]>([
  [3, 'real 4-9, clone 4-15', 6],
  [3, 'real 4-6, real 7-7, clone 7-7, real 8-12', 6],
  [3, 'real 4-8, clone 7-10, real 9-14', 6],
  [9, 'real 7-9, clone 7-9, clone 10-15', 9],
  [9, 'clone 7-15', 9],
])('a full at %i with %s is restored only up to %i', async ([fullAt, deltas, newest]) => {
  const repository = await repositoryOf(fullAt, deltas);
  const plan = planRestoreFrom.bind(undefined, repository.store, await repository.inventory());
  const refusal = { code: 'PROOF_FAILED', remedy: expect.stringContaining(`--revision ${newest} --timeline 1`) };
  await expect(plan({ kind: 'latest' })).rejects.toMatchObject(refusal);
  await expect(plan({ kind: 'revision', revision: newest + 1 })).rejects.toMatchObject(refusal);
  expect(await plan({ kind: 'revision', revision: newest })).toMatchObject({ revision: newest });
});

test.for<[number, string]>([
  [3, 'real 2-9, real 5-12, clone 4-6, real 10-15'],
  [12, 'real 7-11, clone 7-9, real 12-15'],
])('a full at %i with %s is restored to the end', async ([fullAt, deltas]) => {
  const repository = await repositoryOf(fullAt, deltas);
  const plan = await planRestoreFrom(repository.store, await repository.inventory(), { kind: 'latest' });
  expect(plan.revision).toBe(15);
});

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
