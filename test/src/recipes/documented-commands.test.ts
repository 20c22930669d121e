import { expect, test } from 'vitest';
import { withOutputs } from './documented-commands.ts';

const page = (...lines: string[]): string =>
  ['```sh', 'date', '```', '1. Then:', ...['```console tested', ...lines, '```'].map((line) => `   ${line}`)].join(
    '\n',
  );

test('each command gets its own output without progress, and one that did not run keeps the old one', () => {
  const outputs = [
    ['date', 'Monday\n'],
    ['date', 'Tuesday\n'],
    ['ls -a -l', 'a\ncomparing: 41 kB of 82 kB (50 %), 41 kB/s, 0:01 left\nuploading: 0 %\n读取存储: 20 kB\nb\n'],
    ['true', ''],
  ];
  const outcomes = outputs.map(([command, output]) => ({
    command: command!,
    output: output!,
    exitCode: 0,
    errors: '',
  }));
  const before = page('$ date', 'old', '$ ls -a \\', '  -l', '$ true', 'old', '$ other', 'old');
  expect(withOutputs(before, outcomes)).toBe(
    page('$ date', 'Tuesday', '$ ls -a \\', '  -l', 'a', 'b', '$ true', '$ other', 'old'),
  );
});

test('a command gets the times of the run that its output is from', () => {
  const pageAt = (time: string, output: string): string =>
    ['```console tested', `$ etcd-ops list --store-as-of ${time}`, output, '```'].join('\n');
  const command = 'etcd-ops list --store-as-of 2026-12-26T07:36:14.339Z';
  expect(
    withOutputs(pageAt('2026-11-20T06:00:00Z', 'old'), [{ command, output: 'new', exitCode: 0, errors: '' }]),
  ).toBe(pageAt('2026-12-26T07:36:14.339Z', 'new'));
});

test('a block with a pattern shows only the lines that match it', () => {
  const block = (output: string): string => `\`\`\`console tested only ^file|^size\n$ etcd-ops info\n${output}\`\`\``;
  const outcome = { command: 'etcd-ops info', exitCode: 0, errors: '', output: 'what\n----\nfile a\nsize 1\nquota\n' };
  expect(withOutputs(block(''), [outcome])).toBe(block('...\nfile a\nsize 1\n...\n'));
});
