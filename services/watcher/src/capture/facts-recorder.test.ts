import type { FactsRecord, ObjectStore } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import type { Logger } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { FactsRecorder } from './facts-recorder.ts';

const MIB = 1024 * 1024;

function start() {
  const clock = new ManualClock();
  const member = { revision: 10, compactRevision: -1, databaseBytes: 20 * MIB };
  const state = { samples: 0, isStoreDown: false };
  const stored: number[][] = [];
  const put = (_key: string, body: Buffer): Promise<void> => {
    if (state.isStoreDown) return Promise.reject(new Error('down'));
    const { samples } = JSON.parse(String(body)) as FactsRecord;
    stored.push(...samples.map((one) => [one.revision, one.compactRevision, one.databaseBytes / MIB]));
    return Promise.resolve();
  };
  const recorder = new FactsRecorder({
    cluster: 'prod',
    timeline: 1,
    revision: member.revision,
    deltaPeriodMs: 10_000,
    sample: () => {
      state.samples++;
      return Promise.resolve({ ...member });
    },
    describeMember: () => Promise.resolve({ memberId: '1' }),
    openStore: () => Promise.resolve({ put } as unknown as ObjectStore),
    clock,
    logger: { debug: () => undefined } as unknown as Logger,
  });
  const write = async (change: Partial<typeof member>, ms: number): Promise<void> => {
    Object.assign(member, change);
    recorder.published(2 * MIB);
    await clock.advance(ms);
  };
  return { clock, member, state, stored, recorder, write };
}

test('an idle cluster is sampled every five minutes and causes no write, but its defragmentation does', async () => {
  const { clock, member, state, stored, recorder } = start();
  await clock.advance(3_600_000);
  expect(state.samples).toBeLessThan(20);
  expect(stored).toEqual([]);
  member.databaseBytes = MIB;
  await recorder.end({ isWatched: true });
  expect(stored.at(-1)).toEqual([10, -1, 1]);
});

test('stores each change with the sample before it, also after an outage of the store, and the last sample', async () => {
  const { clock, state, stored, recorder, write } = start();
  await write({ revision: 11 }, 100);
  state.isStoreDown = true;
  for (const revision of [12, 13]) await write({ revision }, 100);
  await write({ revision: 14, compactRevision: 12 }, 30_000);
  state.isStoreDown = false;
  await clock.advance(10_000);
  expect(stored).toEqual([
    [11, -1, 20],
    [13, -1, 20],
    [14, 12, 20],
  ]);
  await write({ revision: 15, databaseBytes: 21 * MIB }, 100);
  // Another cluster answers at the address.
  await write({ revision: 2, compactRevision: -1 }, 100);
  await recorder.end({ isWatched: false });
  expect(stored.slice(3)).toEqual([[15, 12, 21]]);
});
