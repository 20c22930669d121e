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
import { isShorter } from './compare-retentions.ts';
import { recordSpec, settleRetention } from './kept-spec.ts';
import { endPendingRetentions, retentionInForce } from './pending-retention.ts';
import { addActiveWriter } from './testing/active-writer.ts';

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
    'a year',
    [
      ['a', 9],
      ['b', 2],
      ['b', 2, { day: 365 }],
    ],
    9,
  ],
  [
    'a week with takeovers',
    [
      ['a', 9],
      ['b', 2],
      ['c', 2, { day: 5 }],
      ['b', 2, { day: 7 }],
    ],
    9,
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
    'an edit that shortens a pending change',
    [
      ['a', 9],
      ['b', 4],
      ['b', 2],
    ],
    9,
  ],
  [
    'an edit that keeps more than a pending change',
    [
      ['a', 9],
      ['b', 2],
      ['b', 4, { day: 6 }],
    ],
    9,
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

test('a destination keeps its retention after the first store and its host were lost', async () => {
  await using dir = tempDir();
  const [copy, first] = [await begin(dir.file('copy')), await begin(dir.file('first'), 1)];
  const keeping = (keepLast: number) =>
    specOf({ destinations: [{ name: 'far', store: { ...STORE, bucket: '/far' }, retention: { keepLast } }] });
  await recordSpec(copy, keeping(9), arrival('a'));
  await recordSpec(first, keeping(2), arrival('b'));
  const destination = { name: 'far', store: copy };
  const keptOn = async (day: number) =>
    (await settleRetention(first, keeping(2), { ...arrival('b', { day }), destination })).keepLast;
  expect([await keptOn(0), await keptOn(6), await keptOn(7), await keptOn(8)]).toEqual([9, 9, 9, 9]);
});

test('each store has its own pending retention, and a confirmation ends only the one that was shown', async () => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  const keeping = (first: number, far: number, name = 'far') =>
    specOf({
      retention: { keepLast: first },
      destinations: [{ name, store: { ...STORE, bucket: '/far' }, retention: { keepLast: far } }],
    });
  const readPending = async () => standingRetentions((await readClusterRecord(store, 'prod'))!);
  await recordSpec(store, keeping(9, 30), arrival('a'));
  await recordSpec(store, keeping(2, 3, 'renamed'), arrival('b'));
  const [ofFirst, ofFar] = await readPending();
  expect(ofFirst).toMatchObject({ retention: { keepLast: 9 } });
  expect(ofFar).toMatchObject({ retention: { keepLast: 30 }, destination: 'renamed' });
  await endPendingRetentions(store, 'prod', [{ ...ofFirst!, host: 'earlier' }, ofFar!]);
  expect(await readPending()).toEqual([ofFirst]);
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

function keepingInEach(first: number, ...others: number[]) {
  const destinations = others.map((keepLast, at) => ({
    name: `d${at}`,
    store: { ...STORE, bucket: `/d${at}` },
    retention: { keepLast },
  }));
  return specOf({ retention: { keepLast: first }, destinations });
}

test.for([
  ['a', [1, 2, 3]],
  ['b', [10, 20, 30]],
] as const)('three stores are each collected by their own rule: after an edit in %s, %j', async ([fleet, expected]) => {
  await using dir = tempDir();
  const [store, copy] = [await begin(dir.file('first')), await begin(dir.file('copy'))];
  await recordSpec(copy, keepingInEach(99, 99, 99), arrival('earlier'));
  await recordSpec(store, keepingInEach(10, 20, 30), arrival('a'));
  const kept = [];
  for (const destination of [undefined, { name: 'd0', store: copy }, { name: 'd1', store: copy }]) {
    kept.push((await settleRetention(store, keepingInEach(1, 2, 3), { ...arrival(fleet), destination })).keepLast);
  }
  expect(kept).toEqual(expected);
});

test('a host that reaches a store by another address finds its recorded retention', async () => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  await recordSpec(store, keepingInEach(10, 20, 30), arrival('a'));
  const spec = keepingInEach(1, 2, 3);
  for (const one of [spec, ...spec.destinations!]) one.store.bucket += '-mounted';
  await recordSpec(store, spec, arrival('b'));
  expect(standingRetentions((await readClusterRecord(store, 'prod'))!)).toMatchObject(
    [10, 20, 30].map((keepLast) => ({ retention: { keepLast } })),
  );
});

test('a record that cannot be fetched stops a collection, and that of a copy stands in for a damaged one', async () => {
  await using dir = tempDir();
  const [store, copy] = [await begin(dir.file('first')), await begin(dir.file('copy'))];
  await recordSpec(copy, keepingInEach(10, 20), arrival('a'));
  const settle = (destination?: { name: string; store: LocalStore }) =>
    settleRetention(store, keepingInEach(1, 2), { ...arrival('b'), destination });
  vi.spyOn(store, 'get').mockRejectedValueOnce(new EtcdOpsError('STORE_DENIED', { message: 'Denied' }));
  await expect(settle()).rejects.toThrow('Denied');
  await store.put(clusterRecordKey('prod'), Buffer.from('torn'));
  expect([await settle(), await settle({ name: 'd0', store: copy })]).toMatchObject([
    { keepLast: 1 },
    { keepLast: 20 },
  ]);
  expect(String(await store.get(clusterRecordKey('prod')))).toBe('torn');
});

test.for([true, false])('a first collection (dry: %s) records the change unless it is dry', async (dryRun) => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  await recordSpec(store, keepingInEach(9), arrival('a'));
  const inForce = await settleRetention(store, keepingInEach(2), { ...arrival('b'), dryRun });
  expect(inForce).toMatchObject({ keepLast: 9, isPending: true });
  expect(standingRetentions((await readClusterRecord(store, 'prod'))!)).toHaveLength(dryRun ? 0 : 1);
});

test.for([
  ['whose date has passed', DAY_MS, 9, '9999-12-31T23:59:59.000Z'],
  ['that was confirmed', 0, 2, '1970-01-01T00:00:00.000Z'],
] as const)('a change of 0.11 %s', async ([, untilMs, keepLast, until]) => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  await recordSpec(store, keepingInEach(2), arrival('b'));
  const times = { at: new Date(0).toISOString(), until: new Date(untilMs).toISOString() };
  const heldRetentions = [{ retention: { keepLast: 9 }, host: 'b', ...times }];
  const record = (await readClusterRecord(store, 'prod'))!;
  await store.put(clusterRecordKey('prod'), encodeClusterRecord({ ...record, heldRetentions }));
  expect(await settleRetention(store, keepingInEach(2), arrival('b', { day: 30 }))).toMatchObject({ keepLast });
  // A host that still runs 0.11 goes by this date.
  expect(await readClusterRecord(store, 'prod')).toMatchObject({ heldRetentions: [{ until }] });
});

test('a change stays pending while a one-off backup leaves its destination out', async () => {
  await using dir = tempDir();
  const [store, copy] = [await begin(dir.file('first')), await begin(dir.file('copy'))];
  await recordSpec(store, keepingInEach(5, 20), arrival('a'));
  for (const spec of [keepingInEach(5, 2), keepingInEach(5)]) await recordSpec(store, spec, arrival('b'));
  const options = { ...arrival('b'), destination: { name: 'd0', store: copy } };
  expect(await settleRetention(store, keepingInEach(5, 2), options)).toMatchObject({ keepLast: 20 });
});

test.for<[object, object, object]>([
  ...[
    'keepLast',
    'keepHourly',
    'keepDaily',
    'keepWeekly',
    'keepMonthly',
    'keepYearly',
    'keepWithinMs',
    'pointInTimeWindowMs',
  ].map((key): [object, object, object] => [{ [key]: 2 }, { [key]: 9 }, { [key]: 9 }]),
  [{ keepDaily: 9 }, { keepDaily: 2, keepLast: 3 }, { keepDaily: 9, keepLast: 3 }],
  [{ policy: 'KeepAlways' }, { policy: 'Exponential' }, { policy: 'KeepAlways' }],
  [{ policy: 'Exponential' }, { keepLast: 3 }, { policy: 'Exponential', keepLast: 3 }],
  [{ keepLast: 2 }, { policy: 'OfALaterVersion' }, { policy: 'KeepAlways' }],
])('%j beside the earlier %j keeps %j', ([own, retention, expected]) => {
  const record = {
    heldRetentions: [{ retention, at: new Date(0).toISOString(), until: new Date(DAY_MS).toISOString() }],
  };
  expect(retentionInForce(record as never, specOf({ retention: own }))).toMatchObject(expected);
});

test.for([
  [0, 'destinations'],
  [1, 'retention'],
] as const)('the confirmation for store %i leaves the warning about %s', async ([index, what]) => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  await recordSpec(store, keepingInEach(10, 20), arrival('a'));
  await recordSpec(store, keepingInEach(1, 2), arrival('b'));
  await endPendingRetentions(store, 'prod', [(await readClusterRecord(store, 'prod'))!.heldRetentions![index]!]);
  expect(await readClusterRecord(store, 'prod')).toMatchObject({ weakened: [{ what }] });
});

const windowOf = (days: number, maxBackups: number) => ({ pointInTimeWindowMs: days * DAY_MS, maxBackups });

test.for<[string, [pending: object, outdated: object, edited: object], string]>([
  ['raises only the window', [windowOf(30, 100), windowOf(7, 7), windowOf(30, 7)], 'stands'],
  ['raises the window beyond the earlier one', [windowOf(30, 100), windowOf(7, 7), windowOf(60, 7)], 'stands'],
  ['raises only the count', [windowOf(30, 100), windowOf(7, 7), windowOf(7, 100)], 'stands'],
  ['adds a first window', [{}, { maxBackups: 2 }, windowOf(1, 2)], 'stands'],
  ['adds a rule', [{ keepDaily: 9 }, { keepDaily: 2 }, { keepDaily: 2, keepMonthly: 1 }], 'stands'],
  ['raises both', [windowOf(30, 100), windowOf(7, 7), windowOf(30, 100)], 'is gone'],
  ['raises the count and lowers the window', [windowOf(30, 100), windowOf(7, 7), windowOf(3, 100)], 'stands'],
  ['replaces a count by days', [{ maxBackups: 100 }, { maxBackups: 7 }, { keepDaily: 30 }], 'stands'],
  ['only lowers the window', [windowOf(30, 100), windowOf(7, 7), windowOf(3, 7)], 'stands'],
])('the pending changes of both stores after an edit that %s', async ([, retentions, expected]) => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  for (const [step, retention] of retentions.entries()) {
    const destinations = [{ name: 'far', store: { ...STORE, bucket: '/far' }, retention }];
    await recordSpec(store, specOf({ retention, destinations }), arrival(step === 0 ? 'a' : 'b'));
  }
  const record = (await readClusterRecord(store, 'prod'))!;
  expect(record.heldRetentions ?? []).toHaveLength(expected === 'is gone' ? 0 : 2);
  expect(standingRetentions(record)).toHaveLength(expected === 'stands' ? 2 : 0);
});

const SCHEDULES = ['*/20 * * * *', '@daily', '@weekly'];

type Arrival = [fleet: string, schedule: string, retention: object];

async function pendingAfter(...arrivals: Arrival[]) {
  await using dir = tempDir();
  const store = await begin(dir.path);
  for (const [fleet, schedule, retention] of arrivals) {
    await recordSpec(store, specOf({ retention, snapshots: { schedule } }), arrival(fleet));
  }
  const record = (await readClusterRecord(store, 'prod'))!;
  return { pending: standingRetentions(record), isWeakened: record.weakened !== undefined };
}

test.for<[object, object, number]>([
  [windowOf(7, 7), { maxBackups: 8 }, 1],
  [windowOf(7, 7), { maxBackups: 500 }, 1],
  [{ keepDaily: 7 }, { keepLast: 7 }, 1],
  [{ maxBackups: 7 }, { keepDaily: 30 }, 1],
  [windowOf(7, 7), windowOf(30, 7), 0],
  [{ keepDaily: 7 }, { keepDaily: 7, keepLast: 2 }, 0],
])(
  'after %j, another host with %j leaves %i pending changes under every schedule',
  async ([recorded, arriving, count]) => {
    for (const schedule of SCHEDULES) {
      expect((await pendingAfter(['a', schedule, recorded], ['b', schedule, arriving])).pending).toHaveLength(count);
    }
  },
);

const PRESET = windowOf(7, 7);
const OF_CHART = { pointInTimeWindowMs: 7 * DAY_MS, deltaRetention: 'with-base' };
const TEN_DAYS = { pointInTimeWindowMs: 10 * DAY_MS };

test.for<[string, boolean, schedule: string, before: object, after: object]>([
  ["adds the preset to the chart's fleet", true, '@daily', OF_CHART, PRESET],
  ["adds the preset to the chart's DaemonSet", true, '@daily', TEN_DAYS, PRESET],
  ['adds the preset to 240 daily fulls', true, '@daily', {}, PRESET],
  ['adds the preset beside a window', true, '@daily', windowOf(30, 240), windowOf(30, 7)],
  ['adds the preset beside a count', true, '@daily', { maxBackups: 48 }, windowOf(7, 48)],
  ['adds the preset beside a rule', true, '@daily', { keepDaily: 30 }, { ...PRESET, keepDaily: 30 }],
  ['falls back to the default count', true, '@daily', { ...TEN_DAYS, policy: 'KeepAlways' }, TEN_DAYS],
  ['adds the preset to 240 fulls of three days', false, '*/20 * * * *', {}, PRESET],
  ['lengthens a window to that of the preset', false, '@daily', windowOf(3, 7), PRESET],
  ['lowers the count of the preset', false, '@daily', PRESET, windowOf(7, 3)],
  ['lowers the window of the preset', false, '@daily', PRESET, windowOf(3, 7)],
  ['lowers a window beside the default count', false, '@daily', TEN_DAYS, windowOf(3, 240)],
  ['keeps 7 fulls without a window', false, '@daily', { maxBackups: 48 }, { maxBackups: 7 }],
  ['names the default count, as `cluster show` does', true, '@daily', { maxBackups: 500 }, { policy: 'LimitBased' }],
])('after an edit that %s, pending is %s', async ([, isPending, schedule, before, after]) => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  const ofDaemon = { ...arrival('a', { day: 100 }), source: { fleet: 'a', sequence: 1, isScheduled: true } };
  const [first, second] = [before, after].map((retention) => specOf({ retention, snapshots: { schedule } }));
  await recordSpec(store, first!, ofDaemon);
  const inForce = await settleRetention(store, second!, ofDaemon);
  if (isPending) expect(isShorter(inForce, first!.retention, { windowReplacesCount: false })).toBe(false);
  else expect(inForce).toEqual(second!.retention);
  const pending = standingRetentions((await readClusterRecord(store, 'prod'))!);
  expect(pending.map(({ isEdit }) => isEdit)).toEqual(isPending ? [undefined] : []);
});

test.for([
  [6, 7],
  [8, 240],
] as const)('the preset on day %i of one-off backups keeps %i fulls', async ([day, maxBackups]) => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  await recordSpec(store, specOf({}), arrival('a'));
  const inForce = await settleRetention(store, specOf({ retention: PRESET }), arrival('b', { day }));
  expect(retentionPolicyOf(inForce).rules).toEqual([{ kind: 'last', count: maxBackups }]);
});

test('an edit to a longer retention of another kind neither waits nor warns', async () => {
  const found = await pendingAfter(['a', '@daily', { maxBackups: 7 }], ['a', '@daily', { keepDaily: 30 }]);
  expect(found).toEqual({ pending: [], isWeakened: false });
});

test('the end of the warnings of retention ends no pending change, and no warning of encryption', async () => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  await recordSpec(store, { ...keepingInEach(10, 20), encryption: { recipientsFile: '/keys' } }, arrival('a'));
  await recordSpec(store, { ...keepingInEach(1), encrypt: false }, arrival('b'));
  expect(await endPendingRetentions(store, 'prod', [], { allWarningsAtMs: 0 })).toBe(true);
  expect(await endPendingRetentions(store, 'prod', [], { allWarningsAtMs: 0 })).toBe(false);
  const record = (await readClusterRecord(store, 'prod'))!;
  expect(record.weakened).toMatchObject([{ what: 'encryption' }]);
  expect(standingRetentions(record)).toHaveLength(1);
});

const HALF_YEAR = { keepWithinMs: 180 * DAY_MS };
const MINUTE = { keepWithinMs: 60_000 };

test.for<[string, boolean, object[]]>([
  ['a minute for a month', true, [HALF_YEAR, MINUTE]],
  ['that beside other rules', true, [HALF_YEAR, { ...MINUTE, keepLast: 3, pointInTimeWindowMs: DAY_MS }]],
  ['that in the place of the default', true, [{}, MINUTE]],
  ['a window of a minute', true, [{ pointInTimeWindowMs: 7 * DAY_MS }, { pointInTimeWindowMs: 60_000 }]],
  ['a second wrong value', true, [HALF_YEAR, MINUTE, { keepWithinMs: 120_000 }]],
  ['a lower wrong value', true, [HALF_YEAR, MINUTE, { keepWithinMs: 1_000 }]],
  ['less than a day', true, [HALF_YEAR, { keepWithinMs: DAY_MS - 1 }]],
  ['the old value again', false, [HALF_YEAR, MINUTE, HALF_YEAR]],
  ['a day', false, [HALF_YEAR, { keepWithinMs: DAY_MS }]],
  ['one full', false, [HALF_YEAR, { keepLast: 1 }]],
  ['a rule that only adds', false, [{ keepLast: 3 }, { keepLast: 3, ...MINUTE }]],
  [
    'fewer fulls beside a short duration',
    false,
    [
      { keepLast: 3, ...MINUTE },
      { keepLast: 2, ...MINUTE },
    ],
  ],
])('an edit to %s: pending is %s', async ([, isPending, edits]) => {
  for (const schedule of SCHEDULES) await expectPendingAfterEdits(edits, schedule, isPending);
});

async function expectPendingAfterEdits(edits: object[], schedule: string, isPending: boolean): Promise<void> {
  await using dir = tempDir();
  const store = await begin(dir.path);
  const specs = edits.map((retention) => specOf({ retention, snapshots: { schedule } }));
  for (const spec of specs) await recordSpec(store, spec, arrival('a'));
  const last = specs.at(-1)!;
  const inForce = await settleRetention(store, last, arrival('a', { day: 6 }));
  if (isPending) expect(isShorter(inForce, specs[0]!.retention)).toBe(false);
  else expect(inForce).toEqual(last.retention);
  expect(standingRetentions((await readClusterRecord(store, 'prod'))!)).toMatchObject(
    isPending ? [{ isEdit: true }] : [],
  );
  expect(await settleRetention(store, last, arrival('a', { day: 7 }))).toEqual(inForce);
}

test.for([true, false])(
  'a collection leaves the record alone while another writer is at work: %s',
  async (isAtWork) => {
    await using dir = tempDir();
    const store = await begin(dir.path);
    const [first, second] = [specOf({ retention: HALF_YEAR }), specOf({ retention: MINUTE })];
    const writer = 'a'.repeat(16);
    await recordSpec(store, first, arrival(writer));
    if (isAtWork) await addActiveWriter(store, first, { writer, clusterId: '1' });
    for (const record of [settleRetention, recordSpec]) {
      await record(store, second, { ...arrival('b'), isWithoutLease: true });
      expect((await readClusterRecord(store, 'prod'))!.spec).toEqual(isAtWork ? first : second);
    }
  },
);
