import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { findCommand } from '../commands/find-command.ts';
import { serviceFolders } from '../settings/service-folders.ts';
import { needsSudo } from './needs-sudo.ts';
import { readCall } from './read-call.ts';

const [SUDO, CONFIG, STATE] = ['usr/bin/sudo', 'etc/etcd-ops/config.yaml', 'var/lib/etcd-ops/file'];

test.for([
  ['root reads the settings of init', 'status', 'root', [SUDO, CONFIG], true],
  ['the daemon reads them', 'snapshot', 'user', [SUDO, CONFIG], true],
  ['sudo is used on a host whose service has no such file', 'status', 'sudo', [SUDO, STATE], true],
  ['that service runs', 'snapshot', 'unit', [SUDO, STATE], true],
  ['sudo is not installed', 'status', 'root', [CONFIG], false],
  ['a user can read the settings', 'status', 'user', [SUDO, CONFIG], false],
  ['root names other backups', 'list --bucket /mnt/other', 'root', [SUDO, CONFIG, STATE], false],
  ['the host has no service', 'status', 'sudo', [SUDO], false],
  ['the output is a script', 'completion bash', 'sudo', [SUDO, CONFIG, STATE], false],
] as const)('if %s, `%s` as %s with %j suggests sudo: %s', async ([, typed, caller, files, expected]) => {
  await using root = tempDir();
  for (const file of files) {
    mkdirSync(dirname(root.file(file)), { recursive: true });
    writeFileSync(root.file(file), 'bucket: /var/backups/etcd\n');
  }
  const environment = {
    ETCD_OPS_SYSTEM_ROOT: root.path,
    ...(caller === 'sudo' && { SUDO_USER: 'admin' }),
    ...(caller === 'unit' && { STATE_DIRECTORY: root.file('var/lib/etcd-ops') }),
  };
  const host = { environment, service: serviceFolders(environment), tell: () => undefined };
  const [name, ...args] = typed.split(' ');
  const call = await readCall(await findCommand(name!), args, host);
  if (call.kind === 'help') throw new Error(`${typed} asks for help`);
  expect(needsSudo(call, host, caller === 'root' || caller === 'sudo')).toBe(expected);
});
