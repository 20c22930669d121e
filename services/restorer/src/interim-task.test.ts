import { mkdirSync } from 'node:fs';
import type { ClusterSpec } from '@etcd-ops/bus';
import { BoltFile, hashKV, STORED_PLAIN } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { testLogger } from '@etcd-ops/service-kit/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runInterimTask } from './interim-task.ts';

const ROWS = rowsOfHistory(Array.from({ length: 8 }, (_, at) => [{ key: 'a', value: Buffer.from(String(at)) }]));

test('an interim full has exactly the history that the cluster has kept', async ({ signal }) => {
  await using dir = tempDir();
  const repository = new TestRepository(dir.file('store'));
  const { store } = repository;
  writeModelStore(dir.file('full'), ROWS.slice(0, 2));
  await repository.addFull(dir.file('full'), { member: {}, manifest: { capturedBy: 'a' } });
  await repository.addDelta(ROWS.slice(2));
  mkdirSync(dir.file('scratch'));
  const fullsAfterTask = async () => {
    await runInterimTask({
      spec: { name: 'test' } as ClusterSpec,
      store,
      scratchDir: dir.file('scratch'),
      identities: undefined,
      packing: STORED_PLAIN,
      logger: testLogger('restorer'),
      context: { signal, progress: () => undefined },
    });
    return (await repository.inventory()).timelines[0]!.fulls;
  };
  expect(await fullsAfterTask(), 'no compaction is known').toHaveLength(1);

  await repository.addFacts([{ revision: 8, compactRevision: 6, databaseBytes: 1 }]);
  const [, interim] = await fullsAfterTask();
  expect(interim?.manifest).toMatchObject({ revision: 9, compactRevision: 6, interim: true, capturedBy: 'a' });
  writeModelStore(dir.file('cluster'), ROWS.slice(4), { finished: 6, scheduled: 6 });
  using expected = BoltFile.open(dir.file('cluster'));
  using stored = BoltFile.open(dir.file(`store/${interim!.key}`));
  expect((await hashKV(stored, { signal })).hash).toBe((await hashKV(expected, { signal })).hash);
  expect(await fullsAfterTask()).toHaveLength(2);
});
