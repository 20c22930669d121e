import { startEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { LiveCluster } from './live-cluster.ts';

test('undoing the deletion of a prefix leaves out keys that another client deleted before', async () => {
  await using etcd = await startEtcd();
  const access = { endpoints: etcd.endpoints };
  await using cluster = await LiveCluster.open({ read: access, write: access });
  for (const key of ['jobs/a', 'jobs/b']) await etcd.etcdctl('put', key, 'waits');
  const { revision, keys, canUndo } = await cluster.writes.prefix('jobs/', { reveals: true });
  expect([keys, canUndo]).toEqual([2, true]);
  await etcd.etcdctl('del', 'jobs/a');
  const answer = await cluster.writes.deletePrefix({ prefix: 'jobs/', revision }, { reveals: true });
  expect(answer).toMatchObject({ outcome: 'done', keys: 1, undo: [{ key: 'jobs/b', expect: 0 }] });
  if (answer.outcome !== 'done') return;
  expect(await cluster.writes.write(answer.undo, { reveals: true })).toMatchObject({ outcome: 'done' });
  expect(await etcd.etcdctl('get', 'jobs/', '--prefix', '--print-value-only')).toBe('waits\n');
});

test('old values of Secrets are not returned to users who may write but not read them', async () => {
  await using etcd = await startEtcd();
  const access = { endpoints: etcd.endpoints };
  await using cluster = await LiveCluster.open({ read: access, write: access });
  for (const name of ['a', 'b']) await etcd.etcdctl('put', `app/secrets/${name}`, 'geheim');
  const options = { reveals: false };
  const written = await cluster.writes.write([{ key: 'app/secrets/a', expect: 2, put: { text: 'new' } }], options);
  expect(written).toMatchObject({ outcome: 'done', undo: [] });
  const { revision, canUndo } = await cluster.writes.prefix('app/', options);
  expect(canUndo).toBe(false);
  const deleted = await cluster.writes.deletePrefix({ prefix: 'app/', revision }, options);
  expect(deleted).toMatchObject({ outcome: 'done', keys: 2, undo: [] });
  await etcd.etcdctl('put', 'backup/db', '{"apiVersion":"v1","kind":"Secret","data":{"password":"geheim"}}');
  const copy = await cluster.writes.write([{ key: 'backup/db', expect: 6 }], options);
  expect(copy).toMatchObject({ outcome: 'done', undo: [] });
});
