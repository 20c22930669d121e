import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { promisify } from 'node:util';
import { missingServers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { WRAPPER } from '../fixture/index.ts';

const run = promisify(execFile);

test('snapshot --once on a terminal: a progress line that disappears, and one line with the location of the backup', async (context) => {
  const reason = missingServers() ?? (existsSync('/usr/bin/script') ? undefined : 'no script(1) for a terminal');
  if (reason !== undefined) context.skip(reason);
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const line = `${WRAPPER} snapshot --once --endpoints ${etcd.endpoint} --bucket ${scratch.path} --cluster-name prod`;
  // script(1) gives the command a terminal: util-linux has the flags -e (exit code) and -c.
  const { stdout } = await run('script', ['-qec', line, '/dev/null']);
  const shown = stdout.split('\r\n').map((text) => text.split('\r\u001B[K').at(-1)!);
  const [target, result, ...rest] = shown.filter((text) => text !== '');
  expect(target).toBe(`etcd-ops: Target: the backups of prod in ${scratch.path}`);
  expect(rest, stdout).toEqual([]);
  const [, revision, path] = /^Stored revision (\d+) of prod \([\d.]+ kB\): (\S+\.db)$/.exec(result!)!;
  expect(revision).toBe('1');
  expect(existsSync(path!), path).toBe(true);
  const { stdout: detailed } = await run('script', ['-qec', `${line} --log-level info`, '/dev/null']);
  expect(detailed).toContain('event=full-stored');
});
