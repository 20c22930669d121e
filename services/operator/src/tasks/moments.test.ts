import { createPin } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { momentFields } from './moments.ts';
import type { TaskRun } from './task-run.ts';

test('a pin stands for its revision on its own timeline, and a time is given in UTC', async () => {
  await using scratch = tempDir();
  const repository = new TestRepository(scratch.path);
  const { store } = repository;
  writeModelStore(scratch.file('db'), rowsOfHistory(['a', 'b'].map((key) => [{ key, valueBytes: 1 }])), {});
  const run = {
    operator: { context: { openStore: async () => store } },
    task: { spec: { backupName: 'etcd' } },
    cluster: () => ({ name: 'test' }),
  } as unknown as TaskRun;
  const ids: string[] = [];
  for (const timeline of [1, 2]) {
    await repository.addFull(scratch.file('db'), { timeline });
    const target = { kind: 'revision', revision: 3, timeline } as const;
    ids.push((await createPin(store, { cluster: 'test', target, reason: 'a test', nowMs: Date.now() })).record.id);
  }
  for (const [index, id] of ids.entries()) {
    for (const pin of [id, id.slice(-8)]) {
      expect(await momentFields(run, { pin })).toEqual({ timeline: index + 1, revision: 3 });
    }
    await expect(momentFields(run, { pin: id.slice(-7) })).rejects.toThrow('has no pin');
  }
  const moment = { time: '2026-01-01T08:00:00+08:00', timeline: 1 };
  expect(await momentFields(run, moment)).toEqual({ time: '2026-01-01T00:00:00.000Z', timeline: 1 });
});
