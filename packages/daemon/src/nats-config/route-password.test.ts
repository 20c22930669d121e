import { cpSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { writeNatsConfig, type NatsConfigOptions } from './write-nats-config.ts';

const SINGLE = { auth: 'nkey', storeDir: '/data', verifyClients: false } as const;
/** Writes what etcd-ops 0.11 wrote by default. */
const OPEN = { routePassword: false };

/** Configures three nodes, and returns the password that all of them require and send. */
async function configure(dir: string, options: Partial<NatsConfigOptions> = {}): Promise<string | undefined> {
  const { hasOpenRoutes } = await writeNatsConfig({ ...SINGLE, dir, node: ['n1=a', 'n2=b', 'n3=c'], ...options });
  const text = ['n1', 'n2', 'n3'].map((name) => readFileSync(join(dir, `${name}.conf`), 'utf8')).join('');
  const found = [...text.matchAll(/(?:password: "|\/\/routes:)([\w-]+)/g)].map(([, password]) => password);
  expect(found).toEqual(hasOpenRoutes ? [] : Array.from({ length: 9 }, () => found[0]));
  return found[0];
}

test.for<Partial<NatsConfigOptions>>([{}, { auth: 'password' }, { tlsCa: '/ca', tlsCert: '/cert', tlsKey: '/key' }])(
  'a new cluster gets a private password of its own, and keeps it: %j',
  async (options) => {
    await using dir = tempDir();
    const password = await configure(dir.file('a'), options);
    expect(password).toMatch(/^.{32,}$/);
    expect(statSync(dir.file('a', 'n1.conf')).mode & 0o777).toBe(0o600);
    expect(await configure(dir.file('b'), options)).not.toBe(password);
    expect(await configure(dir.file('a'), { ...options, rotate: ['watcher'] })).toBe(password);
    expect(await configure(dir.file('c'), { ...options, usersDir: dir.file('a', 'users') })).toBe(password);
    rmSync(dir.file('a', 'users', 'routes'), { recursive: true });
    expect(await configure(dir.file('a'), options)).toBe(password);
  },
);

test('an existing cluster without a password gets one only on request', async () => {
  await using dir = tempDir();
  await writeNatsConfig({ ...SINGLE, dir: dir.file('a') });
  await configure(dir.file('a'), OPEN);
  expect(await configure(dir.file('a'))).toBeUndefined();
  expect(await configure(dir.file('empty'), { usersDir: dir.file('a', 'users') })).toBeUndefined();
  const password = await configure(dir.file('a'), { routePassword: true });
  expect(password).toBeDefined();
  expect(await configure(dir.file('a'))).toBe(password);
  await configure(dir.file('a'), OPEN);
  expect(await configure(dir.file('a'))).toBeUndefined();
});

test.for(['a single server', 'an open cluster'])('nodes with copies of %s agree on a new password', async (origin) => {
  await using dir = tempDir();
  const isSingle = origin === 'a single server';
  await (isSingle ? writeNatsConfig({ ...SINGLE, dir: dir.file('a') }) : configure(dir.file('a'), OPEN));
  cpSync(dir.file('a'), dir.file('b'), { recursive: true });
  const options = isSingle ? {} : { routePassword: true };
  const password = await configure(dir.file('a'), options);
  expect(password).toBeDefined();
  expect(await configure(dir.file('b'), options)).toBe(password);
});
