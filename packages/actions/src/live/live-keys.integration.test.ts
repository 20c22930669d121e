import { startEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { LiveCluster } from './live-cluster.ts';

test('a deleted key has the versions that etcd still has, and can be given one of them', async () => {
  await using etcd = await startEtcd();
  const access = { endpoints: etcd.endpoints };
  await using cluster = await LiveCluster.open({ read: access, write: access });
  for (const value of ['one', 'two', 'three']) await etcd.etcdctl('put', 'job', value);
  await etcd.etcdctl('del', 'job');
  await etcd.etcdctl('put', 'other', 'later');
  const history = async () => {
    const { versions, begins } = await cluster.keys.history({ key: 'job' });
    return [begins, ...versions.map(({ revision, action }) => `${revision} ${action}`)];
  };
  expect(await history()).toEqual(['created', '5 deleted', '4 changed', '3 changed', '2 created']);
  await etcd.etcdctl('compact', '3');
  expect(await history()).toEqual(['compacted', '5 deleted', '4 changed', '3 changed']);

  const undo = async (revision: number) =>
    await cluster.writes.write([{ key: 'job', expect: 0, put: { revision } }], { reveals: true });
  await expect(undo(2)).rejects.toMatchObject({ code: 'ETCD_COMPACTED' });
  await undo(4);
  expect(await etcd.etcdctl('get', 'job', '--print-value-only')).toBe('three\n');

  // The same server then stands for an OpenShift.
  await etcd.etcdctl('put', '/kubernetes.io/namespaces/default', '{"apiVersion":"v1","kind":"Namespace"}');
  await etcd.etcdctl('put', '/kubernetes.io/configmaps/shop/web', '{}');
  await etcd.etcdctl('put', '/openshift.io/routes/shop/web', '{}');
  await using openShift = await LiveCluster.open({ read: access });
  expect(await openShift.keys.state()).toMatchObject({ hasObjects: true });
  const { items } = await openShift.keys.tree({ by: 'object', node: '', separator: '/', limit: 9 });
  expect(items[0]).toMatchObject({ name: 'shop', keys: 2 });
});
