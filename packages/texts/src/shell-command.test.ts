import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { shellCommand } from './shell-command.ts';

test('a shell reads the same words', () => {
  const words = ['printf', '%s\\n', "it's $HOME", '--prefix', '', '`ls`\n;"x"', '欢迎', '--overwrite'];
  expect(execFileSync('sh', ['-c', shellCommand(words)]).toString()).toBe(`${words.slice(2).join('\n')}\n`);
});

test('stands in lines that one can read', () => {
  expect(shellCommand(['etcd-ops', 'undelete', '--namespace', 'shop'])).toBe(
    'etcd-ops undelete \\\n  --namespace shop',
  );
});
