import { readFileSync, writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCli } from '../fixture/index.ts';

test.each([
  ['cluster', 2, 'needs a host of the cluster'],
  ['quorum --time 10m --ssh admin@cp1', 2, 'recover quorum does not accept --time'],
  ['quorum --leases drop --ssh admin@cp1', 2, 'recover quorum does not accept --leases'],
  ['cluster --leases drop --lease-unknown-ttl 9s --ssh admin@cp1', 2, 'contradict each other'],
  [
    'cluster --only-prefix a --bump-revision 5 --quota-backend-bytes -1 --ssh admin@cp1.invalid:2222',
    8,
    'Host key verification failed.',
  ],
])('recover %s is refused', async (words, exitCode, text) => {
  await using scratch = tempDir();
  const ssh = `#!/bin/sh
if [ "$1" = -G ]; then echo ciphers aes256-ctr,aes256-gcm@openssh.com; exit; fi
echo "$*" >"$0.words"; echo Host key verification failed. >&2; exit 255
`;
  writeFileSync(scratch.file('ssh'), ssh, { mode: 0o755 });
  const args = ['recover', ...words.split(' '), '--bucket', scratch.file('backups'), '--yes'];
  expect(await runCli(args, { env: { PATH: scratch.path } })).toMatchObject({
    exitCode,
    stderr: expect.stringContaining(text),
  });
  if (exitCode === 8) {
    expect(readFileSync(scratch.file('ssh.words'), 'utf8')).toContain(
      'Ciphers=aes256-gcm@openssh.com,aes256-ctr -- ssh://admin@cp1.invalid:2222 sh -c',
    );
  }
});
