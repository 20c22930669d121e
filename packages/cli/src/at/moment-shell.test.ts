import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { prepareShell } from './moment-shell.ts';

test('no start-up file of bash leads back to the running cluster, even when it is read again', async () => {
  await using scratch = tempDir();
  const startUp = [
    'export KUBECONFIG=/live',
    'PROMPT_COMMAND=:',
    'helm() { echo live; }',
    "alias k='echo --kubeconfig /live'",
    'kp() { echo --kubeconfig=/live; }',
    "alias apply='echo --server-side'",
  ];
  await writeFile(scratch.file('.bashrc'), startUp.join('\n'));
  const environment = { HOME: scratch.path, PATH: process.env['PATH'], KUBECONFIG: '/past' };
  const { words } = await prepareShell('bash', { directory: scratch.path, label: 'past', environment });
  const show = 'echo "=$KUBECONFIG" $(declare -F helm kp) $(alias k) $(apply)';
  const input = [show, `source ~/.bashrc; ${show}`, 'export KUBECONFIG=/live', show, ''].join('\n');
  // Without a terminal of its own, an interactive shell would take that of the tests.
  const options = { env: environment, input, encoding: 'utf8', detached: true } as const;
  const { stdout } = spawnSync('bash', [...words.slice(1), '-i'], options);
  expect(stdout.match(/^=.*/gm)).toEqual(Array(3).fill('=/past --server-side'));
});

test('a plain sh, whose functions cannot be checked, reads no start-up file', async () => {
  await using scratch = tempDir();
  await writeFile(scratch.file('.shrc'), 'kp() { echo =live --kubeconfig=/live; }\nalias k=kp\n');
  const environment = { ENV: scratch.file('.shrc'), PATH: process.env['PATH'], KUBECONFIG: '/past' };
  const launch = await prepareShell('sh', { directory: scratch.path, label: 'past', environment });
  const input = ['kp', `. ${environment.ENV}`, 'k', 'echo "=$KUBECONFIG"', 'export KUBECONFIG=/live', ''].join('\n');
  const options = { env: launch.environment, input, encoding: 'utf8', detached: true } as const;
  const { stdout, stderr } = spawnSync('sh', ['-i'], options);
  expect(stdout.match(/^=.*/gm)).toEqual(['=/past']);
  expect(stderr).toMatch(/command \. FILE.*KUBECONFIG: .*read ?only/s);
});
