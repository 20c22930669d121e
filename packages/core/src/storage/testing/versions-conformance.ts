import { randomBytes } from 'node:crypto';
import { beforeAll, describe, expect, test } from 'vitest';
import type { ObjectStore } from '../common/object-store.ts';
import { currentVersion, versionAt, type ObjectVersion } from '../common/object-versions.ts';
import { Semaphore } from '../../base/semaphore.ts';
import { tryBehaviour } from '../probe/probe-store.ts';

export interface VersionsUnderTest {
  /** How the provider records a deletion: see ObjectVersion. */
  deletions: 'marker' | 'time' | 'unrecorded';
  /** Versions in one page of the server's listing. The test writes more than two pages, so a small number keeps it quick. */
  pageVersions?: number;
}

/** Contract tests for adapters that list versions. `open` returns a store with an empty space in a versioned bucket without locks. */
export function describeVersions(name: string, open: () => Promise<ObjectStore>, server: VersionsUnderTest): void {
  describe(`${name}: versions contract`, () => {
    let store: ObjectStore;
    beforeAll(async () => {
      store = await open();
    });
    test('the store has the behaviour versions', async () => {
      expect(await tryBehaviour(store, 'versions', { prefix: 'probe/' })).toEqual({ name: 'versions', answer: 'yes' });
    });
    testHistories(() => store, server);
    if (server.pageVersions !== undefined) testPages(() => store, server.pageVersions);
  });
}

const contents = (versions: readonly ObjectVersion[]): ObjectVersion[] =>
  versions.filter(({ isDeleteMarker }) => !isDeleteMarker);

async function read(store: ObjectStore, key: string, { versionId }: ObjectVersion, range = {}): Promise<Buffer> {
  return Buffer.concat(await Array.fromAsync(store.versions!.stream(key, versionId, range)));
}

function testHistories(store: () => ObjectStore, { deletions }: VersionsUnderTest): void {
  test('a replaced object keeps its versions, oldest first, and each can be read whole and by range', async () => {
    const bodies = [randomBytes(3000), Buffer.alloc(0), randomBytes(200), randomBytes(10)];
    for (const body of bodies) await store().put('replaced/a', body);
    await store().put('replaced/a-longer-name', Buffer.from('other'));
    const versions = await store().versions!.ofKey('replaced/a');
    expect(versions.map(({ bytes }) => bytes)).toEqual([3000, 0, 200, 10]);
    expect(versions.map(({ isCurrent }) => isCurrent)).toEqual([false, false, false, true]);
    expect(Math.abs(versions[0]!.createdAtMs - Date.now())).toBeLessThan(3_600_000);
    for (const [at, version] of versions.entries()) {
      expect(await read(store(), 'replaced/a', version)).toEqual(bodies[at]);
    }
    const [oldest, body] = [versions[0]!, bodies[0]!];
    expect(await read(store(), 'replaced/a', oldest, { offset: 100, length: 20 })).toEqual(body.subarray(100, 120));
    expect(await read(store(), 'replaced/a', oldest, { offset: -224 })).toEqual(body.subarray(-224));
    expect(await read(store(), 'replaced/a', oldest, { offset: -224, length: 4 })).toEqual(body.subarray(-224, -220));
    expect(await read(store(), 'replaced/a', oldest, { offset: 3000 })).toHaveLength(0);
    await expect(read(store(), 'replaced/a', oldest, { bytesMax: 2999 })).rejects.toMatchObject({
      code: 'LIMIT_EXCEEDED',
    });
  });

  test('a deleted object is still listed, and its version can be read', async () => {
    const body = randomBytes(500);
    await store().put('deleted/a', body);
    await store().delete(['deleted/a']);
    expect(await Array.fromAsync(store().list('deleted/'))).toEqual([]);
    const [history, ...others] = await Array.fromAsync(store().versions!.list('deleted/'));
    expect(others).toEqual([]);
    const { key, versions } = history!;
    expect(key).toBe('deleted/a');
    expect(versions.map(({ isDeleteMarker }) => isDeleteMarker)).toEqual(
      deletions === 'marker' ? [false, true] : [false],
    );
    expect(currentVersion(versions)).toBeUndefined();
    expect(versionAt(versions, versions[0]!.createdAtMs - 1)).toBeUndefined();
    expect(versionAt(versions, Number.MAX_SAFE_INTEGER)).toBe(deletions === 'unrecorded' ? versions[0] : undefined);
    expect(await read(store(), key, versions[0]!)).toEqual(body);
    expect(await read(store(), key, versions[0]!, { offset: -8, length: 4 })).toEqual(body.subarray(-8, -4));
    expect(await read(store(), key, versions[0]!, { offset: 500 })).toHaveLength(0);
  });

  test('an object that is written again after its deletion has both contents', async () => {
    await store().put('again/a', Buffer.from('first'));
    await store().delete(['again/a']);
    expect(await store().put('again/a', Buffer.from('the second'), { ifAbsent: true })).toBe('created');
    const versions = await store().versions!.ofKey('again/a');
    // The first conditional put tests the server by writing again, which leaves more versions where the condition is ignored.
    expect([...new Set(versions.map(({ bytes }) => bytes))]).toEqual(deletions === 'marker' ? [5, 0, 10] : [5, 10]);
    expect(currentVersion(versions)?.bytes).toBe(10);
  });

  test('one page begins after a key that need not exist, and ends with the prefix', async () => {
    for (const name of ['t1/a', 't1/c', 't2/a', 'w']) await store().put(`page/${name}`, Buffer.from(name));
    await store().delete(['page/t1/c']);
    const { histories, isLast } = await store().versions!.page('page/t', { after: 'page/t1/b' });
    expect(histories.map(({ key, versions }) => [key, currentVersion(versions) !== undefined])).toEqual([
      ['page/t1/c', false],
      ['page/t2/a', true],
    ]);
    expect(isLast).toBe(true);
  });

  test('a key that never existed has no versions, also where a longer key begins with it', async () => {
    await store().put('never/ab', Buffer.from('x'));
    expect(await store().versions!.ofKey('never/a')).toEqual([]);
    expect(await Array.fromAsync(store().versions!.list('nev/'))).toEqual([]);
  });
}

function testPages(store: () => ObjectStore, pageVersions: number): void {
  test(
    'every version is listed once, also when those of one key fill more than a page',
    { timeout: 240_000 },
    async () => {
      const single = Array.from(
        { length: pageVersions + 3 },
        (_, at) => `pages/${at % 2 === 0 ? 'a' : 'z'}${1e6 + at}`,
      );
      const slots = new Semaphore(8);
      const writeSingles = single.map((key) => slots.run(() => store().put(key, Buffer.from(key))));
      const sizes = Array.from({ length: pageVersions + 7 }, (_, at) => at + 1);
      const writeMany = async (): Promise<void> => {
        for (const bytes of sizes) await store().put('pages/many', Buffer.alloc(bytes));
      };
      await Promise.all([...writeSingles, writeMany()]);
      await store().delete(single.slice(0, pageVersions / 2));
      const histories = await Array.fromAsync(store().versions!.list('pages/'));
      expect(histories.map(({ key }) => key)).toEqual([...single, 'pages/many'].toSorted());
      const many = histories.find(({ key }) => key === 'pages/many')!;
      expect(many.versions.map(({ bytes }) => bytes)).toEqual(sizes);
      expect(histories.flatMap(({ versions }) => contents(versions))).toHaveLength(single.length + sizes.length);
      const current = histories.filter(({ versions }) => currentVersion(versions) !== undefined).map(({ key }) => key);
      expect(current).toEqual((await Array.fromAsync(store().list('pages/'))).map(({ key }) => key));
    },
  );
}

/**
 * Contract tests for adapters that extend locks. `open` returns a store with an empty space in a versioned bucket that allows locks of single
 * objects and has no default retention.
 */
export function describeLocks(name: string, open: () => Promise<ObjectStore>): void {
  describe(`${name}: locks contract`, () => {
    let store: ObjectStore;
    beforeAll(async () => {
      store = await open();
    });
    const inHours = (hours: number): number => Math.ceil(Date.now() / 1000) * 1000 + hours * 3_600_000;

    test('the store has the behaviour locks', async () => {
      expect(await tryBehaviour(store, 'locks', { prefix: 'probe/' })).toEqual({ name: 'locks', answer: 'yes' });
    });

    test('a lock can be set and extended, but not shortened', async () => {
      await store.put('extend/a', Buffer.from('x'));
      expect((await store.objectLock!('extend/a'))?.retainUntilMs).toBeUndefined();
      const [first, later] = [inHours(1), inHours(2)];
      for (const retainUntilMs of [first, later]) {
        await store.extendLock!('extend/a', { retainUntilMs, mode: 'compliance' });
        expect(await store.objectLock!('extend/a')).toEqual({ retainUntilMs, mode: 'compliance', legalHold: false });
      }
      await expect(store.extendLock!('extend/a', { retainUntilMs: first, mode: 'compliance' })).rejects.toMatchObject({
        retriable: false,
      });
      expect((await store.objectLock!('extend/a'))?.retainUntilMs).toBe(later);
    });

    test('each version has its own lock, also after the object was deleted', async () => {
      await store.put('own/a', Buffer.from('first'));
      await store.put('own/a', Buffer.from('second'));
      const [first, second] = (await store.versions!.ofKey('own/a')).map(({ versionId }) => ({ versionId }));
      await store.delete(['own/a']);
      const retainUntilMs = inHours(1);
      await store.extendLock!('own/a', { retainUntilMs, mode: 'compliance' }, first);
      expect((await store.objectLock!('own/a', first))?.retainUntilMs).toBe(retainUntilMs);
      expect((await store.objectLock!('own/a', second))?.retainUntilMs).toBeUndefined();
    });

    test('a missing object has no lock, and cannot get one', async () => {
      expect(await store.objectLock!('missing/a')).toBeUndefined();
      const lock = { retainUntilMs: inHours(1), mode: 'compliance' } as const;
      await expect(store.extendLock!('missing/a', lock)).rejects.toMatchObject({ code: 'STORE_NOT_FOUND' });
    });
  });
}
