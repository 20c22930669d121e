import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { UserShell, startS3Bucket, startWebhook } from '../fixture/index.ts';
import { configOf } from './init-machines.ts';

test('init ends with a proven backup, and writes only with consent', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  await using s3 = await startS3Bucket();
  await using webhook = await startWebhook();
  const shell = new UserShell(scratch.path, s3.variables);
  const bucket = ['--bucket', 's3://backups', '--store-endpoint', s3.spec.endpoint];
  const host = ['--role', 'host', '--endpoints', etcd.endpoint, '--config', configOf(shell)];
  const init = (token: string, ...flags: string[]) =>
    shell.run(['init', ...bucket, ...host, '--notify-url', `${webhook.url}/${token}`, ...flags]);

  expect(await init('the-token')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('--yes') });
  expect(readdirSync(shell.home)).toEqual(['bin']);

  const { exitCode, stdout, stderr } = await init('the-token', '--yes');
  expect(exitCode, stderr).toBe(0);
  expect(stdout).toContain('EQUAL');
  expect(stdout).toMatch(/^retention +.*every revision of the last 7d$/m);
  expect(stdout).toMatch(/^webhook +127\.0\.0\.1:\d+$/m);
  expect(webhook.calls.map(({ path }) => path)).toEqual(['/the-token']);
  const readable = stdout + stderr + readFileSync(configOf(shell), 'utf8');
  for (const secret of ['the-token', 'AGE-SECRET', s3.secret]) expect(readable).not.toContain(secret);
  expect(statSync(join(shell.home, 'etcd-recovery-key.txt')).mode & 0o077).toBe(0);

  const advised = /^ +(?:sudo )?etcd-ops (init .*--heartbeat-url) URL$/m.exec(stdout)![1]!.split(' ');
  const withHeartbeat = await shell.run([...advised, `${webhook.url}/beat`, '--yes']);
  expect(withHeartbeat.exitCode, withHeartbeat.stderr).toBe(0);
  expect(withHeartbeat.stdout).not.toContain('--heartbeat-url');
  expect(webhook.calls.map(({ path }) => path)).toContain('/beat');

  expect(await init('other', '--yes')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('--overwrite') });
});
