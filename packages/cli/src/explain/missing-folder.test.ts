import { mkdirSync } from 'node:fs';
import { EtcdOpsError } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { explainByFolder } from './missing-folder.ts';

test('the name of a cluster whose repository is there is not suggested in its own place', async () => {
  await using dir = tempDir();
  mkdirSync(dir.file('prod', 't00000001'), { recursive: true });
  const error = new EtcdOpsError('NO_BACKUP', { message: 'There is no full' });
  const explained = (clusterName: string): unknown =>
    explainByFolder(error, { storageProvider: 'Local', bucket: dir.path, clusterName });
  expect(explained('prod')).toBe(error);
  expect(explained('prd')).toMatchObject({ remedy: expect.stringContaining('--cluster-name prod?') as string });
});
