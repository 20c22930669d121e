import {
  BoltFile,
  hashKV,
  parseInitialCluster,
  planRestore,
  readInventory,
  restore,
  type Identities,
} from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import type { TestEtcd } from '@etcd-ops/test-kit';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { CLUSTER, type UploaderFixture } from './uploader-fixture.ts';

export async function liveHash(etcd: TestEtcd): Promise<{ hash: number; revision: number; compactRevision: number }> {
  await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
  const member = cluster.members()[0]!;
  await member.linearizableRead();
  return await member.hashKV(0);
}

/** Restores a revision from the repository alone, and hashes it in the same way as etcd does. */
export async function restoredHash(
  fixture: Pick<UploaderFixture, 'store' | 'dir'>,
  witness: { revision: number; compactRevision: number },
  identities?: Identities,
): Promise<number> {
  const plan = planRestore(await readInventory(fixture.store, CLUSTER), {
    kind: 'revision',
    revision: witness.revision,
  });
  const dataDir = fixture.dir.file(`restored-${randomUUID()}`);
  await restore({
    store: fixture.store,
    plan,
    identities,
    dataDirs: [{ member: 'm1', dataDir }],
    initialCluster: parseInitialCluster('m1=http://127.0.0.1:1'),
    token: 't',
    keepHistory: { kind: 'all' },
  });
  using file = BoltFile.open(join(dataDir, 'member', 'snap', 'db'));
  return (await hashKV(file, witness)).hash;
}
