import { describe, expect, test } from 'vitest';
import { MemoryVersions } from '../testing/memory-versions.ts';
import { describeLocks, describeVersions } from '../testing/versions-conformance.ts';
import { storeAsOf } from './store-as-of.ts';
import { parseVersionPage } from './version-page.ts';

describe.each(['marker', 'time', 'unrecorded'] as const)('with deletions recorded as: %s', (deletions) => {
  describeVersions('the bucket in memory', async () => new MemoryVersions(deletions, Date.now()).store, { deletions });
  describeLocks('the bucket in memory', async () => new MemoryVersions(deletions, Date.now()).store);

  test('each moment shows what a reader found then', async () => {
    const bucket = new MemoryVersions(deletions, 1000);
    const { store } = bucket;
    for (const key of ['p/a', 'p/b', 'q/c']) await store.put(key, Buffer.from(`first ${key}`));
    bucket.nowMs = 2000;
    await store.put('p/a', Buffer.from('second'));
    await store.delete(['p/b']);
    await store.put('p/new', Buffer.from('new'));
    const contentsAt = async (timeMs: number): Promise<string[]> => {
      const past = await storeAsOf(store, timeMs);
      return await Promise.all(
        (await Array.fromAsync(past.list('p/'))).map(async ({ key }) => String(await past.get(key))),
      );
    };
    expect(await contentsAt(999)).toEqual([]);
    expect(await contentsAt(1999)).toEqual(['first p/a', 'first p/b']);
    expect(await contentsAt(2000)).toEqual(['second', ...(deletions === 'unrecorded' ? ['first p/b'] : []), 'new']);

    const unlisted = await storeAsOf(store, 1500);
    expect(String(await unlisted.get('p/a', { offset: -3 }))).toBe('p/a');
    expect(await unlisted.stat('p/new')).toBeUndefined();
    await expect(unlisted.get('p/new')).rejects.toMatchObject({ code: 'STORE_NOT_FOUND' });
    expect((await Array.fromAsync(unlisted.list('', { after: 'p/a' }))).map(({ key }) => key)).toEqual(['p/b', 'q/c']);
    await expect(unlisted.put('p/a', Buffer.alloc(1))).rejects.toMatchObject({ code: 'STORE_REFUSED' });
    await expect(unlisted.delete(['p/a'])).rejects.toMatchObject({ code: 'STORE_REFUSED' });
  });
});

test('a bucket without versioning is refused, because its present would pass for its past', async () => {
  const bucket = new MemoryVersions('marker', 1000);
  bucket.facts = { versioning: 'off', unreadable: [] };
  await expect(storeAsOf(bucket.store, 1000)).rejects.toMatchObject({ code: 'CONFIG_INVALID' });
});

describe('a page of versions', () => {
  const time = '<LastModified>2026-11-20T06:00:00.000Z</LastModified>';
  const page = (inner: string): Buffer => Buffer.from(`<ListVersionsResult>${inner}</ListVersionsResult>`);

  test('keeps the order of versions and delete markers within one second', () => {
    const marker = `<DeleteMarker><Key>a&amp;b</Key><VersionId>2</VersionId>${time}</DeleteMarker>`;
    const version = (id: number): string =>
      `<Version><Key>a&amp;b</Key><VersionId>${id}</VersionId>${time}<Size>1</Size></Version>`;
    const { versions } = parseVersionPage(
      page(`<VersionIdMarker></VersionIdMarker>${version(3)}${marker}${version(1)}`),
    );
    expect(versions.map(({ key, versionId }) => `${key} ${versionId}`)).toEqual(['a&b 3', 'a&b 2', 'a&b 1']);
  });

  test.each([
    ['is truncated without a marker', page('<IsTruncated>true</IsTruncated>')],
    ['has a version without a size', page(`<Version><Key>a</Key>${time}</Version>`)],
    ['breaks off', Buffer.from('<ListVersionsResult><Version><Key>a</Key>')],
    ['is an error', Buffer.from('<Error><Code>InternalError</Code></Error>')],
  ])('is refused when it %s', (_, body) => {
    expect(() => parseVersionPage(body)).toThrow(/version/);
  });
});
