import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { tempDir, withoutRoot } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { findKubeconfig } from './kube-targets.ts';
import { writerAccess } from './writer-access.ts';

test('the files of a cluster are read as people save them', async () => {
  await using dir = tempDir();
  mkdirSync(dir.file('prod'));
  const endpoints = '\uFEFF# of the house\r\nhttps://a:2379; "https://b:2379"\r\n';
  writeFileSync(dir.file('prod', 'endpoints'), endpoints, 'utf16le');
  writeFileSync(dir.file('prod', 'username'), '\uFEFFwriter\r\n');
  writeFileSync(dir.file('prod', 'password'), 'secret');
  expect(await writerAccess('prod', dir.path)).toEqual({
    endpoints: ['https://a:2379', 'https://b:2379'],
    auth: { username: 'writer', passwordFile: dir.file('prod', 'password') },
  });
  writeFileSync(dir.file('prod', 'endpoints'), Buffer.from('# caf\xE9\nhttps://a:2379\n', 'latin1'));
  expect(await writerAccess('prod', dir.path)).toMatchObject({ endpoints: ['https://a:2379'] });
  writeFileSync(dir.file('prod', 'username'), Buffer.from('#caf\xE9\n', 'latin1'));
  await expect(writerAccess('prod', dir.path)).rejects.toThrow('username, line 1: it is neither valid');
  await expect(writerAccess('test', dir.path)).rejects.toMatchObject({ code: 'ETCD_AUTH' });
});

test('an unreadable file or directory is not taken for a missing one', async () => {
  await using dir = tempDir();
  const file = (name: string): string => dir.file('prod', name);
  mkdirSync(dir.file('prod'));
  for (const name of ['endpoints', 'username']) writeFileSync(file(name), 'a', { mode: 0o644 });
  for (const name of ['tls.key', 'password']) writeFileSync(file(name), 'a', { mode: 0 });
  const read = async (modes: Record<string, number>, work = (): Promise<unknown> => writerAccess('prod', dir.path)) => {
    for (const [name, mode] of Object.entries({ '..': 0o755, ...modes })) chmodSync(file(name), mode);
    using _ = withoutRoot();
    return await work().catch(String);
  };
  // The etcd client reads these files, and names the one that it cannot read.
  expect(await read({ '.': 0o755 })).toMatchObject({
    tls: { keyFile: file('tls.key') },
    auth: { passwordFile: file('password') },
  });
  expect(await read({ username: 0 })).toContain(`cannot read ${file('username')}`);
  expect(await read({ '.': 0 })).toContain(`cannot read ${file('endpoints')}`);
  expect(await read({}, () => findKubeconfig('a', 'prod', dir.path))).toContain(`cannot read ${dir.file('prod')}`);
  chmodSync(dir.file('prod'), 0o755);
});
