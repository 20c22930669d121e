import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { GOLDEN_SNAPSHOT, Scratch } from '../../formats/bolt/testing/scratch.ts';
import {
  rowsOfHistory,
  writeModelStore,
  type ModelRow,
  type Operation,
} from '../../formats/mvcc/testing/model-store.ts';
import { prefixRange, type Moment } from './moment.ts';
import { openFileMoment } from './open-file-moment.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

let caches = 0;
function newCache(): { directory: string; bytesMax: number; ageMsMax: number } {
  const directory = join(scratch.file(), `../cache-${++caches}`);
  mkdirSync(directory, { recursive: true });
  return { directory, bytesMax: 1e9, ageMsMax: 3_600_000 };
}

/** Keys that are suffixes of each other, contain zeros or end in 0xff: typical cases for errors in byte order. */
const key = fc.oneof(
  fc.integer({ min: 0, max: 15 }).map((number) => `/registry/pods/default/web-${number}`),
  fc.constantFrom('a', 'a\0', 'a\0b', 'aa', 'a/', 'a0', 'b', 'é', '/registry/pods/default/web', 'long'.repeat(300)),
);
const operation: fc.Arbitrary<Operation> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ key, valueBytes: fc.oneof(fc.nat(300), fc.constant(5000)) }) },
  { weight: 1, arbitrary: fc.record({ key, deleted: fc.constant(true as const) }) },
);
const history = fc.array(fc.uniqueArray(operation, { minLength: 1, maxLength: 4, selector: (one) => one.key }), {
  minLength: 1,
  maxLength: 60,
  size: 'max',
});

/** The existing keys at a revision, from the rows alone. */
function live(rows: readonly ModelRow[], revision: number): Map<string, ModelRow> {
  const newest = new Map<string, ModelRow>();
  for (const row of rows) if (row.main <= revision) newest.set(row.userKey, row);
  for (const [name, row] of newest) if (row.tombstone) newest.delete(name);
  return newest;
}

async function allOf<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}

async function keysOf(moment: Moment, range = {}): Promise<string[]> {
  return (await allOf(moment.keys(range))).map(({ key: found, modRevision }) => `${found.toString()}@${modRevision}`);
}

describe('a moment of a file', () => {
  test('has the newest version of each key, also of thousands of short keys between some very long ones', async () => {
    const nameOf = (number: number): string => String(number).padEnd(number % 1_000 === 7 ? 40_000 + number : 0, 'x');
    const puts = Array.from({ length: 9_000 }, (_, put) => [{ key: nameOf((put * 7) % 4_000), valueBytes: 1 }]);
    const rows = rowsOfHistory(puts);
    const path = scratch.file();
    writeModelStore(path, rows, {});
    await using opened = await openFileMoment(path, { cache: newCache() });
    const expected = [...live(rows, Infinity).values()].map(({ userKey, main }) => `${userKey}@${main}`);
    expect(expected).toHaveLength(4_000);
    expect((await keysOf(opened)).toSorted()).toEqual(expected.toSorted());
  });

  test('has the keys, ranges and versions of every revision, for any history', async () => {
    await fc.assert(
      fc.asyncProperty(history, fc.nat(), key, async (operations, seed, prefix) => {
        const rows = rowsOfHistory(operations);
        const newest = rows.at(-1)?.main ?? 1;
        const path = scratch.file();
        writeModelStore(path, rows, {});
        await using opened = await openFileMoment(path, { cache: newCache() });
        expect(opened.facts).toMatchObject({ revision: newest, compactRevision: 1 });
        for (const revision of new Set([newest, 1, 1 + (seed % newest), Math.ceil(newest / 2)])) {
          const moment = opened.at(revision);
          const expected = [...live(rows, revision).values()].toSorted((left, right) =>
            Buffer.from(left.userKey).compare(Buffer.from(right.userKey)),
          );
          const names = expected.map(({ userKey, main }) => `${userKey}@${main}`);
          expect(await keysOf(moment)).toEqual(names);
          expect(await keysOf(moment, { descending: true })).toEqual(names.toReversed());
          const below = expected.filter(({ userKey }) => Buffer.from(userKey).indexOf(Buffer.from(prefix)) === 0);
          expect(await keysOf(moment, prefixRange(Buffer.from(prefix)))).toEqual(
            below.map(({ userKey, main }) => `${userKey}@${main}`),
          );
          const values = await allOf(moment.range());
          expect(values.map(({ key: found }) => Buffer.from(found).toString())).toEqual(
            expected.map(({ userKey }) => userKey),
          );
          for (const name of new Set([prefix, ...rows.map(({ userKey }) => userKey)])) {
            const row = live(rows, revision).get(name);
            const found = await moment.get(Buffer.from(name));
            expect(found?.modRevision).toBe(row?.main);
            const versions = await allOf(moment.versions(Buffer.from(name)));
            const written = rows.filter(({ userKey, main }) => userKey === name && main <= revision).toReversed();
            expect(versions.map(({ revision: main, put }) => [main, put === undefined])).toEqual(
              written.map(({ main, tombstone }) => [main, tombstone]),
            );
          }
        }
      }),
      { numRuns: 25 },
    );
  });

  test('opens from the cache, and is rebuilt when the file has changed', async () => {
    const path = scratch.file();
    const cache = newCache();
    const write = (name: string): void =>
      writeModelStore(path, rowsOfHistory([[{ key: name, valueBytes: 9 }], [{ key: 'b' }]]), {});
    const open = async (): Promise<{ keys: string[]; wasMade: boolean }> => {
      let wasMade = false;
      const onProgress = (): void => void (wasMade = true);
      await using moment = await openFileMoment(path, { cache, onProgress });
      return { keys: await keysOf(moment), wasMade };
    };
    write('a');
    expect(await open()).toEqual({ keys: ['a@2', 'b@3'], wasMade: true });
    expect(await open()).toEqual({ keys: ['a@2', 'b@3'], wasMade: false });
    rmSync(path);
    write('c');
    expect(await open()).toEqual({ keys: ['b@3', 'c@2'], wasMade: true });
  });

  test('refuses revisions that the file does not have', async () => {
    const path = scratch.file();
    writeModelStore(path, rowsOfHistory(Array.from({ length: 9 }, () => [{ key: 'a' }])), { scheduled: 5 });
    for (const revision of [4, 11]) {
      await expect(openFileMoment(path, { revision, cache: newCache() })).rejects.toMatchObject({
        code: 'REVISION_NOT_RESTORABLE',
      });
    }
    await using moment = await openFileMoment(path, { revision: 5, cache: newCache() });
    expect(await keysOf(moment)).toEqual(['a@5']);
    expect(() => moment.at(4)).toThrow(/contains the revisions 5 to 10, not 4/);
  });

  test('reads the rows of a snapshot from a real etcd', async () => {
    await using moment = await openFileMoment(GOLDEN_SNAPSHOT, { cache: newCache() });
    const found = await allOf(moment.range());
    expect(found.length).toBeGreaterThan(20);
    for (const pair of found) expect(await moment.get(pair.key)).toEqual(pair);
    expect(await moment.get(Buffer.from('no such key'))).toBeUndefined();
  });
});
