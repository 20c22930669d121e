import { afterAll, beforeAll, expect, test } from 'vitest';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { rowsOfHistory, writeModelStore, type Operation } from '../../formats/mvcc/testing/model-store.ts';
import { planRestore, type RestoreTarget } from '../../repository/planning/plan-restore.ts';
import { TestRepository } from '../restore/testing/repository-of.ts';
import { momentsOf } from './compare-states.ts';
import { compareToLatest } from './compare-to-latest.ts';
import { openMoment } from './open-moment.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());
const repository = new TestRepository(scratch.file());

const put = (key: string, valueBytes: number): Operation[] => [{ key, valueBytes }];
/** Revisions 2 to 4, to which the cluster is restored twice. */
const SHARED = [put('both', 1), put('gone', 1), put('same', 1)];

beforeAll(async () => {
  const since = [
    [put('lost', 11), put('both', 12), [{ key: 'gone', deleted: true as const }]],
    [put('between', 21)],
    [put('both', 31), put('new', 32)],
  ];
  for (const [index, operations] of since.entries()) {
    const rows = rowsOfHistory([...SHARED, ...operations]);
    const path = scratch.file();
    writeModelStore(path, rows.slice(0, SHARED.length), { pageSize: 4_096 });
    await repository.addFull(path, { timeline: index + 1 });
    await repository.addDelta(rows.slice(SHARED.length), { timeline: index + 1 });
  }
});

/** Each change with its timeline, and the size of its later value. */
async function changesSince(from: RestoreTarget): Promise<string[]> {
  const { store } = repository;
  const inventory = await repository.inventory();
  const cache = { directory: scratch.file(), bytesMax: 1e9, ageMsMax: 3_600_000 };
  await using opened = new AsyncDisposableStack();
  const compared = await compareToLatest({
    store,
    inventory,
    from,
    selection: { ranges: [{}] },
    values: true,
    before: planRestore(inventory, from),
    after: planRestore(inventory, { kind: 'latest' }),
    open: async (plan) => {
      const restoreTo = { kind: 'revision' as const, revision: plan!.revision, timeline: plan!.timeline };
      return opened.use(await openMoment({ store, inventory, restoreTo, cache }));
    },
  });
  const found: string[] = [];
  for await (const one of compared.changes) {
    const pair = await momentsOf(compared, one)!.after.get(one.key);
    found.push(`${one.key.toString()} ${one.change} ${one.timeline ?? 'latest'} ${pair?.value.length ?? 0}`);
  }
  return found;
}

test.each<RestoreTarget>([
  { kind: 'revision', revision: 4, timeline: 1 },
  { kind: 'revision', revision: 4 },
])('lists what restores have dropped since %j, and each key once', async (from) => {
  expect(await changesSince(from)).toEqual([
    'between created 2 21',
    'both changed latest 31',
    'gone deleted 1 0',
    'lost created 1 11',
    'new created latest 32',
  ]);
});

test('leaves out timelines that had ended before the earlier state', async () => {
  expect(await changesSince({ kind: 'revision', revision: 5 })).toEqual(['new created latest 32']);
  expect(await changesSince({ kind: 'revision', revision: 4, timeline: 3 })).toEqual([
    'both changed latest 31',
    'new created latest 32',
  ]);
});
