import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  COMMAND_VARIABLES,
  createAuthority,
  findBinary,
  findBuiltFile,
  missingServers,
  NIGHTLY_ONLY,
  skipFor,
  startEtcd,
} from '@etcd-ops/test-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';

const ROOT = join(import.meta.dirname, '..', '..', '..');
/** An installation from a git URL links all libraries and bundles them, on a machine that may run other tests. */
const GIT_MS_MAX = 600_000;

const parent = mkdtempSync(join(tmpdir(), 'etcd-ops npm package '));
const prefix = join(parent, 'my prefix');
const elsewhere = join(parent, 'elsewhere');
/** Programs that stand before those of the machine: nothing can be fetched. */
const offline = join(parent, 'offline');
const command = join(prefix, 'bin', 'etcd-ops');
const manifest = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as Record<string, unknown>;

interface Call {
  readonly program?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly path?: readonly string[];
}

/** PATH of the machine, with its own Node, whatever the version. */
const bare = (process.env['PATH'] ?? '')
  .split(delimiter)
  .filter((directory) => !directory.startsWith(ROOT) && !directory.includes('/.tools/'));

/** As a user's shell calls it: nothing of this checkout is in the environment. */
function call(words: readonly string[], { program = command, env = {}, path = [] }: Call = {}) {
  const kept = Object.entries(process.env).filter(([name]) => !/^(ETCD_OPS_|NODE_|npm_|XDG_)/i.test(name));
  const PATH = [...path, offline, dirname(process.execPath), ...bare].join(delimiter);
  return spawnSync(program, words, {
    cwd: elsewhere,
    encoding: 'utf8',
    // This address leads to no host, so the releases of the makers are never asked.
    env: {
      ...Object.fromEntries(kept),
      HOME: join(parent, 'home'),
      PATH,
      ETCD_OPS_TEST_TIMEOUT_FACTOR: process.env['ETCD_OPS_TEST_TIMEOUT_FACTOR'],
      ETCD_OPS_SYSTEM_ROOT: COMMAND_VARIABLES.ETCD_OPS_SYSTEM_ROOT,
      ETCD_OPS_DOWNLOAD_URL: 'file:///nowhere',
      ...env,
    },
  });
}

function packAndInstall(): void {
  const steps = [
    ['pack', '--json', '--pack-destination', parent],
    [
      'install',
      '--global',
      '--offline',
      '--engine-strict',
      '--prefix',
      prefix,
      join(parent, `etcd-ops-${String(manifest['version'])}.tgz`),
    ],
  ];
  for (const step of steps) {
    const { status, stderr } = npm(step);
    if (status !== 0) throw new Error(`npm ${step.join(' ')} failed: ${stderr}`);
  }
}

function npm(words: readonly string[], { cwd = ROOT, env = {} }: { cwd?: string; env?: Record<string, string> } = {}) {
  const kept = Object.entries(process.env).filter(([name]) => !/^(ETCD_OPS_|NODE_ENV|npm_)/i.test(name));
  const PATH = bare.join(delimiter);
  return spawnSync('npm', words, { cwd, encoding: 'utf8', env: { ...Object.fromEntries(kept), PATH, ...env } });
}

/** Calls an installed command with nothing but the machine's Node and npm, and the user's settings of npm. */
function callOnMachine(program: string, words: readonly string[]) {
  const env = { HOME: homedir(), XDG_CACHE_HOME: join(parent, 'cache'), PATH: bare.join(delimiter) };
  return call(words, { program, env });
}

function findNewestNode(): string | undefined {
  return findBuiltFile('bin', 'node');
}

beforeAll(() => {
  for (const directory of [elsewhere, offline, join(parent, 'home')]) mkdirSync(directory);
  const refusal = '#!/bin/sh\necho "npm error network getaddrinfo ENOTFOUND" >&2\nexit 1\n';
  for (const name of ['npm', 'apt-get', 'go']) writeFileSync(join(offline, name), refusal, { mode: 0o755 });
  packAndInstall();
});
afterAll(() => rmSync(parent, { recursive: true, force: true, maxRetries: 5 }));

test('the package runs from another folder, and needs nothing of the checkout', () => {
  expect(call(['version'])).toMatchObject({
    status: 0,
    stdout: `etcd-ops ${String(manifest['version'])}\n`,
    stderr: '',
  });
  symlinkSync(command, join(elsewhere, 'linked'));
  expect(call(['-v'], { program: join(elsewhere, 'linked') })).toMatchObject({ status: 0, stderr: '' });
});

test('it backs up, lists and restores a real etcd without network', async (context) => {
  const missing = missingServers();
  if (missing !== undefined) context.skip(missing);
  await using etcd = await startEtcd();
  await etcd.etcdctl('put', 'greeting', 'hello');
  const where = ['--bucket', join(parent, 'back ups'), '--cluster-name', 'prod'];
  const path = [dirname(findBinary('nats-server')!)];
  const stored = call(['snapshot', '--once', '--endpoints', etcd.endpoint, ...where], { path });
  expect(stored.status, stored.stderr).toBe(0);
  const listed = call(['list', ...where, '-o', 'json']);
  const { timelines } = JSON.parse(listed.stdout) as { timelines: { fulls: unknown[] }[] };
  expect(timelines.flatMap(({ fulls }) => fulls)).toHaveLength(1);
  const restored = call(['restore', ...where, '--data-dir', 'restored']);
  expect(restored.status, restored.stderr).toBe(0);
  expect(readFileSync(join(elsewhere, 'restored/member/snap/db')).includes('hello')).toBe(true);
});

test('on the newest Node, it backs up and restores an etcd that has TLS and an IP address', async (context) => {
  const node = findNewestNode() ?? context.skip('the newest Node could not be fetched');
  const missing = missingServers();
  if (missing !== undefined) context.skip(missing);
  const tls = createAuthority(parent, 'ca').issue('member', { subjectAltName: 'IP:127.0.0.1' });
  await using etcd = await startEtcd({ tls: { ...tls, clientCertAuth: true } });
  await etcd.etcdctl('put', 'greeting', 'hello');
  const access = ['--endpoints', etcd.endpoint, '--cacert', tls.caFile, '--cert', tls.certFile, '--key', tls.keyFile];
  const succeed = (...words: string[]): void => {
    const path = [dirname(node), dirname(findBinary('nats-server')!)];
    const { status, stderr } = call([...words, '--bucket', join(parent, 'of tls')], { path, env: COMMAND_VARIABLES });
    expect(status, stderr).toBe(0);
  };
  succeed('snapshot', '--once', ...access);
  succeed('restore', '--data-dir', 'restored with tls');
  await using restored = await startEtcd({ dataDir: join(elsewhere, 'restored with tls'), name: 'default' });
  expect(await restored.etcdctl('get', 'greeting')).toBe('greeting\nhello\n');
  // An undelete writes through the other client of etcd.
  await etcd.etcdctl('del', 'greeting');
  succeed('undelete', '--prefix', 'greeting', '--revision', '2', '--yes', ...access);
  expect(await etcd.etcdctl('get', 'greeting')).toBe('greeting\nhello\n');
});

test("it runs with the machine's own Node, and from then on without network", (context) => {
  const first = callOnMachine(command, ['version']);
  context.skip(/cannot be reached/.test(first.stderr), 'no network to fetch from');
  expect(first).toMatchObject({ status: 0, stdout: `etcd-ops ${String(manifest['version'])}\n` });
  const env = { XDG_CACHE_HOME: join(parent, 'cache'), PATH: [offline, ...bare].join(delimiter) };
  expect(call(['version'], { env })).toMatchObject({ status: 0, stderr: '' });
});

test('a Node is fetched only if that of PATH is too old, and a failure to fetch it is told in one sentence', () => {
  const old = join(parent, 'old');
  mkdirSync(old);
  const withNode = (version: string, env: Call['env'] = {}) => {
    writeFileSync(join(old, 'node'), `#!/bin/sh\necho ${version}\n`, { mode: 0o755 });
    return call(['version'], { path: [old], env });
  };
  for (const version of ['v20.20.2', 'v24.11.9', 'no version is selected']) {
    const { status, stderr } = withNode(version);
    expect(status).toBe(69);
    expect(stderr).toMatch(
      /^etcd-ops: fetching Node [\d.]+ \(one time\) ...\netcd-ops: Node [\d.]+ is missing and could not be fetched: the package server cannot be reached[^\n]*\n$/,
    );
  }
  expect(withNode('v22.1.0', { XDG_CACHE_HOME: '/proc/none' })).toMatchObject({
    status: 69,
    stderr: expect.stringMatching(/^etcd-ops: PATH has no Node 24.12 or newer[^\n]*XDG_CACHE_HOME[^\n]*\n$/),
  });
  for (const version of ['v24.12.0', 'v25.0.0']) expect(withNode(version)).toMatchObject({ status: 0, stderr: '' });
});

test('a missing nats-server is named, with the package that has it', (context) => {
  if (existsSync('/usr/sbin/nats-server') || call(['-c', 'command -v nats-server'], { program: 'sh' }).status === 0) {
    context.skip('nats-server is installed here');
  }
  const { status, stderr } = call(['snapshot', '--bucket', 'none']);
  expect(status).toBe(69);
  expect(stderr.split('\n').at(-2)).toMatch(/^etcd-ops: nats-server is not on PATH.*\(since Debian 12: nats-server\)/);
  const unwritable = call(['setup'], { env: { XDG_CACHE_HOME: '/proc/none' } });
  expect(unwritable.status).toBe(69);
  expect(unwritable.stderr).toMatch(/^etcd-ops: [^\n]*nats-server[^\n]*\(since Debian 12: nats-server\)[^\n]*\n$/);
});

test(
  "npm installs it from a git URL, with the machine's own Node",
  { ...skipFor(NIGHTLY_ONLY), timeout: GIT_MS_MAX },
  (context) => {
    if (!existsSync(join(ROOT, '.git'))) context.skip('this is no clone');
    const own = join(parent, 'from git');
    // The clone takes Node and pnpm from here instead of fetching them again.
    const env = { ETCD_OPS_TOOLS_DIR: join(ROOT, '.tools') };
    const installed = npm(['install', '--global', '--prefix', own, `git+${pathToFileURL(ROOT).href}`], {
      cwd: elsewhere,
      env,
    });
    context.skip(/cannot be reached/.test(installed.stderr), 'no network to fetch from');
    expect(installed.status, installed.stderr).toBe(0);
    const { status, stdout, stderr } = callOnMachine(join(own, 'bin', 'etcd-ops'), ['version']);
    expect(status, stderr).toBe(0);
    expect(stdout).toMatch(/^etcd-ops \d/);
  },
);
