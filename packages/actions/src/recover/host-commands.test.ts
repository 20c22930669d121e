import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RECEIPT_NAME } from '@etcd-ops/core';
import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { missingHostPrograms } from '../hosts/testing/index.ts';
import { hostScript } from './host-commands.ts';
import { LOST, makeData, member, run, TOKEN } from './testing/run-script.ts';

test.each([
  ['made on the host', true, true],
  ['copied to the host', false, true],
  ['copied to a host with a new disk', false, false],
])(
  'data that is %s takes the place of the old, which stays, and only once',
  skipFor(missingHostPrograms()),
  async (_, isOnHosts, hasOld) => {
    await using scratch = tempDir();
    const [made, startDataDir] = [scratch.file('new data'), scratch.file("host's etcd")];
    makeData(made);
    if (hasOld) mkdirSync(join(startDataDir, 'member', 'old'), { recursive: true });
    const commands = hostScript({ member, made, startDataDir }, { isOnHosts, token: TOKEN, root: scratch.path });
    run(commands, scratch.file('bin'), scratch.path);
    expect(readdirSync(join(startDataDir, 'member'))).toEqual([RECEIPT_NAME]);
    // etcd has run since: its data must survive a second call.
    mkdirSync(join(startDataDir, 'member', 'written since'));
    run(commands, scratch.file('bin'), scratch.path);
    expect(readdirSync(join(startDataDir, 'member'))).toContain('written since');
    expect(readdirSync(startDataDir)).toEqual(['member', ...(hasOld ? [LOST] : [])]);
    if (hasOld) expect(readdirSync(join(startDataDir, LOST))).toEqual(['old']);
    expect(readFileSync(scratch.file('started'), 'utf8')).toBe(`stop etcd\n${'start --no-block etcd\n'.repeat(2)}`);
  },
);
