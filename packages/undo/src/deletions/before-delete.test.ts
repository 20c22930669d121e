import fc from 'fast-check';
import { compactStore, type Inventory } from '@etcd-ops/core';
import {
  rowsOfHistory,
  Scratch,
  TestRepository,
  writeModelStore,
  type ModelRow,
  type Operation,
} from '@etcd-ops/core/testing';
import { afterAll, describe, expect, test } from 'vitest';
import { findBeforeDelete } from './before-delete.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

const key = fc.integer({ min: 0, max: 9 }).map((number) => (number < 7 ? `p/${number}` : `q/${number}`));
const operation: fc.Arbitrary<Operation> = fc.oneof(
  { weight: 2, arbitrary: fc.record({ key, valueBytes: fc.nat(30) }) },
  { weight: 1, arbitrary: fc.record({ key, deleted: fc.constant(true as const) }) },
);
const history = fc
  .array(fc.uniqueArray(operation, { minLength: 1, maxLength: 7, selector: (one) => one.key }), {
    minLength: 6,
    maxLength: 50,
    size: 'max',
  })
  .map(rowsOfHistory)
  .filter((rows) => (rows.at(-1)?.main ?? 0) >= 6);

interface Layout {
  /** Positions of full snapshots and delta boundaries, as fractions of the history. */
  fullAt: number;
  newerFullAt: number | undefined;
  compactAt: number;
  deltaRevisions: number;
}

const layout: fc.Arbitrary<Layout> = fc.record({
  fullAt: fc.double({ min: 0, max: 1, noNaN: true }),
  newerFullAt: fc.option(fc.double({ min: 0, max: 1, noNaN: true }), { nil: undefined }),
  compactAt: fc.double({ min: 0, max: 1, noNaN: true }),
  deltaRevisions: fc.integer({ min: 1, max: 20 }),
});

/** Stores a full snapshot of some revision, deltas from there to the end, and possibly a newer, compacted full snapshot. */
async function store(
  rows: readonly ModelRow[],
  parts: Layout,
): Promise<{ repository: TestRepository; inventory: Inventory }> {
  const last = rows.at(-1)!.main;
  const repository = new TestRepository(scratch.file());
  const end = 2 + Math.floor(parts.fullAt * (last - 2));
  const path = scratch.file();
  writeModelStore(
    path,
    rows.filter(({ main }) => main <= end),
  );
  await repository.addFull(path);
  if (parts.newerFullAt !== undefined) {
    const newerEnd = end + Math.floor(parts.newerFullAt * (last - end));
    const [plain, compacted] = [scratch.file(), scratch.file()];
    writeModelStore(
      plain,
      rows.filter(({ main }) => main <= newerEnd),
    );
    await compactStore(plain, compacted, { revision: Math.max(1, Math.floor(parts.compactAt * newerEnd)) });
    if (newerEnd > end) await repository.addFull(compacted);
  }
  for (let first = end + 1; first <= last; first += parts.deltaRevisions) {
    // Each delta overlaps the previous one by one revision.
    const from = Math.max(end + 1, first - 1);
    await repository.addDelta(rows.filter(({ main }) => main >= from && main < first + parts.deltaRevisions));
  }
  return { repository, inventory: await repository.inventory() };
}

describe('findBeforeDelete', () => {
  test('finds the newest tombstone of a key, for any objects, and a later recreation', async () => {
    await fc.assert(
      fc.asyncProperty(history, layout, async (rows, parts) => {
        const { repository, inventory } = await store(rows, parts);
        for (const name of ['p/0', 'p/1', 'q/7', 'none', 'p/']) {
          const own = rows.filter(({ userKey }) => userKey === name);
          const deleted = own.findLast(({ tombstone }) => tombstone);
          const finding = findBeforeDelete(repository.store, inventory, { key: name });
          if (deleted === undefined) {
            await expect(finding).rejects.toMatchObject({ code: 'REVISION_NOT_RESTORABLE' });
            continue;
          }
          const found = await finding;
          const anew = own.find(({ main }) => main > deleted.main)?.main;
          expect(found).toMatchObject({ timeline: 1, revision: deleted.main - 1 });
          expect(found!.recreatedAt).toBe(anew);
        }
      }),
      { numRuns: 20 },
    );
  });

  test('goes back to before the newest deletion below a prefix, and counts the keys around it', async () => {
    await fc.assert(
      fc.asyncProperty(history, layout, async (rows, parts) => {
        const deletions = rows.filter(({ userKey, tombstone }) => tombstone && userKey.startsWith('p/'));
        fc.pre(deletions.length > 0);
        const { repository, inventory } = await store(rows, parts);
        const found = (await findBeforeDelete(repository.store, inventory, { prefix: 'p/' }))!;
        const counts = liveCounts(rows, 'p/');
        expect(deletions.map(({ main }) => main)).toContain(found.revision + 1);
        expect([found.keysBefore, found.keysAfter]).toEqual([counts[found.revision], counts[deletions.at(-1)!.main]]);
        const undone = deletions.filter(({ main }) => main > found.revision).map(({ userKey }) => userKey);
        expect(new Set(undone).size).toBe(undone.length);
      }),
      { numRuns: 20 },
    );
  });

  test.each([
    ['in one revision', [Array.from({ length: 100 }, (_, index) => index)]],
    ['in a hundred revisions', Array.from({ length: 100 }, (_, index) => [index])],
    [
      'in some revisions, not all of them',
      Array.from({ length: 9 }, (_, index) => [0, 1, 2, 3, 4, 5, 6, 7, 8, 9].map((one) => index * 10 + one)),
    ],
  ])('a mass delete %s: the moment before its beginning', async (_, batches) => {
    const name = (index: number): string => `p/${index.toString().padStart(3, '0')}`;
    const busy = (count: number): Operation[][] =>
      Array.from({ length: count }, (__, index) => [{ key: `q/${index % 5}` }]);
    const operations: Operation[][] = [
      ...Array.from({ length: 100 }, (__, index) => [{ key: name(index) }]),
      // Some earlier, unrelated changes.
      ...Array.from({ length: 5 }, (__, index): Operation[] => [{ key: name(index), deleted: true }]),
      ...Array.from({ length: 5 }, (__, index): Operation[] => [{ key: name(index) }]),
      ...busy(300),
    ];
    const before = operations.length + 1;
    operations.push(
      ...batches.map((batch) => batch.map((index): Operation => ({ key: name(index), deleted: true }))),
      ...busy(20),
    );
    const rows = rowsOfHistory(operations);
    const { repository, inventory } = await store(rows, {
      fullAt: 0.4,
      newerFullAt: undefined,
      compactAt: 0,
      deltaRevisions: 37,
    });
    const found = await findBeforeDelete(repository.store, inventory, { prefix: 'p/' });
    expect(found).toMatchObject({ revision: before, keysBefore: 100, keysAfter: 100 - batches.flat().length });
  });

  test('refuses a request with both, or with an empty key or prefix', async () => {
    const { repository, inventory } = await store(rowsOfHistory([[{ key: 'a' }], [{ key: 'b' }], [{ key: 'a' }]]), {
      fullAt: 0,
      newerFullAt: undefined,
      compactAt: 0,
      deltaRevisions: 5,
    });
    for (const options of [{ key: 'a', prefix: 'a' }, { key: '' }, { prefix: '' }]) {
      await expect(findBeforeDelete(repository.store, inventory, options)).rejects.toMatchObject({ code: 'USAGE' });
    }
  });
});

/** Number of existing keys of a prefix, by revision. */
function liveCounts(rows: readonly ModelRow[], prefix: string): number[] {
  const live = new Set<string>();
  const counts: number[] = [];
  for (const { main, userKey, tombstone } of rows) {
    while (counts.length < main) counts.push(live.size);
    if (!userKey.startsWith(prefix)) continue;
    if (tombstone) live.delete(userKey);
    else live.add(userKey);
  }
  counts.push(live.size);
  return counts;
}

test('names a binary key as `etcdctl get --hex` prints it', async () => {
  const rows = rowsOfHistory([[{ key: '\0é' }], [{ key: 'x' }], [{ key: '\0é', deleted: true }]]);
  const whole = { fullAt: 1, newerFullAt: undefined, compactAt: 0, deltaRevisions: 1 };
  const { repository, inventory } = await store(rows, whole);
  const bytes = String.raw`\x00\xc3\xa9`;
  expect(await findBeforeDelete(repository.store, inventory, { key: bytes })).toMatchObject({
    key: bytes,
    revision: 3,
  });
  const prefix = String.raw`\x00`;
  expect(await findBeforeDelete(repository.store, inventory, { prefix })).toMatchObject({ prefix, revision: 3 });
});
