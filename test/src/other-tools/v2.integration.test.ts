import { undescribedPaths } from '@etcd-ops/docs';
import { findBinary, freePorts, missingBinary, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCli } from '../fixture/index.ts';

test('snapshot warns of v2 keys, export shows them, and migrate writes them into v3 once', async (context) => {
  if (findBinary('etcd', '3.5') === undefined) return context.skip(missingBinary('etcd', '3.5'));
  await using dir = tempDir();
  const dataDir = dir.file('m1.etcd');
  await using etcd = await startEtcd({ version: '3.5', dataDir, extraFlags: ['--enable-v2'] });
  const put = async (key: string, value: string): Promise<void> => {
    const body = new URLSearchParams({ value });
    expect((await fetch(`${etcd.endpoint}/v2/keys${key}`, { method: 'PUT', body })).ok).toBe(true);
  };
  await put('/app/name', 'shop');
  await put('/app/taken', 'of v2');
  await etcd.etcdctl('put', '/app/taken', 'of v3');
  const run = async (...args: string[]): Promise<{ document: Record<string, unknown>; stderr: string }> => {
    const told = await runCli([...args, '-o', 'json']);
    expect(told.stdout, told.stderr).not.toBe('');
    return { document: JSON.parse(told.stdout) as Record<string, unknown>, stderr: told.stderr };
  };
  const reach = ['--endpoints', etcd.endpoint];

  // The first member is down.
  const [closed] = await freePorts(1);
  const members = ['--endpoints', `http://127.0.0.1:${closed},${etcd.endpoint}`];
  const backup = await run('snapshot', '--once', '--bucket', dir.file('bak'), '--cluster-name', 'prod', ...members);
  expect(backup.stderr).toContain('The member holds keys of the old v2 API, which no backup includes');
  const { document } = await run('v2', 'export', dataDir);
  expect(undescribedPaths('v2', document)).toEqual([]);
  expect(document).toMatchObject({ keys: [{ key: '/app/name', value: 'shop' }, { key: '/app/taken' }] });

  const first = await run('v2', 'migrate', dataDir, ...reach);
  expect(undescribedPaths('v2', first.document)).toEqual([]);
  expect(first.document).toMatchObject({ written: 1, different: ['/app/taken'] });
  expect(await etcd.etcdctl('get', '/app/', '--prefix', '--print-value-only')).toBe('shop\nof v3\n');
  expect((await run('v2', 'migrate', dataDir, ...reach)).document).toMatchObject({ written: 0, present: 1 });
});
