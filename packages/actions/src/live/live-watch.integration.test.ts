import type { LiveChanges } from './schemas/live-admin.ts';
import { startEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { LiveCluster } from './live-cluster.ts';

test('a browser that comes back after a compaction learns of the gap, and sees what follows', async () => {
  await using etcd = await startEtcd();
  await using cluster = await LiveCluster.open({ read: { endpoints: etcd.endpoints } });
  for (const value of ['1', '2', '3']) await etcd.etcdctl('put', 'a', value);
  await etcd.etcdctl('compact', '4');
  const stop = new AbortController();
  const seen: LiveChanges[] = [];
  for await (const { data } of cluster.watch({ prefix: '', after: '1', signal: stop.signal })) {
    seen.push(data);
    if (seen.length === 2) await etcd.etcdctl('put', 'a', '4');
    if (seen.length === 3) break;
  }
  expect(seen).toMatchObject([
    { revision: 1, isGap: false },
    { revision: 4, isGap: true },
    { revision: 5, isGap: false, changes: [{ key: 'a', text: '4', action: 'changed' }] },
  ]);
});

test('a browser that comes back to a cluster with a lower revision learns of the gap, and sees what follows', async () => {
  await using etcd = await startEtcd();
  await using cluster = await LiveCluster.open({ read: { endpoints: etcd.endpoints } });
  const seen: LiveChanges[] = [];
  for await (const { data } of cluster.watch({ prefix: '', after: '900', signal: new AbortController().signal })) {
    if (seen.push(data) === 2) break;
    await etcd.etcdctl('put', 'a', '1');
  }
  expect(seen).toMatchObject([{ revision: 1, isGap: true }, { changes: [{ key: 'a' }] }]);
});

test('a user may watch the keys of their role, also after a refused watch of all', async () => {
  await using etcd = await startEtcd();
  for (const line of [
    'user add root:geheim',
    'user grant-role root root',
    'role add app',
    'role grant-permission app readwrite app/ --prefix=true',
    'user add ann:geheim',
    'user grant-role ann app',
    'auth enable',
  ]) {
    await etcd.etcdctl(...line.split(' '));
  }
  const auth = { username: 'ann', password: 'geheim' };
  await using cluster = await LiveCluster.open({ read: { endpoints: etcd.endpoints, auth } });
  const { signal } = new AbortController();
  const all = cluster.watch({ prefix: '', after: undefined, signal })[Symbol.asyncIterator]();
  await expect(all.next()).rejects.toMatchObject({ code: 'ETCD_AUTH' });
  const seen: LiveChanges[] = [];
  for await (const { data } of cluster.watch({ prefix: 'app/', after: undefined, signal })) {
    seen.push(data);
    if (seen.length === 2) break;
    await etcd.etcdctl('--user=ann:geheim', 'put', 'app/a', '1');
  }
  expect(seen[1]).toMatchObject({ changes: [{ key: 'app/a', text: '1', action: 'created' }] });
});

test('no part of a Secret is shown without being asked for, whatever prefix the API servers use', async () => {
  await using etcd = await startEtcd();
  await using cluster = await LiveCluster.open({ read: { endpoints: etcd.endpoints } });
  const key = '/registry-blue/secrets/shop/db';
  const secret = (password: string): string => JSON.stringify({ kind: 'Secret', data: { password } });
  const seen: LiveChanges[] = [];
  for await (const { data } of cluster.watch({ prefix: '', after: undefined, signal: new AbortController().signal })) {
    seen.push(data);
    if (seen.length === 3) break;
    await etcd.etcdctl('put', key, secret(`geheim${seen.length}`));
  }
  const history = await cluster.keys.history({ key });
  const value = await cluster.keys.value({ key }, { reveals: false });
  expect([history.versions.length, value.isHidden]).toEqual([2, true]);
  expect(JSON.stringify([seen, history, value])).not.toContain('geheim');
});
