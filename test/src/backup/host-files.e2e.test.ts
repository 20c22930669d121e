import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts, missingServers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { AGE_KEY, Keys, runCli, startCli, startDaemon, type CliResult } from '../fixture/index.ts';

const SECRET = 'the key of the certificate authority';

interface Listed {
  timelines: { fulls: { key: string; hostFiles?: { host: string; key: string }[] }[] }[];
}

test('the files of two control-plane hosts are backed up with the cluster, and restored', async (context) => {
  const reason = missingServers();
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const bucket = scratch.file('bak');
  const where = ['--bucket', bucket, '--cluster-name', 'prod'];
  const pki = scratch.file('kubernetes/pki');
  mkdirSync(pki, { recursive: true });
  writeFileSync(join(pki, 'ca.key'), SECRET, { mode: 0o600 });
  writeFileSync(scratch.file('files.key'), AGE_KEY.identity);
  const ok = async (...args: string[]): Promise<CliResult> => {
    const result = await runCli([...args, ...where]);
    expect(result.exitCode, result.stderr).toBe(0);
    expect(result.stdout + result.stderr).not.toContain(SECRET);
    return result;
  };
  const files = ['--with-files', pki, '--files-recipients', AGE_KEY.recipient];
  const snapshot = ['snapshot', '--endpoints', etcd.endpoint, ...files];
  const { stdout } = await ok(...snapshot, '--once', '--files-host', 'cp2', '-o', 'json');
  expect(JSON.parse(stdout)).toMatchObject({ full: { hostFiles: { host: 'cp2', count: 1 } } });
  {
    // This daemon adds its host files to a full snapshot that another host took.
    await using daemon = startCli([...snapshot, ...where, '--files-host', 'cp1']);
    await daemon.printed('Stored the files of this host');
    expect(daemon.errors()).not.toContain(SECRET);
  }
  const { timelines } = JSON.parse((await ok('list', '-o', 'json')).stdout) as Listed;
  expect(timelines[0]!.fulls[0]!.hostFiles!.map(({ host }) => host)).toEqual(['cp1', 'cp2']);
  expect((await ok('list')).stdout).toContain('files of cp1 and cp2');
  const stored = readdirSync(join(bucket, 'prod'), { recursive: true, withFileTypes: true }).filter((one) =>
    one.isFile(),
  );
  for (const { parentPath, name } of stored) {
    expect(readFileSync(join(parentPath, name)).includes(SECRET)).toBe(false);
  }

  const restore = ['restore', '--files-to', scratch.file('restored')];
  const key = ['--identity-file', scratch.file('files.key')];
  expect((await runCli([...restore, ...where, '--files-host', 'cp2'])).exitCode).toBe(13);
  expect((await runCli([...restore, ...where, ...key, '--files-host', 'cp3'])).stderr).toContain('only of cp1, cp2');
  expect((await ok(...restore, ...key, '--files-host', 'cp2', '--plan')).stdout).toMatch(/0600 .*ca\.key/);
  await ok(...restore, ...key, '--files-host', 'cp2');
  const restored = scratch.file('restored', pki, 'ca.key');
  expect([readFileSync(restored, 'utf8'), statSync(restored).mode & 0o777]).toEqual([SECRET, 0o600]);
});

test('a file that cannot be backed up raises an alert, and etcd is backed up all the same', async (context) => {
  const reason = missingServers();
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const log = scratch.file('kubernetes/audit.log');
  mkdirSync(scratch.file('kubernetes'));
  writeFileSync(log, Buffer.alloc(17 * 1024 * 1024));
  const where = ['--bucket', scratch.file('bak'), '--cluster-name', 'prod', '--state-dir', scratch.file('state')];
  const files = ['--with-files', scratch.file('kubernetes'), '--files-recipients', AGE_KEY.recipient];
  const snapshot = ['snapshot', '--endpoints', etcd.endpoint, ...where, ...files];
  const once = await runCli([...snapshot, '--once', '-o', 'json']);
  expect(once.exitCode).toBe(12);
  expect(once.stdout).toContain('"revision": 1');
  expect(once.stderr).toContain('--files-exclude');
  expect((await runCli([...snapshot, '--once', '--files-exclude', '*.log'])).exitCode).toBe(0);

  const [port] = await freePorts(1);
  const stateDir = scratch.file('state');
  await using daemon = await startDaemon([...snapshot.slice(1), '--http', `127.0.0.1:${port}`], { stateDir });
  await daemon.tasks.store(await new Keys(etcd).put('key', 'value'));
  await daemon.printed('host-files-failed');
  const { stdout } = await runCli(['status', ...where]);
  expect(stdout).toMatch(/restorable +until .*, revision 2$/m);
  expect(stdout).toMatch(/host files failed: .*audit\.log/);
  expect(await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()).toContain(
    'etcdops_host_files_failing{cluster="prod"} 1',
  );
});
