import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { distinctEtcdVersions, missingBinary, programMain, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';

const MAIN = programMain();
const execute = promisify(execFile);

interface Answer {
  returns: { name: string; orphaned: boolean }[];
  leftOut: { name: string; reason: string }[];
  written?: number;
  exitCode: number;
}

const configMap = (name: string, metadata: object = {}): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name, namespace: 'shop', uid: `uid-of-${name}`, ...metadata },
    data: { a: 'b' },
  });

test('objects that would be collected or could not be decrypted return only on request', async (ctx) => {
  const version = distinctEtcdVersions().at(-1);
  if (version === undefined) return ctx.skip(missingBinary('etcd'));
  await using dir = tempDir();
  await using etcd = await startEtcd({ version });
  const owner = { apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid: 'uid-of-owner' };
  const stored = {
    'namespaces/shop': JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', uid: 'n' } }),
    'configmaps/shop/plain': configMap('plain'),
    'configmaps/shop/owned': configMap('owned', { ownerReferences: [owner] }),
    'secrets/shop/lost-key': 'k8s:enc:aescbc:v1:old:0123456789abcdef',
    'secrets/shop/live': 'k8s:enc:aescbc:v1:new:0123456789abcdef',
    'configmaps/shop/live': configMap('live'),
  };
  for (const [key, value] of Object.entries(stored)) await etcd.etcdctl('put', `/registry/${key}`, '--', value);
  const file = dir.file('snapshot.db');
  await etcd.etcdctl('snapshot', 'save', file);
  const deleted = ['configmaps/shop/plain', 'configmaps/shop/owned', 'secrets/shop/lost-key'];
  for (const key of deleted) await etcd.etcdctl('del', `/registry/${key}`);
  const undelete = async (...args: string[]): Promise<Answer> => {
    const source = ['--from-file', file, '--revision', '7', '--cache-dir', dir.file('cache')];
    const reach = ['--endpoints', etcd.endpoint, '--namespace', 'shop', '--yes', '-o', 'json'];
    const ended = await execute(process.execPath, [MAIN, 'undelete', ...source, ...reach, ...args]).then(
      ({ stdout }) => ({ code: 0, stdout }),
      (error: unknown) => error as { code: number; stdout: string },
    );
    return { ...(JSON.parse(ended.stdout) as Answer), exitCode: ended.code };
  };
  const read = async (key: string): Promise<string> =>
    (await etcd.etcdctl('get', `/registry/${key}`, '--print-value-only')).trimEnd();

  const first = await undelete();
  expect(first).toMatchObject({ returns: [{ name: 'plain', orphaned: false }], written: 1, exitCode: 8 });
  expect(first.leftOut.map(({ name, reason }) => `${name} ${reason}`).toSorted()).toEqual([
    'lost-key encryption-key',
    'owned no-owner',
  ]);
  expect(await read('configmaps/shop/plain')).toBe(stored['configmaps/shop/plain']);

  const second = await undelete('--orphans', '--accept', 'encryption-key=old');
  expect(second.returns.map(({ name, orphaned }) => `${name} ${orphaned}`).toSorted()).toEqual([
    'lost-key false',
    'owned true',
  ]);
  expect(JSON.parse(await read('configmaps/shop/owned'))).toEqual(JSON.parse(configMap('owned')));
  expect(await read('secrets/shop/lost-key')).toBe(stored['secrets/shop/lost-key']);
  expect(await undelete('--orphans')).toMatchObject({ returns: [], leftOut: [], exitCode: 0 });
});
