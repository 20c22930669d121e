import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { missingBinary, startEtcd, tempDir } from '@etcd-ops/local-servers';
import { distinctEtcdVersions, programMain } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';

const MAIN = programMain();
const run = promisify(execFile);

async function get(args: readonly string[]): Promise<string> {
  const { stdout } = await run(process.execPath, [MAIN, 'get', ...args], { encoding: 'latin1', maxBuffer: 2 ** 27 });
  return stdout;
}

/** Removes the header, which names a member of a cluster; a backup has none. */
function pairsOf(json: string): unknown {
  const { header: _, ...rest } = JSON.parse(json) as Record<string, unknown>;
  return rest;
}

test('prints the same bytes as etcdctl', async (context) => {
  const version = distinctEtcdVersions().at(-1);
  if (version === undefined) return context.skip(missingBinary('etcd'));
  await using etcd = await startEtcd({ version });
  const files = tempDir('etcd-ops-get-');
  try {
    const lease = /lease (\w+)/.exec(await etcd.etcdctl('lease', 'grant', '600'))![1]!;
    const values = ['plain', '', 'two\nlines', 'é世\u{1F600}\u202e\u2028\u00a0', String.raw`q"\ `, '\u0007\u001b[31m'];
    for (const [index, value] of values.entries()) await etcd.etcdctl('put', `/app/${index}`, '--', value);
    await etcd.etcdctl('put', '/app/leased', 'x', `--lease=${lease}`);
    await etcd.etcdctl('put', '/app/0', 'changed');
    await etcd.etcdctl('del', '/app/1');
    await etcd.etcdctl('put', '/other', 'y');
    const file = files.file('snapshot.db');
    await etcd.etcdctl('snapshot', 'save', file);
    const source = ['--from-file', file, '--cache-dir', files.file('cache')];
    const lines = [
      ['/app/0'],
      ['/app/0', '--rev=2'],
      ['/app/', '--prefix', '--keys-only'],
      ['/app/', '--prefix', '--print-value-only'],
      ['/app/', '--prefix', '--hex'],
      ['/app/', '--prefix', '--sort-by=MODIFY', '--order=DESCEND', '--limit=3'],
      ['/app/2', '/app/4'],
      ['/app/4', '--from-key'],
      ['', '--prefix', '--rev=7'],
    ];
    for (const line of lines) {
      const expected = Buffer.from(await etcd.etcdctl('get', ...line)).toString('latin1');
      expect(await get([...line, ...source]), line.join(' ')).toBe(expected);
    }
    for (const line of [['/app/', '--prefix'], ['/app/', '--prefix', '--limit=2', '--keys-only'], ['/app/1']]) {
      expect(pairsOf(await get([...line, '-w', 'json', ...source]))).toEqual(
        pairsOf(await etcd.etcdctl('get', ...line, '-w', 'json')),
      );
    }
    const live = ['--live', '--endpoints', etcd.endpoint];
    for (const line of [
      ['/app/', '--prefix'],
      ['/app/', '--prefix', '--order=DESCEND', '--limit=3'],
    ]) {
      expect(await get([...line, ...live])).toBe(Buffer.from(await etcd.etcdctl('get', ...line)).toString('latin1'));
    }
    const fields = Buffer.from(await etcd.etcdctl('get', '/app/', '--prefix', '-w', 'fields')).toString('latin1');
    const own = await get(['--prefix', '/app/', '-w', 'fields', ...source]);
    expect(own.slice(own.indexOf('"Key"'))).toBe(fields.slice(fields.indexOf('"Key"')));
  } finally {
    await files.remove();
  }
});

test('prints Kubernetes objects as kubectl does, and reports those that are encrypted at rest', async (context) => {
  const version = distinctEtcdVersions().at(-1);
  if (version === undefined) return context.skip(missingBinary('etcd'));
  await using etcd = await startEtcd({ version });
  const files = tempDir('etcd-ops-get-');
  try {
    const widget = (name: string): string =>
      `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"${name}","namespace":"shop"},"spec":{"id":12345678901234567890}}`;
    for (const name of ['one', 'two']) {
      await etcd.etcdctl('put', `/registry/example.com/widgets/shop/${name}`, widget(name));
    }
    await etcd.etcdctl('put', '/registry/example.com/widgets/other/one', widget('one'));
    await etcd.etcdctl('put', '/registry/secrets/shop/token', 'k8s:enc:aescbc:v1:key1:xxxxxxxxxxxxxxxx');
    const file = files.file('snapshot.db');
    await etcd.etcdctl('snapshot', 'save', file);
    const source = ['--from-file', file, '--cache-dir', files.file('cache')];
    const yaml = await get([
      '-n',
      'shop',
      '--kind',
      'widgets.example.com',
      '--object-name',
      'two',
      '-o',
      'yaml',
      ...source,
    ]);
    expect(yaml.split('\n')).toEqual([
      ...['apiVersion: example.com/v1', 'kind: Widget', 'metadata:', '  name: two', '  namespace: shop'],
      ...['  resourceVersion: "3"', 'spec:', '  id: 12345678901234567890', ''],
    ]);
    const all = await run(process.execPath, [MAIN, 'get', '--namespace', 'shop', '-o', 'json', ...source]);
    expect(JSON.parse(all.stdout)).toMatchObject({ kind: 'List', items: [{ kind: 'Widget' }, { kind: 'Widget' }] });
    expect(all.stderr).toContain('/registry/secrets/shop/token is encrypted at rest (aescbc, key key1)');
    await expect(get(['--namespace', 'shop', '--kind', 'widgit', ...source])).rejects.toThrow('Did you mean widgets?');
    const none = await run(process.execPath, [MAIN, 'get', '--namespace', 'shop', '--kind', 'cm', ...source]);
    expect(none).toMatchObject({ stdout: '', stderr: 'etcd-ops: No such object at revision 5\n' });
    expect(await get(['--namespace', 'shop', '--count-only', ...source])).toBe('3\n');
    await expect(get(['/a', '--namespace', 'shop', ...source])).rejects.toThrow(
      'The key /a and Kubernetes objects cannot be selected together',
    );
  } finally {
    await files.remove();
  }
});
