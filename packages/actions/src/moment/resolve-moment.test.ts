import { createPin, readInventory, recordUndone } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import type { WantedMoment } from '../restore/restore-request.ts';
import { sampleBackups } from '../restore/testing/sample-backups.ts';
import { isMomentDoubt } from './moment-doubts.ts';
import { resolveMoment } from './resolve-moment.ts';

const DAY_MS = 86_400_000;

test('a future time and an open alarm are doubts, unlike the present, a named revision or an ended alarm', async () => {
  await using scratch = tempDir();
  const { store } = await sampleBackups(scratch.file('backups'), 'sound');
  const cluster = 'test';
  const source = {
    flush: () => undefined,
    list: async () => ({ store, inventory: await readInventory(store, cluster) }),
  };
  const latest = { kind: 'latest' } as const;
  const endMs = (await resolveMoment(source, latest)).plan.latestObservedMs!;
  const doubtsOf = async (to: WantedMoment, nowMs = endMs): Promise<string[]> =>
    (await resolveMoment(source, to, { nowMs })).plan.warnings.filter(isMomentDoubt).map(({ id }) => id);
  const raise = (revision: number, nowMs: number) => {
    const alarm = { deletion: `${revision}@1`, reason: 'an alarm', nowMs, untilMs: endMs + 7 * DAY_MS };
    return createPin(store, { cluster, target: { kind: 'revision', revision }, ...alarm });
  };
  expect(await doubtsOf({ kind: 'time', timeMs: endMs + 30_000 })).toEqual([]);
  expect(await doubtsOf({ kind: 'time', timeMs: endMs + 3_600_000 })).toEqual(['timeInFuture']);

  await raise(3, endMs - 2 * DAY_MS);
  await raise(5, endMs);
  expect(await doubtsOf(latest)).toEqual([]);
  await raise(4, endMs);
  expect(await doubtsOf(latest, endMs + 3 * DAY_MS)).toEqual(['afterDeletion']);
  expect(await doubtsOf({ kind: 'revision', revision: 5 })).toEqual([]);
  await recordUndone(store, { cluster, deletions: ['4@1'] });
  expect(await doubtsOf(latest)).toEqual([]);
});
