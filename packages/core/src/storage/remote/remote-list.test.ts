import fc from 'fast-check';
import { expect, test } from 'vitest';
import { listFolders } from '../common/list-folders.ts';
import type { ListOptions } from '../common/object-store.ts';
import { listingCuts } from './listing-cuts.ts';
import type { RemoteBucket } from './remote-bucket.ts';
import { listKeys } from './remote-list.ts';
import { RemoteStore } from './remote-store.ts';
import { SortedListings } from './sorted-listings.ts';

interface Pages {
  pageKeys: number;
  /** Ignores `after`, as an old server does. */
  deaf?: boolean;
  /** Called before each page. */
  before?: (after: string) => Promise<void> | void;
}

/** A bucket that contains only names and counts requests. */
function bucketOf(names: readonly string[], { pageKeys, deaf = false, before }: Pages) {
  const sorted = [...new Set(names)].sort();
  const seen = { pages: 0, names: 0, inWork: 0, inWorkMax: 0 };
  const bucket = {
    description: 'a bucket of names',
    async listPage(prefix: string, { after, next }: { after?: string | undefined; next?: string | undefined }) {
      seen.pages++;
      seen.inWorkMax = Math.max(seen.inWorkMax, ++seen.inWork);
      const from = next ?? (deaf ? '' : (after ?? ''));
      await (before ?? (async (): Promise<void> => await new Promise(setImmediate)))(from);
      seen.inWork--;
      const left = sorted.filter((key) => key > from && key.startsWith(prefix));
      const keys = left.slice(0, pageKeys);
      seen.names += keys.length;
      const objects = keys.map((key) => ({ key, bytes: key.length, modifiedAtMs: 0 }));
      return left.length > keys.length ? { objects, next: keys.at(-1)! } : { objects };
    },
  } as unknown as RemoteBucket;
  return { bucket, seen, sorted };
}

const ANYWHERE = { after: undefined, signal: undefined };
const listed = async (bucket: RemoteBucket, prefix = '', after?: string): Promise<string[]> =>
  (await Array.fromAsync(new SortedListings(bucket).list(prefix, { after, signal: undefined }))).map(({ key }) => key);
const numbered = (folder: string, numbers: readonly number[]): string[] =>
  numbers.map((number) => `${folder}/${String(number).padStart(8, '0')}-x`);
const counted = (count: number): number[] => Array.from({ length: count }, (_, index) => index * 7 + 1);

test('returns all keys completely, in order and once', async () => {
  const number = fc.oneof(fc.nat(300), fc.nat(99_999_999));
  const name = fc.oneof(
    fc.tuple(fc.constantFrom('a/delta', 'a/full', 'a', 'b'), number).map(([folder, at]) => numbered(folder, [at])[0]!),
    fc.constantFrom('a/cluster.json', 'a/x', 'z/9', 'z/10', 'z/9a'),
  );
  const names = fc.array(name, { maxLength: 400 });
  await fc.assert(
    fc.asyncProperty(
      names,
      fc.integer({ min: 1, max: 20 }),
      fc.boolean(),
      fc.option(name),
      async (keys, pageKeys, deaf, after) => {
        const { bucket, sorted, seen } = bucketOf(keys, { pageKeys, deaf });
        expect(await listed(bucket)).toEqual(sorted);
        // The stretches on a deaf server are aborted, which this bucket does not notice.
        expect(seen.inWorkMax).toBeLessThanOrEqual(deaf ? 9 : 8);
        const below = sorted.filter((key) => key.startsWith('a/') && key > (after ?? ''));
        expect(await listed(bucket, 'a/', after ?? undefined)).toEqual(below);
      },
    ),
    { numRuns: 200 },
  );
});

test('a long list is read in parallel, with few more requests than it has pages', async () => {
  const { bucket, seen, sorted } = bucketOf(numbered('a/delta', counted(10_000)), { pageKeys: 100 });
  expect(await listed(bucket)).toEqual(sorted);
  expect(seen.inWorkMax).toBe(8);
  expect(seen.pages).toBeLessThan(150);
});

test('a list of two pages costs two requests', async () => {
  const { bucket, seen, sorted } = bucketOf(numbered('a/delta', counted(200)), { pageKeys: 100 });
  expect(await listed(bucket, 'a/delta/')).toEqual(sorted);
  expect(seen.pages).toBe(2);
});

test('a reader that stops within the first page costs one request', async () => {
  const { bucket, seen } = bucketOf(numbered('a/delta', counted(1_000)), { pageKeys: 100 });
  for await (const { key } of listKeys(bucket, '', ANYWHERE)) if (key > 'a/delta/000005') break;
  expect(seen.pages).toBe(1);
});

const FOLDERS = ['a/delta', 'a/facts', 'a/witness'].flatMap((folder) => numbered(folder, counted(900)));

test('a guess beyond the end of a folder does not list the next folder again', async () => {
  const { bucket, seen, sorted } = bucketOf(FOLDERS, { pageKeys: 100 });
  expect(await listed(bucket, 'a/')).toEqual(sorted);
  expect(seen.names).toBeLessThan(1.1 * sorted.length);
});

test('an ignored folder costs one page, and hides nothing beside it', async () => {
  const { bucket, seen, sorted } = bucketOf([...FOLDERS, 'a/facts0', 'a/full/1', 'a/writer/1'], { pageKeys: 100 });
  const isIgnored = (key: string): boolean => /facts\/|witness\//.test(key);
  const keys = (await Array.fromAsync(listKeys(bucket, 'a/', { ...ANYWHERE, isIgnored }))).map(({ key }) => key);
  expect(keys.filter((key) => !isIgnored(key))).toEqual(sorted.filter((key) => !isIgnored(key)));
  expect(seen.names).toBeLessThan(1_200);
});

test('a reader that pauses holds a limited number of pages, and one that stops ends the requests', async () => {
  const { bucket, seen } = bucketOf(numbered('a/delta', counted(100_000)), { pageKeys: 100 });
  const list = listKeys(bucket, '', ANYWHERE);
  await list.next();
  let before = -1;
  while (seen.pages !== before) {
    before = seen.pages;
    for (let turn = 0; turn < 50; turn++) await new Promise(setImmediate);
  }
  expect(seen.pages).toBeLessThan(80);
  await list.return(undefined);
  for (let turn = 0; turn < 50; turn++) await new Promise(setImmediate);
  expect(seen.pages).toBe(before);
});

test('a failing page far ahead fails the list', async () => {
  const { bucket } = bucketOf(numbered('a/delta', counted(10_000)), {
    pageKeys: 100,
    before: (after) => {
      if (after > 'a/delta/00030000') throw new Error('no such page');
    },
  });
  await expect(listed(bucket)).rejects.toThrow('no such page');
});

const storeOf = (bucket: RemoteBucket): RemoteStore =>
  new RemoteStore(bucket, { prefix: '', partBytes: 1, partsInFlightMax: 1 });
const keysOf = async (store: RemoteStore, options?: ListOptions): Promise<string[]> =>
  (await Array.fromAsync(store.list('', options))).map(({ key }) => key);

/** Lists the names in the given order. Like rclone, it begins after a key only if that key exists. */
function unsortedStore(names: readonly string[], pageKeys: number): RemoteStore {
  const listPage: RemoteBucket['listPage'] = async (prefix, { after = '', next = after }) => {
    const left = names.slice(names.indexOf(next) + 1).filter((key) => key.startsWith(prefix));
    const objects = left.slice(0, pageKeys).map((key) => ({ key, bytes: 1, modifiedAtMs: 0 }));
    return { objects, next: left.length > pageKeys ? objects.at(-1)!.key : undefined };
  };
  return storeOf({ listPage } as RemoteBucket);
}

test('a server may list in any order, with pages of any size', async () => {
  const names = ['a/1.db', 'a/1.db.json', 'a-b/1', 'b/c', ...numbered('a/delta', counted(12))];
  await fc.assert(
    fc.asyncProperty(fc.shuffledSubarray(names), fc.integer({ min: 1, max: 20 }), async (order, pageKeys) => {
      expect(await keysOf(unsortedStore(order, pageKeys), { readsAll: true })).toEqual(order.toSorted());
    }),
  );
});

test('a server that has shown another order is not asked to begin after a key', async () => {
  const store = unsortedStore(['c', 'a', 'b'], 10);
  await keysOf(store);
  expect(await keysOf(store, { after: 'a' })).toEqual(['b', 'c']);
});

test('another order on a later page fails only a reader that has passed a key, and only once', async () => {
  expect(await keysOf(unsortedStore(['a', 'b', 'd', 'c'], 2))).toEqual(['a', 'b', 'c', 'd']);
  const store = unsortedStore(['a', 'c', 'b', 'd'], 2);
  await expect(keysOf(store)).rejects.toMatchObject({ code: 'STORE_FAILED', retriable: true });
  expect(await keysOf(store)).toEqual(['a', 'b', 'c', 'd']);
});

test('a folder is found that the server lists too late', async () => {
  const store = unsortedStore(['prod/a', 'prod/b', 'prod-eu/a', 'stage/a'], 2);
  expect((await listFolders(store, '')).toSorted()).toEqual(['prod', 'prod-eu', 'stage']);
});

test('a server that repeats its page is refused', async () => {
  await expect(keysOf(unsortedStore(['a', 'a', 'b'], 1))).rejects.toThrow('repeats a page');
});

test('cuts extrapolate from one run of keys, within the requested range', () => {
  const page = { first: 'a/t1/0100-x', last: 'a/t1/0200-x' };
  const cuts = (until: string | undefined, pieces: number): string[] => listingCuts(page, { until, pieces, pages: 2 });
  expect(cuts(undefined, 4)).toEqual(['a/t1/0575', 'a/t1/0950', 'a/t1/1325']);
  expect(cuts('a/t1/1800', 8)).toEqual(['a/t1/0600', 'a/t1/1000', 'a/t1/1400']);
  expect(cuts('a/t1/0949', 8)).toEqual([]);
  expect(cuts('a/t1/8200-y', 2)).toEqual(['a/t1/4200']);
  // The number has reached its maximum for this width, so there is no later name to cut at.
  expect(listingCuts({ first: '90', last: '99' }, { until: undefined, pieces: 8, pages: 2 })).toEqual([]);
  for (const [first, last] of [
    ['a', 'b'],
    ['a/1', 'a/x'],
    ['9', '10'],
    ['', '1'],
    ['7', '7'],
  ] as const) {
    expect(listingCuts({ first, last }, { until: undefined, pieces: 8, pages: 2 })).toEqual([]);
  }
});
