import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import type { TaskRun } from '../tasks/task-run.ts';
import { compareWithFull } from './check-passwords.ts';

test('passwords are read from the planned full without a listing, and are unchecked if it is gone', async ({
  signal,
}) => {
  await using scratch = tempDir();
  writeModelStore(scratch.file('db'), rowsOfHistory([[{ key: 'a', value: Buffer.from('b') }]]));
  const repository = new TestRepository(scratch.file('backups'));
  const key = await repository.addFull(scratch.file('db'));
  // Without a local path, the full snapshot is downloaded and checked, as it would be from a bucket.
  const store = Object.assign(repository.store as object, { localPath: undefined });
  const list = vi.spyOn(repository.store, 'list');
  const cluster = { name: 'test', store: {}, auth: { username: 'root' } };
  const context = { openStore: async () => store, etcd: { accessOf: async () => cluster } };
  const run = {
    task: { spec: { backupName: 'etcd', restore: {} } },
    cluster: () => cluster,
    operator: { context, settings: { operatorScratchBytesMax: Infinity }, signal },
  } as unknown as TaskRun;
  expect(await compareWithFull(run, key), 'authentication is off in that full').toBeUndefined();
  await repository.store.delete([key]);
  expect(await compareWithFull(run, key)).toEqual(new Map([['root', 'unknown']]));
  expect(list).not.toHaveBeenCalled();
});
