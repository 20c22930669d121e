import { startEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { LiveCluster } from './live-cluster.ts';

test('renews a lease, and says so when it has ended', async () => {
  await using etcd = await startEtcd();
  const access = { endpoints: etcd.endpoints };
  await using cluster = await LiveCluster.open({ read: access, write: access });
  const { id } = await cluster.leases.act({ action: 'grant', ttl: 600 });
  expect(await cluster.leases.act({ action: 'renew', id })).toEqual({ id });
  await cluster.leases.act({ action: 'revoke', id });
  await expect(cluster.leases.act({ action: 'renew', id })).rejects.toThrow('requested lease not found');
});
