import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { unitToInstall } from './install-service.ts';

const UNITS = join(import.meta.dirname, '../../../../deploy/systemd');

test.each([
  ['snapshot', 'SyslogIdentifier=etcd-ops\nExecStart=/usr/bin/env etcd-ops snapshot\n'],
  ['host-files', 'SyslogIdentifier=etcd-ops\nExecStart=/usr/bin/env etcd-ops snapshot --seal-files '],
  ['files', 'ExecStart=find '],
])('the unit %s starts through a program of the system, whatever label the launcher has', (name, start) => {
  expect(unitToInstall(readFileSync(join(UNITS, `etcd-ops-${name}.service`), 'utf8'))).toContain(start);
});
