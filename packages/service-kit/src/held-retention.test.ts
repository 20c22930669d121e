import { clusterSpecSchema } from '@etcd-ops/bus';
import {
  clusterRecordKey,
  encodeClusterRecord,
  EtcdOpsError,
  LocalStore,
  readClusterRecord,
  retentionPolicyOf,
  standingRetentions,
} from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { endHeldRetentions } from './held-retention.ts';
import { recordSpec, settleRetention } from './kept-spec.ts';

const DAY_MS = 86_400_000;
const { signal } = new AbortController();
const STORE = { provider: 'Local', bucket: '/first' };
const specOf = (fields: object) =>
  clusterSpecSchema.parse({ version: 1, name: 'prod', endpoints: ['a:2379'], store: STORE, ...fields });
const arrival = (fleet: string | undefined, { day = 0, sequence = 1 } = {}) => ({
  atMs: day * DAY_MS,
  source: fleet === undefined ? undefined : { fleet, sequence },
  signal,
});

async function begin(path: string, createdMs = 0): Promise<LocalStore> {
  const store = new LocalStore(path);
  const facts = { cluster: 'prod', clusterId: '1', createdAt: new Date(createdMs).toISOString() };
  await store.put(clusterRecordKey('prod'), encodeClusterRecord({ version: 1, kind: 'cluster', ...facts }));
  return store;
}

type Change = [fleet: string | undefined, keepLast: number, when?: { day?: number; sequence?: number }];

test.for<[string, Change[], number]>([
  [
    'an edit',
    [
      ['a', 9],
      ['a', 2],
    ],
    2,
  ],
  [
    'an edit after a takeover',
    [
      ['a', 9],
      ['b', 9],
      ['b', 2],
    ],
    2,
  ],
  [
    'a host that keeps more',
    [
      ['a', 2],
      ['b', 9],
    ],
    9,
  ],
  [
    'a host that keeps less',
    [
      ['a', 9],
      ['b', 2],
      ['b', 2, { day: 6.9, sequence: 5 }],
    ],
    9,
  ],
  [
    'a week',
    [
      ['a', 9],
      ['b', 2],
      ['b', 2, { day: 7 }],
    ],
    2,
  ],
  [
    'a week with takeovers',
    [
      ['a', 9],
      ['b', 2],
      ['c', 2, { day: 5 }],
      ['b', 2, { day: 7 }],
    ],
    2,
  ],
  [
    'two outdated hosts',
    [
      ['a', 9],
      ['b', 4],
      ['c', 2],
    ],
    9,
  ],
  [
    'an edit during the week',
    [
      ['a', 9],
      ['b', 2],
      ['b', 4],
    ],
    4,
  ],
  [
    'the return of an outdated host',
    [
      ['a', 9],
      ['b', 2],
      ['a', 9, { day: 8 }],
      ['b', 2, { day: 9 }],
    ],
    9,
  ],
  [
    'a reverted disk',
    [
      ['a', 2],
      ['a', 9, { sequence: 2 }],
      ['a', 2],
    ],
    9,
  ],
  [
    'the record of an earlier release',
    [
      [undefined, 9],
      ['a', 2],
    ],
    9,
  ],
])('the retention in force after %s', async ([, changes, expected]) => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  let inForce: number | undefined;
  for (const [fleet, keepLast, when] of changes) {
    const spec = specOf({ retention: { keepLast } });
    await recordSpec(store, spec, arrival(fleet, when));
    inForce = (await settleRetention(store, spec, arrival(fleet, when))).keepLast;
  }
  expect(inForce).toBe(expected);
});

test.for<[object, object, object]>([
  [
    { maxBackups: 30 },
    { maxBackups: 1, pointInTimeWindowMs: 5 },
    { rules: [{ count: 30 }], windowMs: 5, deltaRetention: 'with-base' },
  ],
  [{}, { maxBackups: 7, pointInTimeWindowMs: 5 }, { rules: [{ count: 7 }], deltaRetention: 'newest-chain' }],
  [{ keepMonthly: 6 }, { keepDaily: 7 }, { rules: [{ period: 'day' }, { period: 'month' }] }],
  [{ keepLast: 9 }, { maxBackups: 2 }, { rules: [{ count: 9 }] }],
  [{ policy: 'KeepAlways' }, { policy: 'Exponential' }, { rules: [{ kind: 'always' }] }],
])(
  '%j and then %j of another host give %j, also in a store that refuses the record',
  async ([before, retention, policy]) => {
    await using dir = tempDir();
    const store = await begin(dir.path);
    await recordSpec(store, specOf({ retention: before }), arrival('a'));
    vi.spyOn(store, 'put').mockRejectedValue(new EtcdOpsError('STORE_REFUSED', { message: 'QuotaExceeded' }));
    expect(retentionPolicyOf(await settleRetention(store, specOf({ retention }), arrival('b')))).toMatchObject(policy);
  },
);

test('a destination keeps its retention for one week after the first store and its host were lost', async () => {
  await using dir = tempDir();
  const [copy, first] = [await begin(dir.file('copy')), await begin(dir.file('first'), 1)];
  const keeping = (keepLast: number) =>
    specOf({ destinations: [{ name: 'far', store: { ...STORE, bucket: '/far' }, retention: { keepLast } }] });
  await recordSpec(copy, keeping(9), arrival('a'));
  await recordSpec(first, keeping(2), arrival('b'));
  const destination = { name: 'far', store: copy };
  const keptOn = async (day: number) =>
    (await settleRetention(first, keeping(2), { ...arrival('b', { day }), destination })).keepLast;
  expect([await keptOn(0), await keptOn(6), await keptOn(7), await keptOn(8)]).toEqual([9, 9, 2, 2]);
});

test('each store holds its own retention, and a confirmation ends only the one that was shown', async () => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  const keeping = (first: number, far: number, name = 'far') =>
    specOf({
      retention: { keepLast: first },
      destinations: [{ name, store: { ...STORE, bucket: '/far' }, retention: { keepLast: far } }],
    });
  const readHeld = async () => standingRetentions((await readClusterRecord(store, 'prod'))!, 0);
  await recordSpec(store, keeping(9, 30), arrival('a'));
  await recordSpec(store, keeping(2, 3, 'renamed'), arrival('b'));
  const [ofFirst, ofFar] = await readHeld();
  expect(ofFirst).toMatchObject({ retention: { keepLast: 9 } });
  expect(ofFar).toMatchObject({ retention: { keepLast: 30 }, destination: 'renamed' });
  await endHeldRetentions(store, 'prod', [{ ...ofFirst!, host: 'earlier' }, ofFar!]);
  expect(await readHeld()).toEqual([ofFirst]);
});

test('a destination that becomes the first store keeps its own longer retention', async () => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  const far = { ...STORE, bucket: '/far' };
  const destinations = [{ name: 'far', store: far, retention: { keepLast: 30 } }];
  await recordSpec(store, specOf({ retention: { keepLast: 2 }, destinations }), arrival('a'));
  const promoted = specOf({ store: far, retention: { keepLast: 2 } });
  expect((await settleRetention(store, promoted, arrival('b'))).keepLast).toBe(30);
});
