import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import {
  rowsOfHistory,
  writeModelStore,
  type ModelRow,
  type Operation,
} from '../../formats/mvcc/testing/model-store.ts';
import { encodeRevisionKey } from '../../formats/rows/revision.ts';
import { gaps } from '../../repository/planning/promised.ts';
import { timelineLeftOut } from '../../repository/planning/lineage.ts';
import { TestRepository } from '../restore/testing/repository-of.ts';
import { keyHistory } from './key-history.ts';
import { openLineage } from './open-lineage.ts';
import { originByDigests, traceOrigin, untracedBump } from './trace-origin.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

const RAISED = 7_000_000;
const put = (key: string, valueBytes = 1): Operation[] => [{ key, valueBytes }];
const remove = (...keys: string[]): Operation[] => keys.map((key) => ({ key, deleted: true }));

function liveAt(rows: readonly ModelRow[], revision: number): ModelRow[] {
  const last = new Map(rows.filter(({ main }) => main <= revision).map((row) => [row.userKey, row]));
  return rows.filter((row) => last.get(row.userKey) === row && !row.tombstone);
}

/** Writes the database of a restore, as etcd has it after its start. */
function restored(rows: readonly ModelRow[], revision: number, { isRaised = true } = {}): string {
  const path = scratch.file();
  const bump = { ...rows[0]!, main: RAISED, key: encodeRevisionKey(RAISED), value: Buffer.alloc(0) };
  const kept = isRaised ? [...liveAt(rows, revision), bump] : rows.filter(({ main }) => main <= revision);
  writeModelStore(path, kept, { pageSize: 4_096, ...(isRaised && { finished: RAISED }) });
  return path;
}

/** Backs up the rows to a revision: an empty full, and one delta. */
async function backedUp(rows: readonly ModelRow[], to = Infinity): Promise<TestRepository> {
  const [repository, path] = [new TestRepository(scratch.file()), scratch.file()];
  writeModelStore(path, [], { pageSize: 4_096 });
  await repository.addFull(path);
  await repository.addDelta(rows.filter(({ main }) => main <= to));
  return repository;
}

async function originOf(repository: TestRepository, path: string, { timeline = 2, trace = traceOrigin } = {}) {
  using file = BoltFile.open(path);
  return await trace(repository.store, await repository.inventory(), { file, timeline }, {});
}

/** Revisions 2 to 7. */
const ROWS = rowsOfHistory([put('a'), put('b'), put('c'), remove('a'), put('short'), remove('short', 'b')]);

test('the state before a deletion and the state after it are told apart, although both have the same last row', async () => {
  const repository = await backedUp(ROWS);
  expect(await originOf(repository, restored(ROWS, 4))).toEqual({ timeline: 1, revision: 4, startsAt: RAISED });
  expect(await originOf(repository, restored(ROWS, 7))).toEqual({
    timeline: 1,
    revision: 7,
    startsAt: RAISED,
    isLossless: true,
  });
});

test('a cluster that had more than was captured comes from beyond the backups, also if it had only deleted more', async () => {
  for (const [captured, restoredTo] of [
    [3, 4],
    [4, 5],
  ] as const) {
    const origin = await originOf(await backedUp(ROWS, captured), restored(ROWS, restoredTo), { timeline: 1 });
    expect(origin).toEqual({ timeline: 1, revision: restoredTo, startsAt: RAISED, isLowerBound: true });
  }
});

test('a raised cluster that had overwritten every backed-up key is recognised by the creation of its keys', async () => {
  const renewed = (...keys: string[]) => rowsOfHistory([...keys, ...keys].map((key) => put(key)));
  const repository = await backedUp(renewed('a', 'b'), 3);
  const origin = await originOf(repository, restored(renewed('a', 'b'), 5));
  expect(origin).toEqual({ timeline: 1, revision: 5, startsAt: RAISED, isLowerBound: true });
  for (const other of [renewed('b', 'a'), renewed('a', 'x'), renewed('x', 'y')]) {
    expect(await originOf(repository, restored(other, 5))).toBeUndefined();
  }
});

test('another cluster has no origin, whether it has keys or not', async () => {
  const repository = await backedUp(ROWS);
  const other = rowsOfHistory([put('a', 2), put('b')]);
  expect(await originOf(repository, restored(other, 3, { isRaised: false }))).toBeUndefined();
  expect(await originOf(repository, restored(other, 1, { isRaised: false }))).toBeUndefined();
});

test('without the key of the backups, the digest of their last revision shows a restore of it', async () => {
  const [repository, trace] = [await backedUp(ROWS, 4), originByDigests];
  expect(await originOf(repository, restored(ROWS, 4), { trace })).toMatchObject({ revision: 4, isLossless: true });
  const other = rowsOfHistory([put('a'), put('b'), put('x')]);
  expect(await originOf(repository, restored(other, 4), { trace })).toBeUndefined();
});

test('without the key, old data that is put back after a restore continues its own timeline', async () => {
  const repository = await backedUp(ROWS, 4);
  await repository.addFull(restored(ROWS, 2), { timeline: 2 });
  const putBack = restored(ROWS, 4, { isRaised: false });
  const origin = await originOf(repository, putBack, { timeline: 3, trace: originByDigests });
  expect(origin).toMatchObject({ timeline: 1, revision: 4, isLossless: true });
});

test('without the key, a raised restore is recognised although a renewed key has replaced every row with a digest', async () => {
  const rows = rowsOfHistory([put('a'), put('lease'), put('lease'), put('a', 2), put('lease')]);
  const [repository, trace] = [await backedUp(rows, 3), originByDigests];
  await repository.addDelta(rows.filter(({ main }) => main > 3));
  expect(await originOf(repository, restored(rows, 4), { trace })).toEqual({
    timeline: 1,
    revision: 4,
    startsAt: RAISED,
    isLowerBound: true,
  });
  for (const other of [restored(ROWS, 4), restored(ROWS, 2, { isRaised: false }), restored(ROWS, 1)]) {
    expect(await originOf(repository, other, { trace })).toBeUndefined();
  }
});

test.each([
  ['with the key', traceOrigin],
  ['without the key', originByDigests],
])('%s, a bump that brings back an earlier timeline is no gap, unlike revisions that were missed', async (_, trace) => {
  const before = rowsOfHistory('abcdefgh'.split('').map((key) => put(key)));
  const refilled = rowsOfHistory('wxyz'.split('').map((key) => put(key)));
  const gapsAfter = async (path: string) => {
    const repository = await backedUp(before);
    await repository.addFull(restored(refilled, 3, { isRaised: false }), { timeline: 2 });
    const origin = (await originOf(repository, path, { trace }))!;
    await repository.addFull(path, { timeline: 2 });
    const inventory = await repository.inventory();
    inventory.timelines[1]!.fulls[1]!.manifest.origins = [origin];
    return { source: origin.source, gaps: gaps(inventory).length };
  };
  expect(await gapsAfter(restored(before, 9))).toEqual({ source: { timeline: 1, revision: 9 }, gaps: 0 });
  expect(await gapsAfter(restored(before, 7))).toMatchObject({ source: { timeline: 1, revision: 7 }, gaps: 0 });
  expect(await gapsAfter(restored(refilled, 5))).toEqual({ source: undefined, gaps: 1 });
});

const puts = (keys: string, valueBytes = 1) => rowsOfHistory(keys.split('').map((key) => put(key, valueBytes)));
/** Moves the rows after the first two far beyond the backups. The keys keep their creation. */
const muchLater = (rows: ModelRow[]) =>
  rows.map((row) =>
    row.main <= 3 ? row : { ...row, main: row.main + 20_000, key: encodeRevisionKey(row.main + 20_000) },
  );
const recreated = rowsOfHistory([put('a'), put('b'), remove('a', 'b'), put('a'), put('b')]);

test.for<[string, { own: ModelRow[]; other: ModelRow[]; withKey: boolean; withoutKey: boolean }]>([
  ['other values', { own: puts('ab'), other: puts('abcd', 2), withKey: false, withoutKey: false }],
  ['other keys, all overwritten', { own: puts('ab'), other: puts('xyxy'), withKey: false, withoutKey: true }],
  ['any data for an empty etcd', { own: [], other: puts('abcd'), withKey: false, withoutKey: false }],
  ['a member with more keys', { own: puts('ab'), other: puts('abcd'), withKey: true, withoutKey: true }],
  ['a member far ahead', { own: puts('ab'), other: muchLater(puts('abab')), withKey: true, withoutKey: true }],
  ['a member that created all again', { own: puts('ab'), other: recreated, withKey: true, withoutKey: true }],
  ['only much younger keys', { own: puts('ab'), other: muchLater(recreated), withKey: false, withoutKey: true }],
  [
    'a member that overwrote the end of a transaction',
    {
      own: rowsOfHistory([[...put('a'), ...put('b')]]),
      other: rowsOfHistory([[...put('a'), ...put('b')], put('b')]),
      withKey: true,
      withoutKey: true,
    },
  ],
])('whether a bump within a timeline is a gap, if it brings %s', async ([, { own, other, withKey, withoutKey }]) => {
  const repository = new TestRepository(scratch.file());
  await repository.addFull(restored(own, Infinity, { isRaised: false }));
  const isGap = async (trace: typeof traceOrigin): Promise<boolean> => {
    const origin = await originOf(repository, restored(other, Infinity), { timeline: 1, trace });
    expect(origin).toMatchObject({ timeline: 1, startsAt: RAISED });
    return origin!.revision > (own.at(-1)?.main ?? 1);
  };
  expect([await isGap(traceOrigin), await isGap(originByDigests)]).toEqual([withKey, withoutKey]);
});

test.for([
  { name: 'is empty, and no digest can be compared', refilled: puts(''), revision: 5 },
  { name: 'has a few writes, which are all overwritten', refilled: puts('xx'), revision: 8 },
])('without the key, a recovery is recognised if the new etcd $name', async ({ refilled, revision }) => {
  const before = puts('abaabcde');
  const repository = await backedUp(before, 6);
  await repository.addDelta(before.filter(({ main }) => main > 6));
  await repository.addFull(restored([], 1, { isRaised: false }), { timeline: 2 });
  if (refilled.length > 0) await repository.addDelta(refilled, { timeline: 2 });
  const origin = await originOf(repository, restored(before, revision), { trace: originByDigests });
  expect(origin).toMatchObject({ timeline: 2, revision: 0, source: { timeline: 1, revision } });
});

test('a cluster far beyond the backups that begins a timeline is another one, although its keys were created alike', async () => {
  expect(await originOf(await backedUp(puts('ab')), restored(muchLater(puts('abab')), Infinity))).toBeUndefined();
});

test('a bump that cannot be traced names its last row, as a lower bound', async () => {
  const repository = new TestRepository(scratch.file());
  await repository.addFull(restored(puts('ab'), 3, { isRaised: false }));
  const path = restored(puts('ab', 2), 3);
  const origin = { timeline: 1, revision: 3, startsAt: RAISED, isLowerBound: true };
  expect(await originOf(repository, path, { timeline: 1, trace: originByDigests })).toEqual(origin);
  using file = BoltFile.open(path);
  expect(untracedBump({ file, timeline: 1 }, RAISED)).toEqual(origin);
});

test('a history follows a restore that no manifest records, and leaves out what the restore dropped', async () => {
  const repository = await backedUp(ROWS);
  await repository.addFull(restored(ROWS, 5), { timeline: 2 });
  await repository.addDelta([{ ...ROWS[0]!, main: RAISED + 1 }], { timeline: 2 });
  const lineage = await openLineage(repository.store, await repository.inventory());
  const entries: string[] = [];
  for await (const { revision, timeline = 2 } of keyHistory(repository.store, lineage, { range: {} })) {
    entries.push(`${revision}@${timeline}`);
  }
  expect(entries).toEqual(['2@1', '3@1', '4@1', '5@1', '7000001@2']);
  expect(timelineLeftOut(lineage)).toBe(1);
});

test('the origin of any restore is a revision with the restored state, and no earlier one', async () => {
  const key = fc.constantFrom('a', 'b', 'c');
  const step = fc.oneof(
    key.map((one) => put(one)),
    fc.uniqueArray(key, { minLength: 1 }).map((keys) => remove(...keys)),
  );
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 12 }), fc.nat(), fc.boolean(), async (steps, pick, isRaised) => {
      const rows = rowsOfHistory([put('a'), ...steps]);
      const end = rows.at(-1)!.main;
      const revision = 2 + (pick % (end - 1));
      const origin = (await originOf(await backedUp(rows), restored(rows, revision, { isRaised })))!;
      expect(liveAt(rows, origin.revision)).toEqual(liveAt(rows, revision));
      expect(origin.revision).toBeGreaterThanOrEqual(revision);
      expect(origin.isLossless === true).toBe(origin.revision === end);
    }),
    { numRuns: 25 },
  );
});
