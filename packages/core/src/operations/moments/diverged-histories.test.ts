import { afterAll, describe, expect, test, vi } from 'vitest';
import { isEtcdOpsError, orError, type EtcdOpsError } from '../../base/errors.ts';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { writeModelStore } from '../../formats/mvcc/testing/model-store.ts';
import { planRestoreFrom } from '../../repository/histories/plan-one-history.ts';
import { without, type RestoreTarget } from '../../repository/planning/plan-restore.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import {
  divergedRepository,
  keysOfHistory,
  rowsOf,
  SHARED_TO,
  timeAt,
  WRITER_IDS,
} from '../restore/testing/diverged-repository.ts';
import type { TestRepository } from '../restore/testing/repository-of.ts';
import { createPin } from '../retention/pin.ts';
import { planRetention } from '../retention/plan-retention.ts';
import { changesOfDeltas } from './changes-of-deltas.ts';
import { openLineage } from './open-lineage.ts';
import { openMoment } from './open-moment.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

const LATEST = { kind: 'latest' } as const;
const at = (revision: number) => ({ kind: 'revision', revision }) as const;
const after = (index: number) => ({ kind: 'time', timeMs: timeAt(index + 2) + 1_000 }) as const;
/** The backups that every repository begins with. `after` counts from the next one. */
const repositoryOf = (backups: string) => divergedRepository(() => scratch.file(), `old 3, old 4-6, ${backups}`);
const newCache = () => ({ directory: scratch.file(), bytesMax: 1e9, ageMsMax: 3_600_000 });

/** Restores a point in time, and names its state as in `new 9`. Throws if the keys are not exactly those of one history. */
async function restored(repository: TestRepository, restoreTo: RestoreTarget, cache = newCache()): Promise<string> {
  const { store } = repository;
  await using moment = await openMoment({ store, inventory: await readInventory(store, 'test'), restoreTo, cache });
  const keys: string[] = [];
  for await (const { key } of moment.range({})) keys.push(Buffer.from(key).toString());
  const { revision } = moment.facts;
  const name = keys.find((key) => key.endsWith(`-${revision}`))!.split('-')[0]!;
  expect(keys.toSorted()).toEqual(keysOfHistory(name, revision).toSorted());
  return `${name} ${revision}`;
}

/** Returns the restored state or, after a refusal, the states that its commands restore, as in `new 9 or old 7`. */
async function outcome(repository: TestRepository, target: RestoreTarget): Promise<string> {
  const cache = newCache();
  const found = await orError(() => restored(repository, target, cache));
  if (!isEtcdOpsError(found)) return found;
  expect(found.code).toBe('PROOF_FAILED');
  const states: string[] = [];
  for (const [, key] of found.remedy.matchAll(/`etcd-ops restore --snapshot (\S+)`/g)) {
    states.push(await restored(repository, { kind: 'snapshot', key: key! }, cache));
  }
  return `${states.join(' or ')}?`;
}

describe.for<[string, string, [RestoreTarget, string][]]>([
  [
    'a late delta and full snapshot',
    'old 7-7, old 7, new 7-12, new 13-15',
    [
      [at(7), 'new 7 or old 7?'],
      [at(10), 'new 10 or old 7?'],
      [LATEST, 'new 15 or old 7?'],
      [after(0), 'both 6 or old 7?'],
      [after(2), 'new 12 or old 7?'],
    ],
  ],
  [
    'the same, and a later sound snapshot',
    'old 7-7, old 7, new 7-12, new 13-15, new 15, new 16-18',
    [
      [at(7), 'new 7 or old 7?'],
      [at(14), 'new 14 or old 7?'],
      [at(15), 'new 15'],
      [LATEST, 'new 18'],
      [after(4), 'new 15'],
    ],
  ],
  [
    'a late delta alone',
    'old 7-8, new 7-8, new 9-12',
    [
      [at(7), 'new 7 or old 7?'],
      [LATEST, 'new 12 or old 8?'],
    ],
  ],
  [
    'late deltas beyond the successor',
    'old 7-8, old 9-12, new 7-8',
    [
      [at(10), 'new 8 or old 10?'],
      [LATEST, 'new 8 or old 12?'],
    ],
  ],
  ['a successor that restarts', 'old 7-8, new 7-8, new 9-12 restarted', [[LATEST, 'new 12 or old 8?']]],
  [
    'a late snapshot inside a delta',
    'old 9, new 7-12',
    [
      [at(8), 'new 8 or old 8?'],
      [at(9), 'new 9 or old 9?'],
      [LATEST, 'new 12 or old 9?'],
    ],
  ],
  ['a late snapshot at the end of a delta', 'old 9, new 7-9, new 10-12', [[LATEST, 'new 12 or old 9?']]],
  ['a late snapshot that is compacted', 'old 9 compacted, new 7-12', [[LATEST, 'new 12 or old 9?']]],
  [
    'a late snapshot beyond the successor',
    'old 12, new 7-9',
    [
      [at(8), 'new 8 or old 8?'],
      [at(11), 'new 9 or old 11?'],
      [LATEST, 'new 9 or old 12?'],
    ],
  ],
  ['a compacted late snapshot beyond the successor', 'old 12 compacted, new 7-9', [[LATEST, 'new 9 or old 12?']]],
  [
    'two late chains beyond the successor',
    'old 7-9, old 9, old 10-12, old 12, new 7-8',
    [
      [at(12), 'new 8 or old 12?'],
      [LATEST, 'new 8 or old 12?'],
    ],
  ],
  ['a late chain beyond the successor', 'old 7-12, old 12, new 7-9', [[LATEST, 'new 9 or old 12?']]],
  [
    'a late chain beyond a later sound snapshot',
    'old 7-12, old 12, new 7-9, new 9, new 10-10',
    [
      [LATEST, 'new 10'],
      [at(10), 'new 10'],
      [at(8), 'new 8 or old 8?'],
      [at(12), 'new 10 or old 12?'],
      [after(4), 'new 10'],
    ],
  ],
  [
    'a late delta, and only a snapshot of the successor',
    'old 7-8, new 12',
    [
      [at(7), 'new 7 or old 7?'],
      [at(10), 'new 10 or old 8?'],
      [LATEST, 'new 12'],
    ],
  ],
  [
    'a late delta that ends at a sound snapshot',
    'old 7-8, new 8, new 9-12',
    [
      [at(7), 'new 7 or old 7?'],
      [LATEST, 'new 12'],
    ],
  ],
  [
    'two lone snapshots',
    'old 9, new 12',
    [
      [at(9), 'new 9 or old 9?'],
      [at(7), 'new 7 or old 7?'],
      [LATEST, 'new 12'],
    ],
  ],
  [
    'a delta that the previous host captured after its thaw',
    'new 7-12, new 13-15, old 7-7',
    [
      [after(0), 'both 6 or new 12?'],
      [LATEST, 'old 7 or new 15?'],
    ],
  ],
  [
    'deltas that both hosts continue at the same revision',
    'old 7-8, new 7-8, new 9-12, old 9-10',
    [
      [at(10), 'new 10 or old 10?'],
      [LATEST, 'new 12 or old 10?'],
    ],
  ],
  ['three histories', 'old 7-8, new 7-9, third 7-10', [[at(8), 'third 8 or new 8 or old 8?']]],
])('with %s', ([, backups, cases]) => {
  test('a restore gives one history, or a command for each', async () => {
    const repository = await repositoryOf(backups);
    const found: typeof cases = [];
    for (const [target] of cases) found.push([target, await outcome(repository, target)]);
    const sorted = (list: typeof cases) =>
      list.map(([target, text]) => [target, text.replace('?', ' or ?').split(' or ').toSorted()]);
    expect(sorted(found)).toEqual(sorted(cases));
    expect([await outcome(repository, at(5)), await outcome(repository, at(SHARED_TO))]).toEqual(['both 5', 'both 6']);
  });

  test('the shortest retention keeps the newest state of the successor', async () => {
    const repository = await repositoryOf(backups);
    await repository.addWriter({ host: 'cp2', endpoints: [], writer: WRITER_IDS['new']! });
    const inventory = await repository.inventory();
    const before = (await outcome(repository, LATEST)).match(/new \d+/)![0];
    const policy = {
      rules: [{ kind: 'last', count: 1 }],
      deltaRetention: 'newest-chain',
      windowMs: 0,
      timeZone: 'UTC',
    } as const;
    const { remove } = planRetention(inventory, policy, { nowMs: Date.now() + 1e12, orphanGraceMs: 0 });
    await repository.store.delete(remove.flatMap(({ keys }) => keys));
    expect(await outcome(repository, LATEST)).toContain(before);
  });
});

test('late uploads that agree are used', async () => {
  const repository = await repositoryOf('old 7-7, old 9, old 12 compacted, old 7-10 restarted, old 9-14 restarted');
  for (const revision of [7, 8, 9, 12, 14]) {
    const plan = await planRestoreFrom(repository.store, await repository.inventory(), at(revision));
    expect([plan.history, plan.warnings, await restored(repository, at(revision))]).toEqual([
      undefined,
      [],
      `old ${revision}`,
    ]);
  }
});

test('without overlaps, the newest state costs one read of a delta', async () => {
  const repository = await repositoryOf('old 7-9, old 9, old 10-12, old 13-15');
  const inventory = await repository.inventory();
  const [get, stream] = [vi.spyOn(repository.store, 'get'), vi.spyOn(repository.store, 'stream')];
  await planRestoreFrom(repository.store, inventory, LATEST);
  expect([get.mock.calls.map(([key]) => key), stream.mock.calls]).toEqual([
    [inventory.timelines[0]!.deltas[1]!.key],
    [],
  ]);
});

test('a merged delta that reaches beyond the revision is not compared with its inputs', async () => {
  const repository = await repositoryOf('old 7-9, old 10-12');
  const merged = await repository.addDelta(rowsOf('old', 4, 12), { lastObservedMs: timeAt(3) });
  const inventory = await repository.inventory();
  const get = vi.spyOn(repository.store, 'get');
  await planRestoreFrom(repository.store, inventory, at(6));
  expect(get.mock.calls.map(([key]) => key)).not.toContain(merged);
});

test('a merged delta belongs to the history of its inputs', async () => {
  const repository = await repositoryOf('old 7-7, new 7-9, new 10-12');
  await repository.addDelta(rowsOf('new', 4, 12), { lastObservedMs: timeAt(4) });
  expect(await outcome(repository, at(7))).toBe('new 7 or old 7?');
  // Once the inputs are deleted, only the merged delta has the shared revisions.
  const { deltas } = (await repository.inventory()).timelines[0]!;
  await repository.store.delete(deltas.filter(({ first, last }) => last - first === 2).map(({ key }) => key));
  expect(await outcome(repository, LATEST)).toBe('new 12?');
});

test('the command for a history fails once its backup is gone, and gives no other history', async () => {
  const repository = await repositoryOf('old 7-7, new 7-9');
  const { store } = repository;
  const inventory = await repository.inventory();
  const refusal = (await orError(() => planRestoreFrom(store, inventory, at(7)))) as EtcdOpsError;
  const key = [...refusal.remedy.matchAll(/--snapshot (\S+)`/g)].at(-1)![1]!;
  expect(await restored(repository, { kind: 'snapshot', key })).toBe('old 7');
  await store.delete([inventory.timelines[0]!.deltas[1]!.key]);
  await expect(restored(repository, { kind: 'snapshot', key })).rejects.toMatchObject({ code: 'STORE_NOT_FOUND' });
});

test('a pin is refused, but a full snapshot that is named by its file is not', async () => {
  const repository = await repositoryOf('old 9, new 7-12');
  const { key } = (await repository.inventory()).timelines[0]!.fulls[1]!;
  const target = { kind: 'snapshot', key } as const;
  await createPin(repository.store, { cluster: 'test', target, name: 'late', reason: 'test', nowMs: Date.now() });
  expect(await outcome(repository, { kind: 'snapshot', key: 'late' })).toBe('new 9 or old 9?');
  expect(await outcome(repository, target)).toBe('old 9');
});

test('the refusal tells the histories apart, and a replaced host does not end the history of its successor', async () => {
  const repository = await repositoryOf('new 7-9, old 7-12, old 12');
  const iso = (index: number): string => new Date(timeAt(index)).toISOString();
  await repository.addWriter({ host: 'cp1', endpoints: [], writer: WRITER_IDS['old']!, since: iso(0), seenAt: iso(1) });
  await repository.addWriter({ host: 'cp2', endpoints: [], writer: WRITER_IDS['new']!, since: iso(2), seenAt: iso(3) });
  const refusal = await orError(async () => planRestoreFrom(repository.store, await repository.inventory(), LATEST));
  expect((refusal as EtcdOpsError).remedy).toMatch(
    new RegExp(`by cp1 from ${iso(3)} to ${iso(4)}, reaches revision 12.*by cp2 at ${iso(2)}, reaches revision 9`),
  );
});

test('a cached state of the discarded history is not continued', async () => {
  const [repository, cache] = [await repositoryOf('old 9, new 7-9, new 10-12, new 12, new 13-14'), newCache()];
  const { key } = (await repository.inventory()).timelines[0]!.fulls[1]!;
  expect(await restored(repository, { kind: 'snapshot', key }, cache)).toBe('old 9');
  expect(await restored(repository, LATEST, cache)).toBe('new 14');
});

test('lists of changes follow the continued history, and never mix two', async () => {
  const repository = await repositoryOf('old 7-8, new 7-8, new 9-12, new 12');
  const [{ store }, inventory] = [repository, await repository.inventory()];
  const { fulls, deltas } = inventory.timelines[0]!;
  expect((await openLineage(store, inventory)).timeline.deltas).toEqual(deltas.toSpliced(1, 1));
  const unsettled = without(inventory, new Set([fulls[1]!.key]));
  await expect(openLineage(store, unsettled)).rejects.toMatchObject({ code: 'PROOF_FAILED' });
  expect(await changesOfDeltas({ store, deltas, from: 6, to: 12 })).toBeUndefined();
});

test('after a revision bump, a delta from the thawed host does not hide later times', async () => {
  const repository = await repositoryOf('old 6');
  const [path, startsAt] = [scratch.file(), 100_006];
  writeModelStore(path, rowsOf('old', 2, 6), { finished: startsAt });
  await repository.addFull(path, {
    createdAtMs: timeAt(3),
    manifest: { origins: [{ timeline: 1, revision: 6, startsAt }] },
  });
  await repository.addDelta(rowsOf('old', 7, 7), { lastObservedMs: timeAt(6) });
  const plan = await planRestoreFrom(repository.store, await repository.inventory(), after(2));
  expect(plan.revision).toBe(startsAt);
});
