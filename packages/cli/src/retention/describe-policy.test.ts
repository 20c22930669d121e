import { policyNameOf } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { gcCommand } from './gc-command.ts';
import type { RetentionFlagOptions } from '../options/retention-options.ts';
import { describePolicy } from '@etcd-ops/texts/retention';
import { checkedRetention } from './choose-retention.ts';

async function read(line: string) {
  const call = await readCommandLine(gcCommand, `plan ${line}`.trim().split(' '), {});
  if (call.kind === 'help') throw new Error('help was asked for');
  return { notes: call.notes, settings: checkedRetention(call.options as RetentionFlagOptions) };
}

test.each([
  '',
  ...['last', 'hourly', 'daily', 'weekly', 'monthly', 'yearly'].map((rule) => `--keep-${rule} 2`),
  '--keep-within 1h',
  '--keep-daily 0',
  '--keep-daily 2 --garbage-collection-policy LimitBased',
  '--garbage-collection-policy Exponential',
])('--max-backups beside "%s" gets a note exactly if it is ignored', async (line) => {
  const { notes, settings } = await read(`--max-backups 3 ${line}`);
  const isCounted = policyNameOf(settings) === 'LimitBased';
  expect(notes).toEqual(isCounted ? [] : [expect.stringMatching(/^--max-backups has no effect: /)]);
  expect((await read(line)).notes).toEqual([]);
});

test('a count of one is in the singular', async () => {
  const { settings } = await read('--keep-last 1 --keep-daily 1 --keep-weekly 2');
  expect(describePolicy(settings)).toContain(
    ': the newest full snapshot, the newest full snapshot of 1 day, the newest full snapshot of each of 2 weeks (',
  );
});

test('no rule is listed beside KeepAlways', async () => {
  const { settings } = await read('--garbage-collection-policy KeepAlways --keep-last 7');
  expect(describePolicy(settings)).toBe('Policy KeepAlways: all backups are kept.');
});
