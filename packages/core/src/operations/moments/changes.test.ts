import { mkdirSync } from 'node:fs';
import fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import {
  rowsOfHistory,
  writeModelStore,
  type ModelRow,
  type Operation,
} from '../../formats/mvcc/testing/model-store.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { planRestore } from '../../repository/planning/plan-restore.ts';
import { TestRepository } from '../restore/testing/repository-of.ts';
import { changesOfDeltas } from './changes-of-deltas.ts';
import { changesOfMoments } from './changes-of-moments.ts';
import { compareStates } from './compare-states.ts';
import { keyHistory, type HistoryEntry } from './key-history.ts';
import { prefixRange } from './moment.ts';
import { openFileMoment } from './open-file-moment.ts';
import { openMoment } from './open-moment.ts';
import type { KeySelection } from './selected-moment.ts';
import { reportUsage } from './usage-report.ts';
import { PrefixGroups, usageItems } from './usage.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

function newDirectory(): string {
  const path = `${scratch.file()}.d`;
  mkdirSync(path);
  return path;
}

async function allOf<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}

const key = fc.integer({ min: 0, max: 12 }).map((number) => `/app/${number % 3}/${number}`);
const operation: fc.Arbitrary<Operation> = fc.oneof(
  { weight: 2, arbitrary: fc.record({ key, valueBytes: fc.nat(40) }) },
  { weight: 1, arbitrary: fc.record({ key, deleted: fc.constant(true as const) }) },
);
const history = fc.array(fc.uniqueArray(operation, { minLength: 1, maxLength: 4, selector: (one) => one.key }), {
  minLength: 6,
  maxLength: 50,
  size: 'max',
});

function live(rows: readonly ModelRow[], revision: number): Map<string, ModelRow> {
  const newest = new Map<string, ModelRow>();
  for (const row of rows) if (row.main <= revision) newest.set(row.userKey, row);
  for (const [name, row] of newest) if (row.tombstone) newest.delete(name);
  return newest;
}

function expectedChanges(rows: readonly ModelRow[], from: number, to: number): string[] {
  const [before, after] = [live(rows, from), live(rows, to)];
  return [...new Set([...before.keys(), ...after.keys()])]
    .toSorted((left, right) => Buffer.from(left).compare(Buffer.from(right)))
    .flatMap((name) => {
      const [old, fresh] = [before.get(name), after.get(name)];
      if (old?.main === fresh?.main) return [];
      return [`${name} ${fresh === undefined ? 'deleted' : old === undefined ? 'created' : 'changed'}`];
    });
}

/** A compacted full, and two deltas after it. */
async function repositoryOf(
  rows: readonly ModelRow[],
  last: number,
): Promise<{ repository: TestRepository; full: number }> {
  const repository = new TestRepository(newDirectory());
  const full = Math.max(2, Math.floor(last / 3));
  const path = scratch.file();
  writeModelStore(
    path,
    rows.filter(({ main }) => main <= full),
    {},
  );
  await repository.addFull(path);
  const middle = Math.floor((full + last) / 2);
  for (const [first, end] of [
    [full + 1, middle],
    [middle + 1, last],
  ] as const) {
    const part = rows.filter(({ main }) => main >= first && main <= end);
    if (part.length > 0) await repository.addDelta(part, { lastObservedMs: Date.UTC(2026, 10, 21) + end });
  }
  return { repository, full };
}

async function comparedStates(
  { store }: TestRepository,
  inventory: Inventory,
  [from, to]: readonly [number, number],
  selection: KeySelection = { ranges: [{}] },
): Promise<string[]> {
  const cache = { directory: newDirectory(), bytesMax: 1e9, ageMsMax: 3_600_000 };
  await using opened = new AsyncDisposableStack();
  const { changes } = await compareStates({
    store,
    inventory,
    selection,
    values: false,
    before: planRestore(inventory, { kind: 'revision', revision: from }),
    after: planRestore(inventory, { kind: 'revision', revision: to }),
    open: async (plan) => {
      const restoreTo = { kind: 'revision' as const, revision: plan!.revision };
      return opened.use(await openMoment({ store, inventory, restoreTo, cache }));
    },
  });
  const found: string[] = [];
  for await (const { key: name, change } of changes) found.push(`${name.toString()} ${change}`);
  return found;
}

describe('changes between two revisions', () => {
  test('are the same from deltas alone as from both moments, for any history', async () => {
    await fc.assert(
      fc.asyncProperty(history, fc.nat(), fc.nat(), async (operations, one, other) => {
        const rows = rowsOfHistory(operations);
        const last = rows.at(-1)?.main ?? 1;
        fc.pre(last > 6);
        const { repository, full } = await repositoryOf(rows, last);
        const [from = full, to = last] = [full + (one % (last - full)), full + (other % (last - full + 1))].toSorted(
          (left, right) => left - right,
        );
        const expected = expectedChanges(rows, from, to);
        const { deltas } = (await repository.inventory()).timelines[0]!;
        const found = await changesOfDeltas({ store: repository.store, deltas, from, to });
        expect([...(found ?? [])].map(({ key: name, change }) => `${name.toString()} ${change}`)).toEqual(expected);

        const path = scratch.file();
        writeModelStore(path, rows, {});
        const cache = { directory: newDirectory(), bytesMax: 0, ageMsMax: 1000 };
        await using moment = await openFileMoment(path, { cache });
        const changes = await allOf(changesOfMoments(moment.at(from), moment.at(to), { isOneHistory: true }));
        expect(changes.map(({ key: name, change }) => `${name.toString()} ${change}`)).toEqual(expected);
      }),
      { numRuns: 20 },
    );
  });

  test('are unknown when the deltas do not connect the revisions', async () => {
    const rows = rowsOfHistory(Array.from({ length: 20 }, () => [{ key: 'a' }]));
    const { repository } = await repositoryOf(rows, 21);
    const { deltas } = (await repository.inventory()).timelines[0]!;
    expect(await changesOfDeltas({ store: repository.store, deltas, from: 2, to: 21 })).toBeUndefined();
  });

  test('come from both states where a delta between them is in doubt or missing', async () => {
    const rows = rowsOfHistory(Array.from({ length: 19 }, (_, index) => [{ key: `k${index % 11}` }]));
    const repository = new TestRepository(newDirectory());
    for (const revision of [12, 20]) {
      const path = scratch.file();
      writeModelStore(
        path,
        rows.filter(({ main }) => main <= revision),
        {},
      );
      await repository.addFull(path);
    }
    const wrong = rowsOfHistory(Array.from({ length: 19 }, () => [{ key: 'wrong' }]));
    const delta = await repository.addDelta(wrong.filter(({ main }) => main > 12));
    const inventory = await repository.inventory();
    const expected = expectedChanges(rows, 12, 20);
    const doubts = [{ key: delta, reason: 'it differs' }];
    expect(await comparedStates(repository, { ...inventory, doubts }, [12, 20])).toEqual(expected);
    await repository.store.delete([delta]);
    expect(await comparedStates(repository, inventory, [12, 20])).toEqual(expected);
  });

  test('are only those of the selected keys, from deltas as from both moments', async () => {
    const names = Array.from({ length: 30 }, (_, index) => `/app/${index % 3}/${index % 2}`);
    const rows = rowsOfHistory(names.map((name) => [{ key: name, valueBytes: 1 }]));
    const { repository, full } = await repositoryOf(rows, rows.at(-1)!.main);
    const inventory = await repository.inventory();
    const ranges = [prefixRange(Buffer.from('/app/0/')), prefixRange(Buffer.from('/app/2/'))];
    const selection = { ranges, isSelected: (name: string) => /^\/app\/[02]\/1$/.test(name) };
    for (const from of [full + 1, full - 1]) {
      const changes = await comparedStates(repository, inventory, [from, 30], selection);
      expect(changes).toEqual(['/app/0/1 changed', '/app/2/1 changed']);
    }
  });

  test('of two histories: the same value at another revision is no change', async () => {
    const cache = { directory: newDirectory(), bytesMax: 0, ageMsMax: 1000 };
    const [one, other] = [scratch.file(), scratch.file()];
    writeModelStore(one, rowsOfHistory([[{ key: 'a', valueBytes: 3 }], [{ key: 'b', valueBytes: 4 }]]), {});
    writeModelStore(other, rowsOfHistory([[{ key: 'b', valueBytes: 5 }], [{ key: 'a', valueBytes: 3 }]]), {});
    await using before = await openFileMoment(one, { cache });
    await using after = await openFileMoment(other, { cache });
    const changes = await allOf(changesOfMoments(before, after, { isOneHistory: false }));
    expect(changes).toMatchObject([{ key: Buffer.from('b'), change: 'changed', revision: 2 }]);
  });
});

describe('the history of keys', () => {
  test('has every row of the prefix once, in order, from fulls and deltas', async () => {
    await fc.assert(
      fc.asyncProperty(history, fc.nat(), async (operations, seed) => {
        const rows = rowsOfHistory(operations);
        const last = rows.at(-1)?.main ?? 1;
        fc.pre(last > 6);
        const { repository } = await repositoryOf(rows, last);
        const [timeline] = (await repository.inventory()).timelines;
        const range = prefixRange(Buffer.from('/app/1/'));
        const read = async (settings: object): Promise<string[]> =>
          (await allOf<HistoryEntry>(keyHistory(repository.store, timeline!, { range, ...settings }))).map(
            ({ revision, key: name, put }) => `${revision} ${name.toString()} ${put?.version ?? 'deleted'}`,
          );
        const after = seed % last;
        const wanted = rows.filter(({ userKey }) => userKey.startsWith('/app/1/'));
        const all = await read({});
        expect(all.map((line) => line.split(' ').slice(0, 2).join(' '))).toEqual(
          wanted.map(({ main, userKey }) => `${main} ${userKey}`),
        );
        expect(await read({ after })).toEqual(all.filter((line) => Number(line.split(' ')[0]) > after));
        expect(await read({ to: after })).toEqual(all.filter((line) => Number(line.split(' ')[0]) <= after));
      }),
      { numRuns: 15 },
    );
  });

  test('times from deltas are exact, those from a full are an upper bound', async () => {
    const rows = rowsOfHistory(Array.from({ length: 20 }, () => [{ key: 'a' }]));
    const { repository, full } = await repositoryOf(rows, 21);
    const [timeline] = (await repository.inventory()).timelines;
    const entries = await allOf(keyHistory(repository.store, timeline!, { range: {} }));
    expect(entries).toHaveLength(20);
    for (const { revision, isTimeClose, reachedMs } of entries) {
      expect(isTimeClose).toBe(revision >= full);
      expect(reachedMs).toBeGreaterThanOrEqual(Date.UTC(2026, 10, 20));
    }
  });
});

test('the usage covers all rows, and separates keys directly below a prefix from deeper ones', async () => {
  const keys = ['/r/a/1', '/r/a/2', '/r/a/n/3', '/r/b', '/r/b/1', '/r/c', 'flat'];
  const path = scratch.file();
  const rows = rowsOfHistory([
    keys.map((name) => ({ key: name, valueBytes: 10 })),
    [{ key: '/r/a/1', valueBytes: 10 }],
    [{ key: '/r/c', deleted: true }],
  ]);
  writeModelStore(path, rows, {});
  const cache = { directory: newDirectory(), bytesMax: 0, ageMsMax: 1000 };
  await using moment = await openFileMoment(path, { cache });
  const byPrefix = new PrefixGroups(2);
  const added = (await allOf(usageItems(moment, moment.at(2), {}))).flatMap((item) => byPrefix.add(item));
  const groups = [...added, ...byPrefix.rest()];
  const shown = groups.map(({ prefix, keys: live_, revisions, keysBefore }) => [
    prefix.toString(),
    live_,
    revisions,
    keysBefore,
  ]);
  expect(shown.toSorted((left, right) => String(left[0]).localeCompare(String(right[0])))).toEqual([
    ['', 1, 1, 1],
    ['/r/', 1, 3, 2],
    ['/r/a/', 3, 4, 3],
    ['/r/b/', 1, 1, 1],
  ]);
  const bytes = rows.reduce((sum, row) => sum + row.key.length + row.value.length, 0);
  expect(groups.reduce((sum, group) => sum + group.bytes, 0)).toBe(bytes);

  const { total, prefixes, busiest } = await reportUsage(moment, undefined, { depth: 2, limit: 0 });
  expect(total).toMatchObject({ keys: 6, revisions: 9, bytes, keysBefore: 0 });
  expect(new Map(prefixes.map(({ prefix, revisions }) => [prefix.toString(), revisions]))).toEqual(
    new Map(groups.map(({ prefix, revisions }) => [prefix.toString(), revisions])),
  );
  expect(busiest.map(({ key: name, revisions }) => `${name.toString()} ${revisions}`)).toEqual(['/r/a/1 2', '/r/c 2']);
});
