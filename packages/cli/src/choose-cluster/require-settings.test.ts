import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { tempDir, withoutRoot } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { findCommand } from '../commands/find-command.ts';
import { requireServiceSettings } from './require-settings.ts';

interface Machine {
  /** The file or directory that the user may not read. */
  forbidden?: string;
  files?: string[];
  environment?: Record<string, string>;
}

async function run(typed: string, { forbidden = 'etc/config.yaml', files = [], environment }: Machine = {}) {
  await using root = tempDir();
  chmodSync(root.path, 0o755);
  for (const file of [forbidden, ...files]) {
    mkdirSync(dirname(root.file(file)), { recursive: true });
    writeFileSync(root.file(file), '', { mode: file === forbidden ? 0 : 0o644 });
  }
  const service = { settings: root.file('etc'), state: root.file('state') };
  const host = { environment: { HOME: root.file('home'), ...environment }, service, tell: () => undefined };
  const [name, ...args] = typed.split(' ');
  const call = await readCommandLine(await findCommand(name!), args, host.environment);
  if (call.kind === 'help') throw new Error(`${typed} asks for help`);
  const options = { ...call.options, ...(!call.settings.has('bucket') && { bucket: root.file('default') }) };
  using _ = withoutRoot();
  await requireServiceSettings({ ...call, options }, host);
}

test.for<[string, Machine]>([
  ['status', {}],
  ['check', {}],
  ['backup', {}],
  ['list --cluster-name prod', {}],
  ['restore --data-dir restored', {}],
  ['recover cluster', {}],
  ['notify test', {}],
  ['undelete --prefix /a --endpoints etcd.invalid:2379', {}],
  ['status', { environment: { ETCDCTL_ENDPOINTS: 'etcd.invalid:2379' } }],
  ['status', { forbidden: 'state' }],
  ['status', { forbidden: 'etc/clusters.yaml' }],
])('`%s` with %j asks for sudo', async ([typed, machine]) => {
  await expect(run(typed, machine)).rejects.toThrow('run this command with sudo');
});

test.for<[string, Machine]>([
  ['list', { forbidden: 'etc/other' }],
  ['list --bucket /mnt/backups', {}],
  ['list --config /dev/null', {}],
  ['list', { files: ['default/etcd.bak/t00000001/full/object'] }],
  ['list --cluster-name other', { files: ['home/.config/etcd-ops/config.yaml'] }],
  ['status --state-dir /state', {}],
  ['status', { environment: { ETCD_OPS_NATS_URL: 'nats://fleet.invalid' } }],
  ['restore --from-file nightly.db', {}],
  ['undelete --from-file nightly.db --prefix /a', {}],
  ['undelete --data-dir /var/lib/etcd --prefix /a', {}],
  ['ensure --cluster-name prod --data-dir data', {}],
  ['snapshot --once', {}],
  ['members --endpoints etcd.invalid:2379', {}],
  ['recover space', { environment: { ETCDCTL_ENDPOINTS: 'etcd.invalid:2379' } }],
  ['notify test --notify-url https://hooks.invalid', {}],
])('`%s` with %j works without the settings of the service', async ([typed, machine]) => {
  await expect(run(typed, machine)).resolves.toBeUndefined();
});
