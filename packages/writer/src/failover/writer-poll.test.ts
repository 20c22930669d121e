import { utimes } from 'node:fs/promises';
import { encodeWriter, LocalStore, writerKey, type WriterRecord } from '@etcd-ops/core';
import { ManualClock, TestRepository } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { WriterPoll } from './writer-poll.ts';

test('the writers are listed only when the active one ends or misses a renewal', async () => {
  await using dir = tempDir();
  const [store, clock] = [new LocalStore(dir.path), new ManualClock(Date.UTC(2026, 10, 20))];
  const list = vi.spyOn(store, 'list');
  const poll = new WriterPoll('prod', async () => store, clock);
  const renew = async (host: string, state: WriterRecord['state'] = 'writes'): Promise<void> => {
    const [own, now] = [{ cluster: 'prod', writer: host.repeat(16) }, new Date(clock.now())];
    const facts = {
      endpoints: [],
      clusterId: '1',
      timeline: 1,
      since: now.toISOString(),
      seenAt: now.toISOString(),
      ttlMs: 180_000,
    };
    await store.put(writerKey(own), encodeWriter({ version: 1, kind: 'writer', host, state, ...own, ...facts }));
    await utimes(store.localPath(writerKey(own))!, now, now);
  };
  const activeAfter = async (ms: number): Promise<string | undefined> => {
    clock.skip(ms);
    return poll.active(await poll.read())?.record.host;
  };
  for (let polls = 0; polls < 30; polls++) {
    if (polls % 6 === 0) await renew('a');
    expect(await activeAfter(10_000)).toBe('a');
  }
  expect(list).toHaveBeenCalledTimes(1);

  await renew('a', 'ended');
  await renew('b');
  expect(await activeAfter(0)).toBe('b');
  expect(await activeAfter(180_000)).toBe('b');
  expect(await activeAfter(1)).toBeUndefined();
});

test('what a standby saw of etcd is at risk once etcd or the writer falls silent', async () => {
  await using dir = tempDir();
  const repository = new TestRepository(dir.path);
  await repository.addWriter({ host: 'active', endpoints: [], ttlMs: 180_000, silentMs: 0 });
  const clock = new ManualClock(Date.now());
  const poll = new WriterPoll('test', async () => repository.store, clock);
  await poll.list();
  poll.noteHead({ clusterId: 0xabn, revision: 8 });
  expect(poll.headAtRisk()).toBeUndefined();
  await clock.advance(15_000);
  expect(poll.headAtRisk()).toMatchObject({ clusterId: 'ab', revision: 8 });
  await clock.advance(60_000);
  poll.noteHead({ clusterId: 0xabn, revision: 9 });
  expect(poll.headAtRisk()).toMatchObject({ revision: 9 });
});
