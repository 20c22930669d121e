import { writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { recoverCommand } from '../recover/recover-command.ts';
import { withoutForeignHosts } from './saved-hosts.ts';

test.each([
  ['member m3', ['saved']],
  ['member m3 --endpoints https://own.invalid:2379', ['saved']],
  ['member m3 --endpoints https://other.invalid:2379', undefined],
  ['member m3 --endpoints https://other.invalid:2379 --ssh typed', ['typed']],
])('`recover %s` works on the hosts %j', async (typed, expected) => {
  await using scratch = tempDir();
  const file = scratch.file('config.yaml');
  writeFileSync(file, `bucket: ${scratch.path}\nendpoints: https://own.invalid:2379\nssh: saved\n`);
  const line = await readCommandLine(recoverCommand, [...typed.split(' '), '--config', file], {});
  if (line.kind === 'help') throw new Error(`${typed} asks for help`);
  const host = { environment: {}, service: { settings: scratch.path, state: scratch.path }, tell() {} };
  expect((await withoutForeignHosts(line, host)).options['ssh']).toEqual(expected);
});
