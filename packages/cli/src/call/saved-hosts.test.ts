import { writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { recoverCommand } from '../recover/recover-command.ts';
import { readCall } from './read-call.ts';

test.each([
  ['member m3', ['saved']],
  ['member m3 --endpoints https://own.invalid:2379', ['saved']],
  ['member m3 --endpoints https://other.invalid:2379', undefined],
  ['member m3 --endpoints https://other.invalid:2379 --ssh typed', ['typed']],
])('`recover %s` works on the hosts %j', async (typed, expected) => {
  await using scratch = tempDir();
  const file = scratch.file('config.yaml');
  writeFileSync(file, `bucket: ${scratch.path}\nendpoints: https://own.invalid:2379\nssh: saved\n`);
  const host = { environment: {}, service: { settings: scratch.path, state: scratch.path }, tell() {} };
  const line = await readCall(recoverCommand, [...typed.split(' '), '--config', file], host);
  if (line.kind === 'help') throw new Error(`${typed} asks for help`);
  expect(line.options['ssh']).toEqual(expected);
});
