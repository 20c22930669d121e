import type { FleetLine } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { RepositoryReadings } from './repository-readings.ts';

const MINUTE_MS = 60_000;
const AT = '2026-12-20T03:00:00.000Z';

function fixture(...ids: string[]) {
  let count = 0;
  const readings = new RepositoryReadings(async () => {
    count++;
    return { at: AT, problems: ids.map((id) => ({ id, facts: {} })) };
  }, new AbortController().signal);
  const list = async (minutes: number, last: object = { full: { at: AT, ok: true } }) => {
    const [line] = await readings.addTo([{ cluster: 'prod', last } as FleetLine], minutes * MINUTE_MS);
    return [count, line!.repository?.problems.map(({ id }) => id)];
  };
  return { readings, list };
}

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
  const readings = new RepositoryReadings((cluster) => {
    asked.push(cluster);
    if (cluster === 'sound') sound.resolve();
    return new Promise(() => undefined);
  }, new AbortController().signal);
  const last: object = { full: { at: AT, ok: true } };
  const buckets = Object.entries({ a: 's3://eu', b: 's3://eu', sound: 's3://us' });
  await readings.addTo(
    buckets.map(([cluster, bucket]) => ({ cluster, last, store: { bucket } }) as FleetLine),
    0,
  );
  await sound.promise;
  expect(asked).toEqual(['a', 'sound']);
});
