import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';

const PROGRAM = process.env['ETCD_OPS_TEST_PROGRAM'];
/** A name from each library that takes longer to load than a small command takes. */
const LIBRARIES = {
  nats: 'NatsConnectionImpl',
  yaml: 'YAMLParseError',
  grpc: 'ResolvingLoadBalancer',
  zodLocales: 'zod/v4/locales/ar.js',
  azure: 'x-ms-blob-type',
  google: 'BaseExternalAccountClient',
};

/** Returns the libraries in the chunks that a command loads: its cache file holds the source of exactly those. */
async function librariesOf(program: string, args: readonly string[]): Promise<string[]> {
  await using scratch = tempDir();
  const env = { NODE_COMPILE_CACHE: scratch.file('cache'), XDG_STATE_HOME: scratch.path };
  const storeFlags = ['--bucket', scratch.path, '--cluster-name', 'none'];
  spawnSync(process.execPath, [program, ...args, ...storeFlags], { env, cwd: scratch.path });
  const lib = dirname(program);
  const code = readFileSync(join(env.NODE_COMPILE_CACHE, 'etcd-ops', basename(dirname(lib)), args[0]!), 'latin1');
  return Object.entries(LIBRARIES)
    .filter(([, name]) => code.includes(name))
    .map(([library]) => library);
}

test.for([
  { args: ['list'], loads: [] },
  { args: ['restore'], loads: [] },
  { args: ['get', '/key'], loads: [] },
  { args: ['history', '/key'], loads: [] },
  { args: ['usage'], loads: [] },
  { args: ['diff', '1', '2'], loads: [] },
  { args: ['status'], loads: expect.arrayContaining(['nats']) as string[] },
])('$args loads only the large libraries that it needs', async ({ args, loads }, context) => {
  if (PROGRAM === undefined) return context.skip('only bin/test runs the bundled program');
  expect(await librariesOf(PROGRAM, args)).toEqual(loads);
});
