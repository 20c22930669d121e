import type { ClusterReport } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { RepositoryReadings, type RepositorySource } from './repository-readings.ts';

const MINUTE_MS = 60_000;
const AT = '2026-12-20T03:00:00.000Z';

const FULL = { full: { at: AT, ok: true } };
const lineOf = (fields: object = {}) => ({ cluster: 'prod', last: FULL, ...fields }) as unknown as ClusterReport;

function fixture(...ids: string[]) {
  const store = { reads: 0, probes: 0, isUnchanged: true };
  const source: RepositorySource = {
    read: async () => {
      store.reads++;
      return { at: AT, invariants: { chain: 'yes' }, problems: ids.map((id) => ({ id, facts: {} })) };
    },
    confirm: async () => {
      store.probes++;
      return store.isUnchanged;
    },
  };
  const readings = new RepositoryReadings(() => source, new AbortController().signal);
  const list = async (minutes: number, last: object = FULL) => {
    await readings.refresh([lineOf({ last })], minutes * MINUTE_MS);
    return [store.reads, readings.addTo(lineOf()).repository?.problems.map(({ id }) => id)];
  };
  return { readings, list, store };
}

test.each([
  ['idle', 0, 6],
  ['busy', 1, 60],
])('an hour of a cluster that is %s and not shown costs one reading, and otherwise probes', async (_, step, probes) => {
  const { readings, store } = fixture('nothing-proven');
  for (let minute = 0; minute <= 60; minute++) {
    await readings.refresh([lineOf({ durable: { timeline: 1, revision: minute * step } })], minute * MINUTE_MS, false);
  }
  expect(store).toMatchObject({ reads: 1, probes });
});

test('probes continue after the clock was set back', async () => {
  const { readings, store } = fixture();
  for (const minute of [600, 0, 1, 10]) await readings.refresh([lineOf()], minute * MINUTE_MS, false);
  expect(store).toMatchObject({ reads: 1, probes: 2 });
});

test('a confirmation renews a reading, and replaces it if the store has changed', async () => {
  const { readings, list, store } = fixture();
  await list(0);
  expect(await readings.confirm([lineOf()], true, MINUTE_MS)).toBe(true);
  expect([store.reads, Date.parse(readings.addTo(lineOf()).repository!.expiresAt!)]).toEqual([1, 16 * MINUTE_MS]);
  store.isUnchanged = false;
  await readings.confirm([lineOf()], 'prod', MINUTE_MS);
  expect(store.reads).toBe(2);
});

test('a repository is read again after ten minutes, a full or a changed pin, and not for each list', async () => {
  const { readings, list } = fixture('gap');
  expect(await list(0, {})).toEqual([0, undefined]);
  expect(await list(0)).toEqual([1, ['gap']]);
  expect(await list(9)).toEqual([1, ['gap']]);
  expect(await list(10)).toEqual([2, ['gap']]);
  readings.forget('prod');
  expect(await list(10)).toEqual([3, ['gap']]);
  expect(await list(10, { full: { at: '2026-12-20T04:00:00.000Z', ok: true } })).toEqual([4, ['gap']]);
});

test('a repository with a problem that can be repaired is read each minute', async () => {
  const { list } = fixture('damaged');
  await list(1);
  const [count] = await list(1);
  expect(await list(1.9)).toEqual([count, ['damaged']]);
  expect(await list(2)).toEqual([Number(count) + 1, ['damaged']]);
});

test('a store that hangs holds back only its own repositories', async () => {
  const asked: string[] = [];
  const sound = Promise.withResolvers<void>();
  const read: RepositorySource['read'] = ({ cluster }) => {
    asked.push(cluster);
    if (cluster === 'sound') sound.resolve();
    return new Promise(() => undefined);
  };
  const readings = new RepositoryReadings(() => ({ read, confirm: async () => true }), new AbortController().signal);
  const last: object = { full: { at: AT, ok: true } };
  const buckets = Object.entries({ a: 's3://eu', b: 's3://eu', sound: 's3://us' });
  await readings.refresh(
    buckets.map(([cluster, bucket]) => ({ cluster, last, store: { bucket } }) as ClusterReport),
    0,
  );
  await sound.promise;
  expect(asked).toEqual(['a', 'sound']);
});
