import { join } from 'node:path';
import { expect, test } from 'vitest';
import { rowsOfHistory, writeModelStore } from '../../formats/mvcc/testing/model-store.ts';
import { TestRepository } from '../restore/testing/repository-of.ts';
import { orError } from '../../base/errors.ts';
import { timelineRecordKey } from '../../repository/keys/object-key.ts';
import { encodeTimelineRecord } from '../../repository/repository-records.ts';
import { minute } from '../../repository/testing/repository-samples.ts';
import { copyRepository } from './copy-repository.ts';
import { TwoStores } from './testing/two-stores.ts';

interface Begun {
  revision: number;
  /** From this revision on, the values are those of another cluster. */
  divergesAt?: number;
  /** The rows up to this revision were overwritten and compacted. */
  keepsAfter?: number;
  capturedBy?: string;
  clusterId?: string;
}

/** Returns a repository that was begun with one full, and so has a timeline record of its own. */
async function begin(folder: string, atMs: number, begun: Begun): Promise<TestRepository> {
  const { revision, divergesAt = Infinity, keepsAfter = 0, capturedBy, clusterId = '1' } = begun;
  const puts = Array.from({ length: revision - 1 }, (_, at) => [
    { key: `k${at}`, value: Buffer.from(at + 2 < divergesAt ? 'one' : 'two') },
  ]);
  const rows = rowsOfHistory(puts).filter(({ main }) => main > keepsAfter);
  writeModelStore(`${folder}.db`, rows, { finished: revision, scheduled: revision });
  const repository = new TestRepository(folder);
  await repository.addFull(`${folder}.db`, {
    createdAtMs: atMs,
    manifest: capturedBy === undefined ? {} : { capturedBy },
  });
  const start = { timeline: 1, clusterId, startedAtRevision: revision, startedAt: new Date(atMs).toISOString() };
  await repository.store.put(
    timelineRecordKey('test', 1),
    encodeTimelineRecord({ version: 1, kind: 'timeline', cause: 'first', ...start }),
  );
  return repository;
}

test.for<[string, Begun, RegExp]>([
  ['the same rows', { revision: 120 }, /^joined$/],
  ['an idle cluster', { revision: 10 }, /^joined$/],
  ['one row that outlived a compaction', { revision: 20, keepsAfter: 9 }, /^joined$/],
  ['the same capture', { revision: 20, keepsAfter: 15, capturedBy: 'a' }, /^joined$/],
  ['nothing in common', { revision: 20, keepsAfter: 15, capturedBy: 'b' }, /could not be compared/],
  ['a twin that is ahead', { revision: 20, divergesAt: 10 }, /another cluster.*revision 10 /],
  ['a name that a fleet has reused', { revision: 5, divergesAt: 2, capturedBy: 'a' }, /another cluster.*revision 2 /],
  ['another id', { revision: 20, clusterId: '2' }, /another cluster.*Its id is/],
])('a store that was begun anew, with %s', async ([, begun, expected]) => {
  for (const isBack of [false, true]) {
    await using stores = await TwoStores.make();
    const old = await begin(join(stores.directory, 'old'), minute(0), { revision: 10, capturedBy: 'a' });
    const anew = await begin(join(stores.directory, 'anew'), minute(1), begun);
    const [source, target] = isBack ? [old, anew] : [anew, old];
    const outcome = await orError(() =>
      copyRepository({ source: source.store, target: target.store, cluster: 'test' }),
    );
    expect(outcome instanceof Error ? outcome.message : ['joined', ...outcome.differing].join()).toMatch(expected);
    expect((await target.inventory()).timelines[0]!.fulls).toHaveLength(outcome instanceof Error ? 1 : 2);
  }
});
