import { execFile } from 'node:child_process';
import { createCipheriv } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import {
  COMMAND_VARIABLES,
  distinctEtcdVersions,
  missingBinary,
  programMain,
  startEtcd,
  tempDir,
} from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';

const KEY = '/registry/secrets/shop/db';
const [OLD, NEW] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];

function sealed(secret: Buffer, password: string): Buffer {
  const object = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db' }, stringData: { password } };
  const iv = Buffer.alloc(16, 7);
  const cipher = createCipheriv('aes-256-cbc', secret, iv);
  return Buffer.concat([
    Buffer.from('k8s:enc:aescbc:v1:key1:'),
    iv,
    cipher.update(JSON.stringify(object)),
    cipher.final(),
  ]);
}

const configOf = (secret: string): string => `kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - aescbc: { keys: [{ name: key1, secret: ${secret} }] }
`;

test('get, diff and history decrypt values, and fail for those that stay encrypted', async (context) => {
  const version = distinctEtcdVersions().at(-1);
  if (version === undefined) return context.skip(missingBinary('etcd'));
  await using dir = tempDir();
  await using etcd = await startEtcd({ version });
  for (const value of [sealed(OLD, 'first'), sealed(NEW, 'second')]) {
    const body = JSON.stringify({ key: Buffer.from(KEY).toString('base64'), value: value.toString('base64') });
    expect((await fetch(`${etcd.endpoint}/v3/kv/put`, { method: 'POST', body })).ok).toBe(true);
  }
  await etcd.etcdctl('snapshot', 'save', dir.file('snapshot.db'));
  const secrets = { old: OLD.toString('base64'), new: NEW.toString('base64'), short: 'c2VjcmV0' };
  for (const [name, secret] of Object.entries(secrets)) await writeFile(dir.file(name), configOf(secret));
  const run = (args: string[], ...configs: string[]) =>
    new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
      const source = [
        '--from-file',
        dir.file('snapshot.db'),
        ...configs.flatMap((name) => ['--encryption-config', dir.file(name)]),
      ];
      const env = { ...process.env, ...COMMAND_VARIABLES, XDG_CACHE_HOME: dir.file('cache'), LC_ALL: 'C' };
      execFile(process.execPath, [programMain(), ...args, ...source], { env }, (error, stdout, stderr) =>
        resolve({ code: error?.code ?? 0, stdout, stderr }),
      );
    });

  const get = ['get', '-n', 'shop', '-o', 'yaml'];
  expect(await run(get, 'new')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('password: second') as string,
  });
  for (const args of [
    ['diff', '2', '3', '--values'],
    ['history', KEY, '--diff'],
  ]) {
    expect((await run(args, 'new', 'old')).stdout).toMatch(/- +password: first\n +\+ +password: second/);
  }
  const outdated = await run(get, 'old');
  expect([outdated.code, outdated.stdout]).toEqual([2, '']);
  expect(outdated.stderr).toContain(`can decrypt 1 value, such as the value of ${KEY}`);
  const { stderr } = await run(get, 'short');
  expect(stderr).toContain('resources[0].providers[0].aescbc.keys[0].secret must be 32 bytes in base64');
  expect(stderr).not.toContain(secrets.short);
});
