import { mkdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { hardLoad } from '../../formats/mvcc/testing/hard-load.ts';
import { distinctEtcdVersions, LiveStore, missingBinary } from '../../formats/mvcc/testing/live-store.ts';
import { Randomness } from '../../formats/mvcc/testing/randomness.ts';
import type { Moment } from './moment.ts';
import { openFileMoment } from './open-file-moment.ts';

const versions = distinctEtcdVersions();

test.for(versions.length === 0 ? [missingBinary('etcd')] : [])('the tests of each version of etcd', (why, context) =>
  context.skip(why),
);

/** In the format of the gateway: bytes in base64, numbers as text, zeros omitted. */
async function rangeOf(moment: Moment): Promise<unknown[]> {
  const pairs: unknown[] = [];
  for await (const { key, createRevision, modRevision, version, value, lease } of moment.range()) {
    pairs.push({
      key: Buffer.from(key).toString('base64'),
      create_revision: String(createRevision),
      mod_revision: String(modRevision),
      version: String(version),
      ...(value.length === 0 ? {} : { value: Buffer.from(value).toString('base64') }),
      ...(lease === 0n ? {} : { lease: String(lease) }),
    });
  }
  return pairs;
}

describe.each(versions)('moments of etcd %s', (version) => {
  test('every revision has the same content as in etcd, with compactions, deletions and recreated keys', async () => {
    using scratch = new Scratch();
    await using store = await LiveStore.start(version);
    const { revisions } = await hardLoad(store, new Randomness(17), 500);
    await store.compact(revisions[150]!);
    const later = await hardLoad(store, new Randomness(18), 200);
    const directory = `${scratch.file()}.cache`;
    mkdirSync(directory);
    const cache = { directory, bytesMax: 1e9, ageMsMax: 3_600_000 };
    await using opened = await openFileMoment(await store.snapshot(), { cache });
    expect(opened.facts).toMatchObject({ revision: later.revisions.at(-1), compactRevision: revisions[150] });
    let keys = 0;
    for (const revision of [...revisions.slice(150), ...later.revisions].filter((_, index) => index % 5 === 0)) {
      const live = await store.range(revision);
      const found = await rangeOf(opened.at(revision));
      expect(found, `revision ${revision}`).toEqual(live);
      keys += found.length;
    }
    expect(keys).toBeGreaterThan(5000);
    expect(() => opened.at(revisions[149]!)).toThrow(/contains the revisions/);
  });
});
