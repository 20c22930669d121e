import { execFileSync, spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { shellCommand, shellLine, shellSequence } from './shell-command.ts';

test('a shell reads the same words', () => {
  const words = ['printf', '%s\\n', "it's $HOME", '--prefix', '', '`ls`\n;"x"', '欢迎', '--overwrite'];
  expect(execFileSync('sh', ['-c', shellCommand(words)]).toString()).toBe(`${words.slice(2).join('\n')}\n`);
});

test('a line that is pasted from a terminal keeps its control characters', () => {
  const name = "m\u001b[31m's\\\n";
  const line = shellLine(['printf', '%s', name]);
  expect(line).not.toMatch(/\p{Cc}/u);
  expect(execFileSync('bash', ['-c', line]).toString()).toBe(name);
});

test('stands in lines that one can read', () => {
  expect(shellCommand(['etcd-ops', 'undelete', '--namespace', 'shop'])).toBe(
    'etcd-ops undelete \\\n  --namespace shop',
  );
});

test('in a pipe, a step of a sequence eats no other, and a failed one stops the rest', () => {
  const input = shellSequence(['while read -r _; do :; done', 'echo second', '(exit 7)', 'echo fourth']);
  expect(spawnSync('sh', { input, encoding: 'utf8' })).toMatchObject({ status: 7, stdout: 'second\n' });
});
