import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { faultyStore } from '../../storage/testing/faulty-store.ts';
import { rowsOfHistory, writeModelStore, type Operation } from '../../formats/mvcc/testing/model-store.ts';
import { TestRepository } from '../restore/testing/repository-of.ts';
import { EtcdOpsError, orError } from '../../base/errors.ts';
import { timelineRecordKey } from '../../repository/keys/object-key.ts';
import { decodeTimelineRecord, encodeTimelineRecord } from '../../repository/repository-records.ts';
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
  timeline?: number;
  /** The changes of one more revision. */
  last?: Operation[];
}

/** Returns a repository that was started with one full snapshot, and therefore has its own timeline record. */
async function begin(folder: string, atMs: number, begun: Begun): Promise<TestRepository> {
  const { revision, divergesAt = Infinity, keepsAfter = 0, capturedBy, clusterId = '1', timeline = 1 } = begun;
  const puts = Array.from({ length: revision - 1 }, (_, at) => [
    { key: `k${at}`, value: Buffer.from(at + 2 < divergesAt ? 'one' : 'two') },
  ]);
  const rows = rowsOfHistory(begun.last ? [...puts, begun.last] : puts).filter(({ main }) => main > keepsAfter);
  writeModelStore(`${folder}.db`, rows, { finished: revision, scheduled: revision });
  const repository = new TestRepository(folder);
  await repository.addFull(`${folder}.db`, {
    timeline,
    createdAtMs: atMs,
    manifest: capturedBy === undefined ? {} : { capturedBy },
  });
  const start = { timeline, clusterId, startedAtRevision: revision, startedAt: new Date(atMs).toISOString() };
  await repository.store.put(
    timelineRecordKey('test', timeline),
    encodeTimelineRecord({ version: 1, kind: 'timeline', cause: timeline === 1 ? 'first' : 'fork', ...start }),
  );
  return repository;
}

test.for<[string, Begun, RegExp]>([
  ['the same rows', { revision: 120 }, /^joined$/],
  ['an idle cluster', { revision: 10 }, /^joined$/],
  ['one row that outlived a compaction', { revision: 20, keepsAfter: 9 }, /^joined$/],
  ['the same capture', { revision: 20, keepsAfter: 15, capturedBy: 'a' }, /^joined$/],
  [
    'nothing in common',
    { revision: 20, keepsAfter: 15, capturedBy: 'b' },
    /could not be verified that both stores have backups of the same cluster/,
  ],
  ['a twin that is ahead', { revision: 20, divergesAt: 10 }, /another cluster.*revision 10 /],
  ['a name that a fleet has reused', { revision: 5, divergesAt: 2, capturedBy: 'a' }, /another cluster.*revision 2 /],
  ['another id', { revision: 20, clusterId: '2' }, /another cluster.*The cluster in the target has the ID/],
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

test.for<[string, Begun, RegExp]>([
  ['the same rows', { revision: 20 }, /^joined$/],
  ['a twin', { revision: 20, divergesAt: 10 }, /its content differs from the source/],
  ['another id', { revision: 20, clusterId: '2' }, /its content differs from the source/],
])('a store that gets its timeline record during the copy, with %s', async ([, begun, expected]) => {
  await using stores = await TwoStores.make();
  const { store: source } = await begin(join(stores.directory, 'old'), minute(0), { revision: 10 });
  const { store: target } = await begin(join(stores.directory, 'anew'), minute(1), begun);
  const path = join(stores.directory, 'anew', timelineRecordKey('test', 1));
  const aside = join(stores.directory, 'aside');
  renameSync(path, aside);
  const outcome = await orError(() =>
    copyRepository({ source, target, cluster: 'test', onListed: () => renameSync(aside, path) }),
  );
  expect(outcome instanceof Error ? outcome.message : ['joined', ...outcome.differing].join()).toMatch(expected);
});

const PUT = { key: 'k0', value: Buffer.from('new') };
const DELETION = { key: 'k0', deleted: true } as const;

test.for<[string, Operation, Operation, boolean]>([
  ['the same value', PUT, PUT, true],
  ['the same deletion', DELETION, DELETION, true],
  ['another key', PUT, { ...PUT, key: 'k1' }, false],
  ['another lease', PUT, { ...PUT, lease: 7n }, false],
  ['a deletion in the source', DELETION, PUT, false],
  ['a deletion in the target', PUT, DELETION, false],
])('two stores whose last transaction ends with %s', async ([, ours, theirs, isJoined]) => {
  await using stores = await TwoStores.make();
  for (const [at, [name, change]] of Object.entries({ source: ours, target: theirs }).entries()) {
    await begin(join(stores.directory, name), minute(at), { revision: 3, last: [{ ...PUT, key: 'first' }, change] });
  }
  const outcome = await orError(() =>
    copyRepository({ source: stores.source, target: stores.target, cluster: 'test' }),
  );
  expect(outcome instanceof Error ? outcome.message : 'joined').toMatch(
    isJoined ? /^joined$/ : /another cluster.*revision 4 /,
  );
});

const APART = { revision: 20, keepsAfter: 15 };

test.for<[string, Begun, RegExp]>([
  ['share a backup', APART, /^joined$/],
  ['have one timeline record', APART, /^joined$/],
  ['cannot be read', { revision: 20 }, /could not be verified that both stores have backups of the same cluster/],
  ['are briefly away', { revision: 20 }, /a test wants it/],
  ['differ in a later timeline', { revision: 20 }, /The cluster in the target has the ID/],
])('two stores that %s', async ([how, begun, expected]) => {
  await using stores = await TwoStores.make();
  const { directory, source } = stores;
  await begin(join(directory, 'source'), minute(0), { revision: 10 });
  const other = await begin(join(directory, 'target'), minute(1), begun);
  const target = faultyStore(other.store);
  const record = await source.get(timelineRecordKey('test', 1));
  if (how === 'have one timeline record') await target.put(timelineRecordKey('test', 1), record);
  if (how === 'share a backup') await other.addFull(join(directory, 'source.db'), { createdAtMs: minute(0) });
  if (how === 'differ in a later timeline') {
    for (const [at, store] of [source, target].entries()) {
      await store.put(
        timelineRecordKey('test', 2),
        encodeTimelineRecord({ ...decodeTimelineRecord(record), timeline: 2, clusterId: String(2 - at) }),
      );
    }
  } else {
    // Rows cannot be compared, so only names and records can join the stores.
    const error = how === 'are briefly away' ? undefined : new EtcdOpsError('STORE_DENIED', { message: 'Denied' });
    delete target.localPath;
    target.faults.push({ call: 'stream', nth: 0, kind: 'before', ...(error && { error }) });
  }
  const outcome = await orError(() => copyRepository({ source, target, cluster: 'test', dryRun: true }));
  expect(outcome instanceof Error ? outcome.message : 'joined').toMatch(expected);
});

test.for<[string, { beganAt: number; hasNoRecord?: boolean; wasCopied?: boolean; wentOn?: boolean }, RegExp]>([
  ['after', { beganAt: 2 }, /begun anew at timeline 1, but .* older backups in timeline 2/],
  ['without its record after', { beganAt: 2, hasNoRecord: true }, /begun anew/],
  ['before', { beganAt: 0 }, /^joined$/],
  ['before, and went on after', { beganAt: 0, wentOn: true }, /^joined$/],
  ['and was copied after', { beganAt: 2, wasCopied: true }, /^joined$/],
])('a store whose first timeline began %s the second timeline of the other', async ([, scene, expected]) => {
  for (const isBack of [false, true]) {
    await using stores = await TwoStores.make();
    const high = await begin(join(stores.directory, 'high'), minute(1), { revision: 10, timeline: 2 });
    const low = await begin(join(stores.directory, 'low'), minute(scene.beganAt), { revision: 20 });
    if (scene.hasNoRecord) await low.store.delete([timelineRecordKey('test', 1)]);
    if (scene.wentOn) await low.addFull(join(stores.directory, 'low.db'), { createdAtMs: minute(2) });
    if (scene.wasCopied) await high.addFull(join(stores.directory, 'low.db'), { createdAtMs: minute(scene.beganAt) });
    const [source, target] = isBack ? [high, low] : [low, high];
    const outcome = await orError(() =>
      copyRepository({ source: source.store, target: target.store, cluster: 'test' }),
    );
    expect(outcome instanceof Error ? outcome.message : 'joined').toMatch(expected);
    expect((await target.inventory()).timelines).toHaveLength(outcome instanceof Error ? 1 : 2);
  }
});

test('a store that was begun anew is refused even if the other has a first timeline with the same rows', async () => {
  await using stores = await TwoStores.make();
  const { directory, source, target } = stores;
  await begin(join(directory, 'target'), minute(0), { revision: 10 });
  rmSync(join(directory, 'target.db'));
  await begin(join(directory, 'target'), minute(1), { revision: 10, timeline: 2 });
  await begin(join(directory, 'source'), minute(2), { revision: 20 });
  await expect(copyRepository({ source, target, cluster: 'test' })).rejects.toThrow(/begun anew at timeline 1/);
});
