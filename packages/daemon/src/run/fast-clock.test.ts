import { utimes } from 'node:fs/promises';
import { writerKey } from '@etcd-ops/core';
import { ManualClock, TestRepository } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { WriterPoll } from '@etcd-ops/writer';
import { noteFastClock, readFastClockMs } from './fast-clock.ts';

test('a standby notes its fast clock only after a renewal, and the note lapses', async () => {
  await using dir = tempDir();
  const repository = new TestRepository(dir.path);
  const clock = new ManualClock(Date.UTC(2026, 10, 20));
  const writers = new WriterPoll('test', async () => repository.store, clock);
  const renewAndPoll = async (): Promise<number> => {
    clock.skip(10_000);
    const at = new Date(clock.now() - 600_000);
    await repository.addWriter({ host: 'active', endpoints: [], ttlMs: 180_000, seenAt: at.toISOString() });
    await utimes(dir.file(writerKey({ cluster: 'test', writer: '0'.repeat(16) })), at, at);
    await writers.list();
    await noteFastClock(dir.path, writers.clockAheadMs, clock.now());
    return await readFastClockMs(dir.path, clock.now());
  };
  expect(await renewAndPoll()).toBe(0);
  expect(await renewAndPoll()).toBe(589_000);
  for (const ms of [60_000, -600_000]) expect(await readFastClockMs(dir.path, clock.now() + ms)).toBe(0);
});
