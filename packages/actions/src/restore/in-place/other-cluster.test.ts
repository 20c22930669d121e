import { parseInitialCluster } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { applyClusterRestore } from '../apply-restore.ts';
import { planClusterRestore } from '../plan-restore.ts';
import { refuseOtherCluster } from './other-cluster.ts';
import { openStoppedMember } from './stopped-member.ts';

test('a directory with a new cluster id may be replaced only from the backups that it was restored from', async () => {
  await using scratch = tempDir();
  writeModelStore(scratch.file('full'), rowsOfHistory([[{ key: 'k' }]]));
  const planFrom = async (clusterId: string) => {
    const repository = new TestRepository(scratch.file(clusterId));
    await repository.addFull(scratch.file('full'), { manifest: { clusterId } });
    const backups = { kind: 'repository' as const, store: repository.store, inventory: await repository.inventory() };
    return await planClusterRestore({ to: { kind: 'latest' } }, { backups });
  };
  const [own, other] = [await planFrom('1f'), await planFrom('2f')];
  const dataDir = scratch.file('data');
  const initialCluster = parseInitialCluster('a=http://a.invalid:2380');
  await applyClusterRestore(own, { dataDirs: [{ member: 'a', dataDir }], initialCluster, token: 'new' });
  await using old = await openStoppedMember({ dataDir }, { isPreview: true });

  expect(() => refuseOtherCluster(own, old)).not.toThrow();
  expect(() => refuseOtherCluster(other, old)).toThrow('but the backups belong to 2f');
  expect(() => refuseOtherCluster(own, { ...old, provenance: undefined })).toThrow('but the backups belong to 1f');
});
