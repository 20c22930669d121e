import { execFile, execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { skipFor, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';

const LAUNCH = join(import.meta.dirname, '../../../tools/launch');
const PROGRAMS: Record<string, string[]> = { etcd: ['etcd', 'etcdctl', 'etcdutl'], 'nats-server': ['nats-server'] };
const isInstalled = ['/usr/sbin/nats-server', '/usr/bin/nats-server'].some((path) => existsSync(path));

function writeProgram(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
}

/** Runs functions of the launcher on a machine whose etcd is too old, and whose apt and Go do not work. */
async function launch(scratch: TempDir, script: string, releases = 'file:///nowhere') {
  cpSync(LAUNCH, scratch.file('tools', 'launch'), { recursive: true });
  for (const name of ['apt-get', 'go']) writeProgram(scratch.file('bin', name), 'exit 1');
  writeProgram(scratch.file('bin', 'etcd'), 'echo "etcd Version: 3.3.25"');
  const own = dirname(process.execPath);
  const env = {
    PATH: `${scratch.file('bin')}:${own}:/usr/bin:/bin`,
    root: scratch.path,
    own,
    ETCD_OPS_DOWNLOAD_URL: releases,
  };
  return await promisify(execFile)('sh', ['-euc', `. "$root/tools/launch/bootstrap.sh"; ${script}`], { env });
}

/** Serves any version of both servers, under the names that their releases have. */
async function serveReleases(scratch: TempDir, { isDamaged = false } = {}) {
  const server = createServer(({ url = '' }, response) => {
    const [, , name = '', , , version, file] = url.split('/');
    const folder = `${name}-${version}-${process.platform}-${process.arch === 'x64' ? 'amd64' : process.arch}`;
    const archive = `${folder}.${name === 'etcd' && process.platform === 'darwin' ? 'zip' : 'tar.gz'}`;
    if (!existsSync(scratch.file(folder))) {
      for (const program of PROGRAMS[name]!) writeProgram(scratch.file(folder, program), `echo ${version}`);
    }
    const [packer, ...flags] = archive.endsWith('.zip') ? ['zip', '-qr'] : ['tar', '-czf'];
    if (!existsSync(scratch.file(archive))) execFileSync(packer, [...flags, archive, folder], { cwd: scratch.path });
    const bytes = readFileSync(scratch.file(archive));
    if (file === 'SHA256SUMS') {
      response.end(`${hash('sha256', 'other')}  other.zip\n${hash('sha256', bytes)}  ${archive}\n`);
    } else if (file === archive) response.end(isDamaged ? Buffer.concat([bytes, Buffer.alloc(512)]) : bytes);
    else response.writeHead(404).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return Object.assign(server, { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
}

describe('without packages of Debian', skipFor(isInstalled ? 'nats-server is installed' : undefined), () => {
  const FETCH = 'node_dir=$own; ensure_servers etcd nats-server';

  test('the servers come from the releases of their makers, once', async () => {
    await using scratch = tempDir();
    await using releases = await serveReleases(scratch);
    await launch(scratch, FETCH, releases.url);
    expect(readdirSync(scratch.file('.tools', 'servers'))).toEqual(Object.values(PROGRAMS).flat());
    expect((await launch(scratch, FETCH)).stderr).toBe('');
  });

  test('a download with another checksum is not unpacked', async () => {
    await using scratch = tempDir();
    await using releases = await serveReleases(scratch, { isDamaged: true });
    await expect(launch(scratch, FETCH, releases.url)).rejects.toMatchObject({
      code: 69,
      stderr: expect.stringContaining('does not match its published checksum'),
    });
    expect(readdirSync(scratch.file('.tools', 'servers'))).toEqual([]);
  });
});

test.each([
  ['go1.99.1', /^go1\.99\.1$/],
  ['local', /^go1\.\d+\.\d+$/],
])('only a version in GOTOOLCHAIN replaces the Go that builds nats-server: %s', async (given, used) => {
  await using scratch = tempDir();
  const build = 'fetch_env() { [ "$2" != build ] || printf %s "$GOTOOLCHAIN"; }; go_build nats-server 2.0.0';
  const { stdout } = await launch(scratch, `GOTOOLCHAIN=${given}; . "$root/tools/launch/servers.sh"; ${build}`);
  expect(stdout).toMatch(used);
});

test('the Node of PATH is used where npm does not have ours', async () => {
  await using scratch = tempDir();
  writeProgram(scratch.file('bin', 'npm'), 'case "$*" in *" node-"*) exit 1 ;; esac');
  const { stdout, stderr } = await launch(scratch, 'ensure_node; ensure_node; printf %s "$node_dir/node"');
  expect(realpathSync(stdout)).toBe(process.execPath);
  expect(stderr.match(/of PATH is used/g)).toHaveLength(1);
});

test('another Node 24 is fetched where npm does not have ours, and that of PATH is too old', async () => {
  await using scratch = tempDir();
  writeProgram(scratch.file('bin', 'node'), 'echo v22.1.0');
  const folder = '$3/node_modules/$package/bin';
  writeProgram(
    scratch.file('bin', 'npm'),
    `package=$(echo "$*" | sed -n 's/.* \\(node-[a-z0-9-]*\\)@^24.*/\\1/p')
    [ -n "$package" ] || { echo npm error code ETARGET; exit 1; }
    mkdir -p "${folder}" && ln -s "$own/node" "${folder}"`,
  );
  const { stdout, stderr } = await launch(scratch, 'ensure_node; printf %s "$node_dir/node"');
  expect(realpathSync(stdout)).toBe(process.execPath);
  expect(stderr).toMatch(/so Node 24\S+ was fetched/);
});

test.each([
  ['echo nats-server: v2.9.10', 'libexec'],
  ['echo nats-server: v2.15.3', 'libexec'],
  ['exit 1', 'libexec'],
  ['echo nats-server: v2.15.10', 'bin'],
  ['echo nats-server: v3.0.0-RC.1', 'bin'],
])("a package takes the system's nats-server only if that is newer: %s", async (system, folder) => {
  await using scratch = tempDir();
  writeProgram(scratch.file('libexec', 'nats-server'), 'echo nats-server: v2.15.3');
  writeProgram(scratch.file('bin', 'nats-server'), system);
  const { stdout } = await launch(scratch, '. "$root/tools/launch/installed.sh"; command -v nats-server');
  expect(stdout).toBe(`${scratch.file(folder, 'nats-server')}\n`);
});
