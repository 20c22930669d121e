import { writeFile } from 'node:fs/promises';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { readAccessConfig, readClientSecret, readSessionKey } from './access-config.ts';

test('absent settings have defaults, and paths are relative to it', async () => {
  await using scratch = tempDir();
  const path = scratch.file('access.yaml');
  await writeFile(path, '{}\n');
  expect(await readAccessConfig(path)).toMatchObject({ listen: '127.0.0.1:8080', idle: 3_600_000, proxies: [] });
  await writeFile(path, '\uFEFFusersFile: people.json\r\nproxies: [10.0.0.0/8, "::1"]\r\nidle: 30m\r\n');
  const read = await readAccessConfig(path);
  expect(read).toMatchObject({
    usersFile: scratch.file('people.json'),
    idle: 1_800_000,
    proxies: ['10.0.0.0/8', '::1'],
  });
});

test('every mistake is named, with its place', async () => {
  await using scratch = tempDir();
  const path = scratch.file('access.yaml');
  await writeFile(
    path,
    'listen: everywhere\nproxies: [proxy]\nidel: 1h\noidc: { issuer: login, clientId: x, grants: [{ role: boss }] }\n',
  );
  const problem = await readAccessConfig(path).catch(String);
  for (const part of ['listen must be', 'proxies.0 must be', 'idel', 'oidc.issuer', 'oidc.grants.0.role']) {
    expect(problem).toContain(part);
  }
  await writeFile(path, 'oidc: { issuer: "https://login.example", clientId: x, grants: [] }\n');
  await expect(readAccessConfig(path)).rejects.toThrow('url is required for oidc');
  await writeFile(path, 'listen: [');
  await expect(readAccessConfig(path)).rejects.toThrow('are not valid');
});

test('an empty file is refused, and odd blanks are read as in other settings files', async () => {
  await using scratch = tempDir();
  const path = scratch.file('access.yaml');
  for (const text of ['', '# listen: 127.0.0.1:25620\n', '---\n']) {
    await writeFile(path, text);
    await expect(readAccessConfig(path)).rejects.toThrow('is empty');
  }
  await writeFile(path, 'listen:\u00A0127.0.0.1:25620\nidle：2h\n');
  expect(await readAccessConfig(path)).toMatchObject({ listen: '127.0.0.1:25620', idle: 7_200_000 });
});

test('the client secret must be text, whereas the session key may be any bytes', async () => {
  await using scratch = tempDir();
  const path = scratch.file('secret');
  await writeFile(path, '\uFEFFgeheim\r\n', 'utf16le');
  expect(await readClientSecret(path)).toBe('geheim');
  await writeFile(path, 'geh\xE9im\0', 'latin1');
  await expect(readClientSecret(path)).rejects.toMatchObject({ code: 'CONFIG_INVALID' });
  expect(await readSessionKey(path, 4)).toBe('geh\uFFFDim\0');
});
