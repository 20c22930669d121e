import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { rowsOfHistory, writeModelStore, type ModelRow } from '../../formats/mvcc/testing/model-store.ts';
import type { RestoreTarget } from '../../repository/planning/plan-restore.ts';
import { TestRepository } from '../restore/testing/repository-of.ts';
import type { CachedFacts, MomentCacheOptions } from './moment-cache.ts';
import type { KeyRange, KeyRows, StoredMoment } from './moment.ts';
import { originOf } from './open-file-moment.ts';
import { openMoment } from './open-moment.ts';
import { selectedMoment } from './selected-moment.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

async function allOf<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}

async function visited(moment: StoredMoment, range: KeyRange): Promise<KeyRows[]> {
  const all: KeyRows[] = [];
  await moment.visitRows(range, (one) => void all.push(one));
  return all;
}

function newDirectory(): string {
  const path = `${scratch.file()}.d`;
  mkdirSync(path);
  return path;
}

function newCache(settings: Partial<MomentCacheOptions> = {}): MomentCacheOptions {
  return { directory: newDirectory(), bytesMax: 1e9, ageMsMax: 3_600_000, ...settings };
}

/** Revisions 2 to 31: each writes `a` and a key named after the revision; `b` exists from 5 to 25. */
const rows = rowsOfHistory(
  Array.from({ length: 30 }, (_, index) => {
    const revision = index + 2;
    const ofB = revision === 5 ? [{ key: 'b' }] : revision === 25 ? [{ key: 'b', deleted: true as const }] : [];
    return [{ key: 'a', valueBytes: revision }, { key: `k${revision}` }, ...ofB];
  }),
);

/** Adds two full snapshots and a delta between them, up to revision 20. Returns the key of the newer snapshot. */
async function addLargeRows(repository: TestRepository): Promise<string> {
  // Few rows a page, so that a damaged one is in a page of its own.
  const large = rowsOfHistory(Array.from({ length: 19 }, (_, index) => [{ key: `k${index + 2}`, valueBytes: 1_500 }]));
  const files = [5, 20].map((revision) => {
    const path = scratch.file();
    writeModelStore(
      path,
      large.filter(({ main }) => main <= revision),
      {},
    );
    return path;
  });
  await repository.addFull(files[0]!, { runBytes: 4_096 });
  await repository.addDelta(large.filter(({ main }) => main > 5));
  return await repository.addFull(files[1]!, { runBytes: 4_096 });
}

async function newRepository(): Promise<TestRepository> {
  const repository = new TestRepository(newDirectory());
  const upTo = (revision: number): ModelRow[] => rows.filter(({ main }) => main <= revision);
  const path = scratch.file();
  writeModelStore(path, upTo(12), {});
  await repository.addFull(path);
  for (const [first, last] of [
    [13, 20],
    [21, 31],
  ] as const) {
    await repository.addDelta(rows.filter(({ main }) => main >= first && main <= last));
  }
  return repository;
}

interface Seen {
  revision: number;
  a: number | undefined;
  b: boolean;
  wasRestored: boolean;
}

async function inspect(repository: TestRepository, restoreTo: RestoreTarget, cache: MomentCacheOptions): Promise<Seen> {
  let wasRestored = false;
  const onProgress = (phase: string): void => void (wasRestored ||= phase === 'full');
  const inventory = await repository.inventory();
  await using moment = await openMoment({ store: repository.store, inventory, restoreTo, cache, onProgress });
  const a = await moment.get(Buffer.from('a'));
  const b = await moment.get(Buffer.from('b'));
  return { revision: moment.facts.revision, a: a?.value.length, b: b !== undefined, wasRestored };
}

describe('a moment of a repository', () => {
  test('is restored once, and then serves every revision that it contains', async () => {
    const repository = await newRepository();
    const cache = newCache();
    expect(await inspect(repository, { kind: 'latest' }, cache)).toEqual({
      revision: 31,
      a: 31,
      b: false,
      wasRestored: true,
    });
    for (const revision of [31, 24, 25, 13, 4, 5]) {
      const b = revision >= 5 && revision < 25;
      const seen = await inspect(repository, { kind: 'revision', revision }, cache);
      expect(seen).toEqual({ revision, a: revision, b, wasRestored: false });
    }
  });

  test('grows with new deltas, and equals the one that a restore gives', async () => {
    const repository = await newRepository();
    const [cache, other] = [newCache(), newCache()];
    await inspect(repository, { kind: 'latest' }, cache);
    const later = rowsOfHistory([
      ...Array.from({ length: 30 }, () => [{ key: 'none' }]),
      [{ key: 'a', valueBytes: 7 }, { key: 'b' }],
      [{ key: 'a', deleted: true }, { key: 'k4', deleted: true }, { key: 'aa' }],
      [{ key: 'b', valueBytes: 3 }],
    ]).filter(({ main }) => main > 31);
    await repository.addDelta(later);
    const inventory = await repository.inventory();
    const phases: string[] = [];
    const open = async (kept: MomentCacheOptions) =>
      await openMoment({
        store: repository.store,
        inventory,
        restoreTo: { kind: 'latest' },
        cache: kept,
        onProgress: (phase) => void phases.push(phase),
      });
    await using grown = await open(cache);
    expect(new Set(phases)).toEqual(new Set(['rows']));
    await using restored = await open(other);
    expect(phases).toContain('full');
    for (const revision of [34, 33, 32, 31, 25, 12]) {
      const [left, right] = [grown.at(revision), restored.at(revision)];
      for (const range of [{}, { descending: true }, { from: Buffer.from('a'), to: Buffer.from('k4') }]) {
        expect(await allOf(left.keys(range))).toEqual(await allOf(right.keys(range)));
        expect(await allOf(left.range(range))).toEqual(await allOf(right.range(range)));
        const expected = await allOf(right.rows(range));
        for (const same of [await allOf(left.rows(range)), await visited(left, range), await visited(right, range)]) {
          expect(same).toEqual(expected);
        }
        const selection = { ranges: [{ to: Buffer.from('b') }, { from: Buffer.from('k') }] };
        const part = selectedMoment(left, { ...selection, isSelected: (name) => name !== 'aa' });
        expect(await visited(part, range)).toEqual(await allOf(part.rows(range)));
      }
      for (const key of ['a', 'aa', 'b', 'k4', 'none'].map((name) => Buffer.from(name))) {
        expect(await left.get(key)).toEqual(await right.get(key));
        expect(await allOf(left.versions(key))).toEqual(await allOf(right.versions(key)));
      }
    }
  });

  test('does not grow with a delta in doubt', async () => {
    const repository = new TestRepository(newDirectory());
    const cache = newCache();
    const addFull = async (revision: number): Promise<void> => {
      const path = scratch.file();
      writeModelStore(
        path,
        rows.filter(({ main }) => main <= revision),
        {},
      );
      await repository.addFull(path);
    };
    await addFull(12);
    await inspect(repository, { kind: 'latest' }, cache);
    await addFull(20);
    const wrong = rowsOfHistory(Array.from({ length: 19 }, () => [{ key: 'a', valueBytes: 99 }]));
    const key = await repository.addDelta(wrong.filter(({ main }) => main > 12));
    const inventory = { ...(await repository.inventory()), doubts: [{ key, reason: 'it differs' }] };
    await using moment = await openMoment({ store: repository.store, inventory, restoreTo: { kind: 'latest' }, cache });
    expect((await moment.get(Buffer.from('a')))?.value.length).toBe(20);
  });

  test('is rebuilt when the repository was replaced by another one with the same name', async () => {
    const repository = await newRepository();
    const cache = newCache();
    await inspect(repository, { kind: 'latest' }, cache);
    const [full] = (await repository.inventory()).timelines[0]!.fulls;
    await repository.store.delete([full!.key, `${full!.key}.json`]);
    const path = scratch.file();
    writeModelStore(path, rowsOfHistory(Array.from({ length: 11 }, () => [{ key: 'a', valueBytes: 99 }])), {});
    await repository.addFull(path, { createdAtMs: Date.UTC(2026, 10, 21) });
    expect(await inspect(repository, { kind: 'revision', revision: 12 }, cache)).toMatchObject({
      a: 99,
      wasRestored: true,
    });
  });

  test('goes around a full whose damage shows only when its rows are read', async () => {
    const repository = new TestRepository(newDirectory());
    const key = await addLargeRows(repository);
    const path = repository.store.localPath(key)!;
    const bytes = readFileSync(path);
    // Another user key in a page that is still well-formed.
    bytes[bytes.indexOf('k7') + 1] = 0x39;
    writeFileSync(path, bytes);
    const inventory = await repository.inventory();
    const cache = newCache();
    await using moment = await openMoment({ store: repository.store, inventory, restoreTo: { kind: 'latest' }, cache });
    expect(moment.facts.warnings.join()).toContain(`${key} is damaged`);
    expect(await moment.get(Buffer.from('k7'))).toMatchObject({ modRevision: 7 });
    expect(await inspect(repository, { kind: 'latest' }, cache)).toMatchObject({ revision: 20, wasRestored: false });
  });

  test('returns no value of a full that was damaged after it was cached, and is restored from others', async (context) => {
    const repository = new TestRepository(newDirectory());
    const path = repository.store.localPath(await addLargeRows(repository))!;
    const inventory = await repository.inventory();
    const cache = newCache();
    const read = async () => {
      await using moment = await openMoment({
        store: repository.store,
        inventory,
        restoreTo: { kind: 'latest' },
        cache,
      });
      return await moment.get(Buffer.from('k7'));
    };
    const value = await read();
    const cached = join(cache.directory, 'etcd-ops-moments');
    const factsPath = join(cached, readdirSync(cached)[0]!, 'moment.json');
    const facts = JSON.parse(readFileSync(factsPath, 'utf8')) as CachedFacts;
    if (facts.lower === undefined) return context.skip('this file system clones the full');
    const bytes = readFileSync(path);
    bytes[bytes.indexOf('k7') + 500]! ^= 1;
    writeFileSync(path, bytes);
    // A disk that rots does not change the times of the file.
    facts.lower.origin = originOf(path);
    writeFileSync(factsPath, JSON.stringify(facts));
    await expect(read()).rejects.toMatchObject({
      code: 'OBJECT_DAMAGED',
      remedy: expect.stringContaining('Try again') as string,
    });
    expect(await read()).toEqual(value);
  });

  test('stays readable when its full is removed while it is indexed', async () => {
    const repository = await newRepository();
    const inventory = await repository.inventory();
    const path = repository.store.localPath(inventory.timelines[0]!.fulls[0]!.key)!;
    const onProgress = (phase: string): void => {
      if (phase === 'index') rmSync(path, { force: true });
    };
    await using moment = await openMoment({
      store: repository.store,
      inventory,
      restoreTo: { kind: 'latest' },
      cache: newCache(),
      onProgress,
    });
    expect(await moment.get(Buffer.from('k4'))).toMatchObject({ modRevision: 4 });
  });

  test('leaves nothing on the disk when it is too large for the cache', async () => {
    const repository = await newRepository();
    const cache = newCache({ bytesMax: 0 });
    for (let time = 0; time < 2; time++) {
      expect(await inspect(repository, { kind: 'latest' }, cache)).toMatchObject({ a: 31, wasRestored: true });
    }
    expect(readdirSync(join(cache.directory, 'etcd-ops-moments'))).toEqual([]);
  });

  test('is readable only by its owner, and never stored inside the repository', async () => {
    const repository = await newRepository();
    const cache = newCache();
    const private_ = join(cache.directory, 'etcd-ops-moments');
    mkdirSync(private_);
    chmodSync(private_, 0o777);
    await inspect(repository, { kind: 'latest' }, cache);
    expect(statSync(private_).mode & 0o777).toBe(0o700);
    const [full] = (await repository.inventory()).timelines[0]!.fulls;
    const inside = dirname(repository.store.localPath(full!.key)!);
    await expect(inspect(repository, { kind: 'latest' }, newCache({ directory: inside }))).rejects.toMatchObject({
      code: 'USAGE',
    });
  });
});
