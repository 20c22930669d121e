import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createUserKey, ROLES, ROLES_OF_FIRST_VERSION } from '@etcd-ops/bus';
import { findBinary, missingBinary, NATS_VERSIONS, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { natsFiles } from '@etcd-ops/docs';
import { writeNatsConfig, type NatsConfigOptions } from '@etcd-ops/daemon/nats-config';

const DEPLOY = join(import.meta.dirname, '..', '..', '..', 'deploy', 'nats');
/** As released. */
const ROLES_OF_0_2 = [
  ...['scheduler', 'watcher', 'uploader', 'garbage-collector', 'maintainer', 'restorer', 'mirror', 'operator'],
  ...['observer', 'restorer-ops', 'operator-ops', 'reader-ops', 'gateway', 'gateway-writer', 'observer-ops'],
];

const options = (dir: string): NatsConfigOptions => ({ dir, auth: 'nkey', storeDir: '/data', verifyClients: false });

describe.each(NATS_VERSIONS)('nats-server %s', (version) => {
  const binary = findBinary('nats-server', version);
  const check = (path: string, environment: Record<string, string> = {}): void => {
    execFileSync(binary!, ['-t', '-c', path], { stdio: 'pipe', env: { ...process.env, ...environment } });
  };

  test.each(['nkey', 'password'] as const)('accepts the configuration for one server, with %s', async (auth) => {
    await using dir = tempDir();
    await writeNatsConfig({ ...options(dir.path), auth });
    if (binary !== undefined) check(dir.file('nats-server.conf'));
    expect(statSync(dir.file('accounts.conf')).mode & 0o777).toBe(auth === 'nkey' ? 0o644 : 0o600);
    expect(readdirSync(dir.file('users')).toSorted()).toEqual(ROLES.map(({ name }) => name).toSorted());
  });

  test('accepts the configuration for three servers', async (context) => {
    if (binary === undefined) return context.skip(missingBinary('nats-server', version));
    await using dir = tempDir();
    await writeNatsConfig({ ...options(dir.path), node: ['n1=10.0.0.1', 'n2=10.0.0.2', 'n3=10.0.0.3'] });
    for (const name of ['n1', 'n2', 'n3']) check(dir.file(`${name}.conf`));
    expect(readFileSync(dir.file('n2.conf'), 'utf8')).toMatch(
      /routes: \[\s+"nats-route:\/\/routes:([\w-]{32})@10\.0\.0\.1:6222"\s+"nats-route:\/\/routes:\1@10\.0\.0\.3:6222"\s+\]/,
    );
  });

  test('accepts the files of deploy/nats, with passwords from the environment', (context) => {
    if (binary === undefined) return context.skip(missingBinary('nats-server', version));
    const example = natsFiles()['roles.env.example'] ?? '';
    const lines = example.split('\n').filter((line) => line.includes('='));
    const environment = Object.fromEntries(
      lines.map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1).replaceAll("'", '')]),
    );
    check(join(DEPLOY, 'nats-server.conf'), environment);
    // Shows that the file was really read: it is refused without the passwords.
    expect(() => check(join(DEPLOY, 'nats-server.conf'))).toThrow(/variable reference/);
  });

  describe.each(['password', 'nkey'] as const)('the accounts file with %ss', (auth) => {
    const name = `accounts-${auth}.conf`;
    const secrets = (roles: readonly string[]): Record<string, string> =>
      Object.fromEntries(
        roles.map((role) => [
          `ETCD_OPS_NATS_${auth}_${role}`.toUpperCase().replaceAll('-', '_'),
          auth === 'nkey' ? createUserKey().publicKey : '"secret"',
        ]),
      );
    const usersOf = (path: string): Set<string> =>
      new Set([...readFileSync(path, 'utf8').matchAll(/^ +# ([a-z-]+): /gm)].map(([, role]) => role!));

    test('starts with the environment of 0.2 as it is, and has all its users', (context) => {
      if (binary === undefined) return context.skip(missingBinary('nats-server', version));
      check(join(DEPLOY, name), secrets(ROLES_OF_0_2));
      expect(usersOf(join(DEPLOY, name))).toEqual(new Set(ROLES_OF_0_2));
    });

    test('has exactly the users whose secret is set, after enable-roles.sh', async (context) => {
      if (binary === undefined) return context.skip(missingBinary('nats-server', version));
      await using dir = tempDir();
      cpSync(DEPLOY, dir.path, { recursive: true });
      const enable = (roles: readonly string[]): void => {
        const env = { PATH: process.env['PATH'], ...secrets(roles) };
        execFileSync(dir.file('enable-roles.sh'), [dir.file(name)], { env, stdio: 'pipe' });
      };
      for (const roles of [[...ROLES_OF_FIRST_VERSION], ROLES.map((role) => role.name), ['mirror']]) {
        enable(roles);
        check(dir.file(name), secrets(roles));
        expect(usersOf(dir.file(name))).toEqual(new Set(roles));
      }
      expect(() => enable([])).toThrow(/No secret of any role/);
    });
  });
});

test('a second run keeps the secrets, except those to be replaced', async () => {
  await using dir = tempDir();
  const secret = (role: string): string => readFileSync(dir.file('users', role, 'user.nk'), 'utf8');
  await writeNatsConfig(options(dir.path));
  const before = ROLES.map(({ name }) => secret(name));
  const accounts = readFileSync(dir.file('accounts.conf'), 'utf8');
  await writeNatsConfig(options(dir.path));
  expect(readFileSync(dir.file('accounts.conf'), 'utf8')).toBe(accounts);
  await writeNatsConfig({ ...options(dir.path), rotate: ['watcher'] });
  const changed = ROLES.filter(({ name }, index) => secret(name) !== before[index]).map(({ name }) => name);
  expect(changed).toEqual(['watcher']);
  expect(readFileSync(dir.file('accounts.conf'), 'utf8')).not.toContain(secret('watcher').trim());
});

test('a later role whose folder cannot be written gets no user, an earlier one is an error', async () => {
  await using dir = tempDir();
  mkdirSync(dir.file('users'));
  // Nothing can be created in /sys, by root either.
  symlinkSync('/sys', dir.file('users', 'reader-ops'));
  await writeNatsConfig(options(dir.path));
  const accounts = readFileSync(dir.file('accounts.conf'), 'utf8');
  expect(accounts).toContain('# operator-ops:');
  expect(accounts).not.toContain('# reader-ops:');
  rmSync(dir.file('users', 'watcher'), { recursive: true });
  symlinkSync('/sys', dir.file('users', 'watcher'));
  await expect(writeNatsConfig(options(dir.path))).rejects.toMatchObject({ code: 'DISK_FAILED' });
});

test('mistakes are reported before anything is written', async () => {
  await using dir = tempDir();
  const write = (more: Partial<NatsConfigOptions>): Promise<unknown> =>
    writeNatsConfig({ ...options(dir.path), ...more });
  await expect(write({ node: ['n1'] })).rejects.toMatchObject({ code: 'USAGE' });
  await expect(write({ rotate: ['nobody'] })).rejects.toMatchObject({ code: 'USAGE' });
  await expect(write({ tlsCa: '/ca.pem' })).rejects.toMatchObject({ code: 'USAGE' });
  expect(readdirSync(dir.path)).toEqual([]);
});
