import { clusterSpecSchema, OPERATOR_DEFAULT_RULES, withChosenRules } from '@etcd-ops/bus';
import {
  clusterRecordKey,
  encodeClusterRecord,
  LocalStore,
  readClusterRecord,
  standingRetentions,
  type ObjectStore,
} from '@etcd-ops/core';
import { TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { recordSpec, settleRetention } from './kept-spec.ts';
import { endPendingRetentions, NEVER } from './pending-retention.ts';

const DAY_MS = 86_400_000;
const NOW_MS = Date.UTC(2026, 5);
const ALWAYS = { policy: 'KeepAlways' };
const PRESET = { maxBackups: 7, pointInTimeWindowMs: 7 * DAY_MS };
const { signal } = new AbortController();
const local = (bucket: string) => ({ provider: 'Local', bucket });
const specOf = (fields: object = {}) =>
  clusterSpecSchema.parse({ version: 1, name: 'test', endpoints: ['a:2379'], store: local('/first'), ...fields });
const from = (fleet: string) => ({ atMs: NOW_MS, source: { fleet, sequence: 1 }, signal });
const read = async (store: ObjectStore) => (await readClusterRecord(store, 'test'))!;

async function begin(path: string, fields: object = {}): Promise<LocalStore> {
  const store = new LocalStore(path);
  const facts = { cluster: 'test', clusterId: '1', createdAt: new Date(NOW_MS).toISOString() };
  await store.put(clusterRecordKey('test'), encodeClusterRecord({ version: 1, kind: 'cluster', ...facts, ...fields }));
  return store;
}

test.for<[string, string, object]>([
  ['the same host', 'a', {}],
  ['another host', 'b', {}],
  ['an EtcdBackup', 'a', { managedBy: 'operator', retention: OPERATOR_DEFAULT_RULES }],
])('%s without rules follows the recorded policy, and leaves nothing to confirm', async ([, fleet, fields]) => {
  for (const retention of [ALWAYS, { keepLast: 2 }, PRESET]) {
    await using dir = tempDir();
    const store = await begin(dir.path);
    const chosen = specOf({ retention });
    await recordSpec(store, chosen, from('a'));
    await recordSpec(store, specOf(fields), from(fleet));
    expect(await settleRetention(store, specOf(fields), from(fleet))).toEqual(chosen.retention);
    const { spec, heldRetentions, weakened } = await read(store);
    expect([spec?.['retention'], heldRetentions, weakened]).toEqual([chosen.retention, undefined, undefined]);
  }
});

const daemonOf = (fleet: string) => ({ ...from(fleet), source: { fleet, sequence: 1, isScheduled: true } });

test.for<[string, object, string, object]>([
  ['@daily', { maxBackups: 30 }, '@hourly', { policy: 'LimitBased', keepDaily: 30 }],
  ['@weekly', { keepLast: 4, keepDaily: 3 }, '@daily', { policy: 'KeepRules', keepDaily: 28 }],
  ['@daily', { keepLast: 4, keepDaily: 9 }, '@hourly', { policy: 'KeepRules', keepDaily: 9 }],
  ['0 */6 * * *', { maxBackups: 8 }, '@hourly', { policy: 'LimitBased', keepHourly: 48 }],
  ['@daily', PRESET, '@hourly', {}],
  ['@daily', { keepLast: 3, keepWithinMs: 2 * DAY_MS }, '@hourly', {}],
  ['@daily', { keepMonthly: 6 }, '@hourly', {}],
  ['@daily', {}, '@hourly', {}],
  ['@daily', { maxBackups: 30 }, '@daily', {}],
  ['@hourly', { maxBackups: 30 }, '@daily', {}],
])('after %s with %j, a daemon without rules that runs %s adds %j', async ([before, retention, now, added]) => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  await recordSpec(store, specOf({ retention, snapshots: { schedule: before } }), daemonOf('a'));
  const expected = specOf({ retention: { ...retention, ...added } }).retention;
  // The second run finds the record that the first one has written.
  for (let run = 0; run < 2; run++) {
    expect(await settleRetention(store, specOf({ snapshots: { schedule: now } }), daemonOf('b'))).toEqual(expected);
  }
});

test('a one-off backup without rules changes neither the recorded rules nor the schedule that they depend on', async () => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  const chosen = specOf({ retention: { maxBackups: 30 }, snapshots: { schedule: '@daily' } });
  await recordSpec(store, chosen, daemonOf('a'));
  await recordSpec(store, specOf(), from('b'));
  expect((await read(store)).spec).toEqual(chosen);
});

test('a writer keeps its own grace period, and may choose the default count', async () => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  await recordSpec(store, specOf({ retention: { maxBackups: 2 } }), from('a'));
  const inherited = await settleRetention(store, specOf({ retention: { graceMs: 5 } }), from('a'));
  expect(inherited).toMatchObject({ maxBackups: 2, graceMs: 5 });
  expect(await settleRetention(store, withChosenRules(specOf()), from('a'))).toMatchObject({ maxBackups: 240 });
});

test('a writer without rules neither confirms nor cancels a pending change', async () => {
  await using dir = tempDir();
  const store = await begin(dir.path);
  await recordSpec(store, specOf({ retention: { keepLast: 9 } }), from('a'));
  await recordSpec(store, specOf({ retention: { keepLast: 2 } }), from('b'));
  expect(await settleRetention(store, specOf(), from('b'))).toMatchObject({ keepLast: 9, isPending: true });
  await endPendingRetentions(store, 'test', standingRetentions(await read(store)));
  expect(await settleRetention(store, specOf(), from('b'))).toEqual(specOf({ retention: { keepLast: 2 } }).retention);
});

test('a change to the default that 0.11 left pending is cancelled', async () => {
  await using dir = tempDir();
  const heldRetentions = [{ retention: ALWAYS, host: 'b', at: new Date(0).toISOString(), until: NEVER }];
  const store = await begin(dir.path, { spec: specOf(), heldRetentions });
  await recordSpec(store, specOf(), from('b'));
  const record = await read(store);
  expect([record.spec?.['retention'], record.heldRetentions]).toMatchObject([ALWAYS, undefined]);
});

const offsite = (days: number) => ({ keepWithinMs: days * DAY_MS, pointInTimeWindowMs: days * DAY_MS });

test.for<[string, boolean, recorded: object, own: object, expected: object]>([
  ['a destination', false, { keepLast: 2 }, {}, { keepLast: 2 }],
  ['an off-site copy with a longer record', true, offsite(90), offsite(30), offsite(90)],
  ['an off-site copy with a shorter record', true, offsite(1), offsite(30), offsite(30)],
])('%s has no rules of its own', async ([, replica, recorded, own, expected]) => {
  await using dir = tempDir();
  const [store, copy] = [await begin(dir.file('first')), await begin(dir.file('copy'))];
  const keeping = (retention: object) =>
    specOf({ retention: ALWAYS, destinations: [{ name: 'far', store: local('/far'), replica, retention }] });
  await recordSpec(store, keeping(recorded), from('a'));
  const inForce = await settleRetention(store, keeping(own), {
    ...from('a'),
    destination: { name: 'far', store: copy },
  });
  expect(inForce).toMatchObject(expected);
  expect(inForce.isPending).toBeUndefined();
});

test('a destination that returns without rules has the policy of its own record', async () => {
  await using dir = tempDir();
  const [store, copy] = [await begin(dir.file('first')), await begin(dir.file('copy'))];
  const keeping = (retention: object) => specOf({ destinations: [{ name: 'far', store: local('/far'), retention }] });
  await recordSpec(copy, keeping(ALWAYS), from('a'));
  await recordSpec(store, keeping({}), from('a'));
  for (const _run of ['holds', 'inherits']) {
    const options = { ...from('a'), destination: { name: 'far', store: copy } };
    expect(await settleRetention(store, keeping({}), options)).toMatchObject(ALWAYS);
  }
  expect(standingRetentions(await read(store))).toEqual([]);
});

test.for(['missing', 'torn'])(
  'nothing is deleted by default or by the preset while the record is %s',
  async (state) => {
    await using dir = tempDir();
    const store = new LocalStore(dir.path);
    if (state === 'torn') await store.put(clusterRecordKey('test'), Buffer.from('torn'));
    for (const retention of [{}, PRESET]) {
      expect(await settleRetention(store, specOf({ retention }), from('a'))).toMatchObject(ALWAYS);
    }
  },
);

test.for<[string, boolean, retention: object, fullAgesMs: number[]]>([
  ['its first full', false, {}, [60_000]],
  ['an older full', true, {}, [DAY_MS]],
  ['as many fulls as the preset keeps', false, PRESET, [7, 6, 5, 4, 3, 2, 1]],
  ['more fulls than the preset keeps', true, PRESET, [8, 7, 6, 5, 4, 3, 2, 1]],
  ['an older full and chosen rules', false, { keepLast: 2 }, [DAY_MS]],
])('a new record beside %s keeps all backups until a confirmation: %s', async ([, isHeld, retention, fullAgesMs]) => {
  await using dir = tempDir();
  const repository = new TestRepository(dir.file('store'));
  writeModelStore(dir.file('full'), [], { finished: 0, scheduled: 0 });
  for (const ageMs of fullAgesMs) {
    await repository.addFull(dir.file('full'), { createdAtMs: NOW_MS - ageMs, cause: 'schedule' });
  }
  const store = await begin(dir.file('store'));
  const spec = specOf({ retention });
  await recordSpec(store, spec, from('a'));
  expect(await settleRetention(store, spec, from('a'))).toMatchObject(isHeld ? ALWAYS : spec.retention);
  const pending = standingRetentions(await read(store));
  expect(pending).toHaveLength(isHeld ? 1 : 0);
  await endPendingRetentions(store, 'test', pending);
  expect(await settleRetention(store, spec, from('a'))).toEqual(spec.retention);
});

test('settings that this version cannot read are not replaced by the default at once', async () => {
  await using dir = tempDir();
  const store = await begin(dir.path, { spec: { ...specOf(), retention: { policy: 'OfALaterVersion' } } });
  expect(await settleRetention(store, specOf(), from('a'))).toMatchObject({ ...ALWAYS, isPending: true });
});
