import { clusterSpecSchema } from '@etcd-ops/bus';
import {
  clusterRecordKey,
  encodeClusterRecord,
  Identities,
  LocalStore,
  readClusterRecord,
  standingWeakenings,
  type ClusterRecord,
} from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { recordSpec } from './kept-spec.ts';
import { findWeakenings } from './weakened-settings.ts';

const DAY_MS = 86_400_000;
const [one, two] = await Promise.all([Identities.generate(), Identities.generate()]);
const to = (...keys: Identities[]) => ({ encryption: { recipients: keys.flatMap(({ recipients }) => recipients) } });
const OFF = { encrypt: false };
const keep = (retention: object) => ({ retention });
const days = (count: number) => keep({ pointInTimeWindowMs: count * DAY_MS });
const copied = (bucket: string, count = 30) => ({
  destinations: [{ name: 'far', store: { provider: 'Local', bucket }, ...days(count) }],
});

test.for<[string, object[], string[]]>([
  [
    'no encryption and no window',
    [
      { ...to(one), ...days(7) },
      { ...OFF, ...keep({ policy: 'LimitBased' }) },
    ],
    ['encryption', 'retention'],
  ],
  ['another change after the loss', [to(one), OFF, days(1)], ['encryption']],
  ['inherited keys', [to(one), {}], []],
  ['encryption that is back', [to(one), OFF, to(one)], []],
  ['a key less', [to(one, two), to(two)], ['recipients']],
  ['a key more', [to(one), to(two, one)], []],
  ['fewer fulls', [{}, keep({ maxBackups: 3 })], ['retention']],
  ['days in place of months', [keep({ keepMonthly: 6 }), keep({ keepDaily: 7 })], ['retention']],
  ['days in place of fewer fulls', [keep({ maxBackups: 7 }), keep({ keepDaily: 30 })], []],
  ['a limit in place of none', [keep({ policy: 'KeepAlways' }), days(7)], ['retention']],
  ['a window in place of the default', [{}, days(7)], []],
  ['a window that is partly back', [days(7), days(1), days(3)], ['retention']],
  ['a dropped destination', [copied('/far'), {}], ['destinations']],
  ['a destination that keeps less', [copied('/far'), copied('/far', 7)], ['destinations']],
  ['a destination that is back', [{}, copied('/far'), {}, copied('/far/', 60)], []],
  [
    'a destination that became the store',
    [copied('/far'), { store: { provider: 'Local', bucket: '/far' }, ...days(30) }],
    [],
  ],
  ['no limit', [days(7), keep({ policy: 'KeepAlways' })], []],
])('the record says what became weaker: %s', async ([, changes, expected], { signal }) => {
  await using dir = tempDir();
  const store = new LocalStore(dir.path);
  const began = { cluster: 'prod', clusterId: '1', createdAt: new Date(0).toISOString() };
  await store.put(clusterRecordKey('prod'), encodeClusterRecord({ version: 1, kind: 'cluster', ...began }));
  const base = { version: 1, name: 'prod', endpoints: ['a:2379'], store: { provider: 'Local', bucket: dir.path } };
  for (const [atMs, change] of changes.entries()) {
    await recordSpec(store, clusterSpecSchema.parse({ ...base, ...change }), { atMs, signal });
  }
  const record = (await readClusterRecord(store, 'prod'))!;
  expect(standingWeakenings(record, 1_000).map(({ what }) => what)).toEqual(expected);
  expect(standingWeakenings(record, 8 * DAY_MS)).toEqual([]);
});

test.for<[string, { before: object; now: object; atMs?: number }, string[]]>([
  ['the requested key', { before: to(one), now: to(two) }, []],
  ['a host that missed it', { before: to(two), now: to(one) }, ['recipients']],
  ['no key', { before: to(one), now: {} }, ['encryption']],
  [
    'the requested key with fewer fulls',
    { before: to(one), now: { ...to(two), ...keep({ maxBackups: 3 }) } },
    ['retention'],
  ],
  ['the loss of a later key', { before: to(one, two), now: to(two), atMs: DAY_MS }, ['recipients']],
])('what is weaker after the order to rotate: %s', ([, { before, now, atMs = 1 }, expected]) => {
  const base = { version: 1, name: 'prod', endpoints: ['a:2379'], store: { provider: 'Local', bucket: '/first' } };
  const at = new Date(0).toISOString();
  const record: ClusterRecord = {
    version: 1,
    kind: 'cluster',
    cluster: 'prod',
    clusterId: '1',
    createdAt: at,
    spec: { ...base, ...before },
    rotation: { at, recipients: [...two.recipients] },
  };
  const found = findWeakenings(record, clusterSpecSchema.parse({ ...base, ...now }), { atMs, host: 'cp1' });
  expect(found.map(({ what }) => what)).toEqual(expected);
});
