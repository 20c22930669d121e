import { readdirSync } from 'node:fs';
import { LocalStore } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { RepositoryRepair } from './repository-repair.ts';

test.each([
  ['before', {}],
  ['during', { chain: {}, newestFull: { key: 'prod/t00000001/full/1.db' } }],
])('nothing is written or queued for a disk that went %s the reading', async (_, found) => {
  await using mountPoint = tempDir();
  const observed = {
    spec: { name: 'prod', store: { provider: 'Local' }, snapshots: { deltaPeriodMs: 0 } },
    store: new LocalStore(mountPoint.path),
    line: {},
    inventory: { cluster: 'prod', timelines: [] },
    backups: { ...found, record: 'missing' },
  };
  // Without a bus, any step of a repair throws.
  expect(await new RepositoryRepair({} as never).reconcile(observed as never)).toBe(false);
  expect(readdirSync(mountPoint.path)).toEqual([]);
});
