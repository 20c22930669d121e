import { setImmediate } from 'node:timers/promises';
import { createPin, readInventory, recordUndone, type UnstoredChanges } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { TestRepository } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import type { WantedMoment } from '../restore/restore-request.ts';
import { sampleBackups } from '../restore/testing/sample-backups.ts';
import { flushedBackups } from '../undelete/flushed-backups.ts';
import { isMomentDoubt, momentDoubts } from './moment-doubts.ts';
import { resolveMoment } from './resolve-moment.ts';
import { dependsOnLater } from './unstored-changes.ts';

const DAY_MS = 86_400_000;

test('a future time is an error, and an open alarm is a doubt, unlike the present, a named revision or an ended alarm', async () => {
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
  await expect(doubtsOf({ kind: 'time', timeMs: endMs + 61_000 })).rejects.toMatchObject({
    code: 'USAGE',
    message: expect.stringContaining('61 s in the future. In local time it is "'),
  });

  await raise(3, endMs - 2 * DAY_MS);
  await raise(5, endMs);
  expect(await doubtsOf(latest)).toEqual([]);
  await raise(4, endMs);
  expect(await doubtsOf(latest, endMs + 3 * DAY_MS)).toEqual(['afterDeletion']);
  expect(await doubtsOf({ kind: 'revision', revision: 5 })).toEqual([]);
  await recordUndone(store, { cluster, deletions: ['4@1'] });
  expect(await doubtsOf(latest)).toEqual([]);
});

test('the backups are listed after the flush, and what it has left is a doubt about their newest state', async () => {
  await using scratch = tempDir();
  const backups = await sampleBackups(scratch.file('backups'));
  const doubtsOf = async (unstored: UnstoredChanges | undefined, to: WantedMoment = { kind: 'latest' }) => {
    const flushed: unknown[] = [];
    const { plan } = await resolveMoment(
      {
        flush: async (upTo) => {
          await setImmediate();
          flushed.push(upTo);
          return unstored;
        },
        list: async () => {
          expect(flushed).toEqual([to]);
          return backups;
        },
      },
      to,
    );
    return plan.warnings.filter(isMomentDoubt).map(({ id }) => id);
  };
  const reason = 'the store is full';
  const upTo = (timeline: number, revision: number) => ({ reason, captured: { timeline, revision } });
  expect(await doubtsOf(undefined)).toEqual([]);
  expect(await doubtsOf(upTo(1, 5))).toEqual([]);
  for (const unstored of [{ reason }, upTo(1, 6), upTo(2, 1)]) {
    expect(await doubtsOf(unstored)).toEqual(['changesNotStored']);
  }
  expect(await doubtsOf({ reason, unreachable: 'NATS' })).toEqual(['writerUnreachable']);
  expect(await doubtsOf({ reason }, { kind: 'revision', revision: 5 })).toEqual([]);
  await expect(doubtsOf({ reason }, { kind: 'revision', revision: 6 })).rejects.toMatchObject({
    code: 'REVISION_NOT_RESTORABLE',
    remedy: expect.stringContaining(reason),
  });
  await expect(doubtsOf(undefined, { kind: 'revision', revision: 6 })).rejects.toMatchObject({
    code: 'REVISION_NOT_RESTORABLE',
    remedy: expect.not.stringContaining('MISSING'),
  });
  // A backlog cannot explain a missing snapshot name, so the remedy must not mention the backlog.
  await expect(doubtsOf({ reason }, { kind: 'snapshot', key: 'absent' })).rejects.toMatchObject({
    remedy: expect.not.stringContaining(reason),
  });
});

test.for([
  ['time', 2, 9, true],
  ['time', 2, 8, false],
  ['time', 1, 9, false],
  ['before-delete', 1, 3, true],
  ['before-delete-objects', 1, 3, true],
  ['snapshot', 2, 9, false],
] as const)('a %s found at timeline %i, revision %i, may change after 9@2: %s', ([kind, timeline, revision, may]) => {
  expect(dependsOnLater({ kind } as WantedMoment, { timeline, revision }, { timeline: 2, revision: 9 })).toBe(may);
});

test.for(['open', 'repository'] as const)('an undelete that begins with %s flushes first, and once', async (first) => {
  await using scratch = tempDir();
  const repository = await sampleBackups(scratch.file('backups'));
  const steps: string[] = [];
  const backups = flushedBackups(
    {
      open: async () => {
        steps.push('open');
        return { facts: { timeline: 1, revision: 0 } } as never;
      },
      repository: async () => repository as never,
    },
    async () => {
      await setImmediate();
      steps.push('flush');
      return { reason: 'the store is full' };
    },
    ({ id }) => void steps.push(id),
  );
  if (first === 'repository') {
    await backups.repository(true);
    expect(steps).toEqual(['flush', 'changesNotStored']);
  }
  await backups.open({ kind: 'latest' } as never);
  await backups.repository(true);
  expect(steps).toEqual(
    first === 'open' ? ['flush', 'open', 'changesNotStored'] : ['flush', 'changesNotStored', 'open'],
  );
});

test('a time is in doubt while a clock was wrong, and after the first deletion of its own timeline', async () => {
  await using scratch = tempDir();
  const { store } = await sampleBackups(scratch.file('backups'), 'sound');
  const nowMs = Date.now();
  for (const revision of [4, 3]) {
    const alarm = { deletion: `${revision}@1`, reason: 'an alarm', nowMs: nowMs - revision, untilMs: nowMs + DAY_MS };
    await createPin(store, { cluster: 'test', target: { kind: 'revision', revision }, ...alarm });
  }
  const at = new Date(nowMs).toISOString();
  const skew = { aheadSeconds: 120, from: at, to: at, isOver: true };
  await new TestRepository(scratch.file('backups')).addWriter({ host: 'fast', endpoints: [], skew });
  const backups = { store, inventory: await readInventory(store, 'test') };
  const doubtsOf = (timeMs: number, timeline: number) =>
    momentDoubts(backups, { kind: 'time', timeMs }, { timeline, revision: 5, latestObservedMs: timeMs }, { nowMs });
  expect(await doubtsOf(nowMs, 1)).toMatchObject([
    { id: 'clocksDiffer' },
    { id: 'afterDeletion', facts: { revision: 3 } },
  ]);
  expect(await doubtsOf(nowMs - 121_000, 2)).toEqual([]);
});
