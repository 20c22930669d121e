import { rmSync, writeFileSync } from 'node:fs';
import { canOpenNewest, Identities, LocalStore, readClusterRecord } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { expect } from 'vitest';
import { printedCommands, UserShell } from '../../fixture/index.ts';
import { configOf } from '../../init/init-machines.ts';
import type { ClusterStatus, Installation } from './installation.ts';

export interface OrdinaryChange {
  name: string;
  make(host: Installation): Promise<unknown>;
  /** Asserts that the change is in force. Every row also demands that the daemon stores a later write. */
  inForce?(host: Installation, status: ClusterStatus): unknown;
  /** All that `status` and the console show afterwards. */
  problems?: string[];
  /** All that the webhook gets. */
  sent?: RegExp[];
}

const DAY_MS = 86_400_000;
const TEST_MESSAGE = /^test: This is a test/;
const WEAKENED = 'settings-weakened';

const shows = (expected: object) => (_: Installation, status: ClusterStatus) => expect(status).toMatchObject(expected);
const records =
  (expected: object) =>
  async ({ store }: Installation) =>
    await eventually(async () => expect((await readClusterRecord(store, 'prod'))?.spec).toMatchObject(expected));
const opensWith = async ({ store }: Installation, keyFile: string): Promise<boolean> =>
  (await canOpenNewest(store, 'prod', await Identities.fromFiles([keyFile]))).opens;

async function paste({ shell }: { shell: UserShell }, output: string, beginning: string, flags = ''): Promise<void> {
  const line = [...printedCommands(output), ...output.split('`')].find((one) =>
    one.startsWith(`etcd-ops ${beginning}`),
  );
  expect(line, output).toBeDefined();
  const { exitCode, stderr } = await shell.paste(`${line} ${flags}`).result;
  expect(exitCode, stderr).toBe(0);
}

/** The changes are made one after another on one host, each as `docs/operations/changes.md` or its own page says. */
export const CHANGES: OrdinaryChange[] = [
  {
    name: 'deltas each second',
    make: (host) => host.edit({ 'delta-snapshot-period': '1s', 'notify-interval': '1s' }),
    inForce: shows({ schedules: { deltaPeriodMs: 1_000 } }),
  },
  {
    name: '30 daily fulls in place of 7',
    make: (host) => host.edit({ 'keep-daily': 30 }),
    inForce: shows({ retention: { keepDaily: 30 } }),
  },
  {
    name: 'the fulls of 90 days in place of those, and monthly ones',
    make: (host) => host.edit({ 'keep-daily': null, 'keep-within': '90d', 'keep-monthly': 12 }),
    inForce: shows({ retention: { keepWithinMs: 90 * DAY_MS, keepMonthly: 12 } }),
  },
  {
    name: 'every revision of 30 days',
    make: (host) => host.edit({ 'point-in-time-window': '30d' }),
    inForce: shows({ retention: { pointInTimeWindowMs: 30 * DAY_MS } }),
  },
  {
    name: 'another schedule, in another time zone',
    make: (host) => host.edit({ schedule: '30 */6 * * *', timezone: 'Asia/Shanghai' }),
    inForce: shows({ schedules: { full: '30 */6 * * *', timezone: 'Asia/Shanghai' } }),
  },
  {
    name: 'no defragmentation, and weekly proofs',
    make: (host) => host.edit({ 'defrag-schedule': 'off', 'proof-schedule': '0 5 * * 0' }),
    inForce: records({ defrag: { enabled: false }, proof: { schedule: '0 5 * * 0' } }),
  },
  {
    name: 'another compression',
    make: async (host) => {
      await host.edit({ 'compression-policy': 'gzip' });
      await host.storeWrite('before the full');
      await host.run('backup');
    },
    inForce: async (host) => expect((await host.newestFull()).key).toContain('.gz'),
  },
  {
    name: 'a pause for maintenance, with a named backup',
    make: async (host) => {
      await host.run('backup', '--name', 'before-maintenance');
      await host.whileStopped(() => host.keys.put('/during-the-pause', 'caught up'));
    },
    inForce: async (host) => expect(await host.run('get', '/during-the-pause')).toContain('caught up'),
  },
  {
    name: 'the release of that name',
    make: (host) => host.run('unpin', 'before-maintenance'),
    inForce: async (host) => expect(await host.run('list')).not.toContain('before-maintenance'),
  },
  {
    name: 'a new client certificate',
    make: async (host) => {
      const { certFile, keyFile } = host.authority.issue('renewed');
      await host.edit({ cert: certFile, key: keyFile });
      for (const name of ['etcd-client.pem', 'etcd-client.key']) rmSync(host.scratch.file(name));
    },
  },
  {
    name: 'a compaction and a restart of etcd',
    make: async ({ etcd, keys }) => {
      await keys.compact(await keys.revision());
      await etcd.restart();
    },
  },
  {
    name: 'a new key of the store',
    make: async (host) => {
      const { server, secret, variables } = host.s3;
      server.accounts = [...server.accounts, { accessKeyId: 'SECOND', secretAccessKey: secret }];
      await host.init(['--overwrite'], { ...variables, AWS_ACCESS_KEY_ID: 'SECOND' });
      server.accounts = server.accounts.filter(({ accessKeyId }) => accessKeyId !== 'FIRST');
    },
    sent: [TEST_MESSAGE],
  },
  {
    name: 'another webhook',
    make: (host) => host.init(['--overwrite', '--notify-url', `${host.webhook.url}/on-call`]),
    inForce: ({ webhook }) => expect(webhook.calls.at(-1)?.path).toBe('/on-call'),
    sent: [TEST_MESSAGE],
  },
  {
    name: 'a heartbeat',
    make: async (host) => {
      writeFileSync(host.scratch.file('heartbeat'), `${host.webhook.url}/alive`);
      await host.edit({ 'heartbeat-url-file': host.scratch.file('heartbeat') });
    },
    inForce: ({ webhook }) => eventually(() => expect(webhook.calls.map(({ path }) => path)).toContain('/alive')),
  },
  {
    name: 'a rotation of the keys',
    make: async (host) => {
      writeFileSync(host.scratch.file('new-key.txt'), (await Identities.generate()).keyFileText(), { mode: 0o600 });
      await host.init(['--rotate-key', host.scratch.file('new-key.txt')]);
    },
    inForce: async (host) => {
      expect(await opensWith(host, host.scratch.file('new-key.txt'))).toBe(true);
      expect(await opensWith(host, host.recoveryKeyFile)).toBe(false);
    },
    sent: [/^test: prod: The keys of the backups were rotated/],
  },
  {
    name: 'a move to another store',
    make: async (host) => {
      await host.init(['--overwrite', '--bucket', host.scratch.file('moved')]);
      host.store = new LocalStore(host.scratch.file('moved'));
      expect(host.printedByInit).not.toContain(host.recoveryKeyFile);
      await paste(host, host.printedByInit, 'copy');
    },
    inForce: async (host) => {
      expect(await host.run('get', '/shop/1', '--revision', '3')).toContain('in stock');
      await host.expectHealthy();
    },
    sent: [TEST_MESSAGE],
  },
  {
    name: 'a workstation, with the command that init has printed',
    make: async ({ scratch, printedByInit }) => {
      const shell = new UserShell(scratch.file('desk'));
      const answers = `--yes --role workstation --identity-file ${scratch.file('new-key.txt')} --config ${configOf(shell)}`;
      await paste({ shell }, printedByInit, 'init --bucket', answers);
    },
    inForce: async (host, { retention }) =>
      expect(await host.status(new UserShell(host.scratch.file('desk')))).toMatchObject({ problems: [], retention }),
  },
  {
    name: 'the erasure of all earlier states',
    make: async (host) => await host.run('gc', 'apply', '--before', String(await host.keys.revision()), '--yes'),
    inForce: async ({ shell }) =>
      expect((await shell.run(['get', '/shop/1', '--revision', '3'])).stderr).toContain('cannot be restored'),
  },
  {
    name: 'an off-site copy',
    make: (host) => host.init(['--offsite-bucket', host.scratch.file('far')]),
    inForce: async (host) =>
      expect(await host.run('get', '/shop/1', '--destination', 'offsite-copy')).toContain('in stock'),
    sent: [TEST_MESSAGE],
  },
  {
    name: 'a longer retention there',
    make: (host) => host.edit({ 'offsite-keep': '90d' }),
    inForce: records({ destinations: [{ retention: { pointInTimeWindowMs: 90 * DAY_MS } }] }),
  },
  // These two rows show that all three views can report a problem, and that no message of an earlier row is on its way.
  {
    name: 'a shorter retention',
    make: (host) => host.edit({ 'point-in-time-window': '3d' }),
    inForce: shows({ retention: { pointInTimeWindowMs: 3 * DAY_MS } }),
    problems: [WEAKENED],
    sent: [/^settings-weakened open: .*Previous: .* of the last 30d\. New: .* of the last 3d\./],
  },
  {
    name: 'its confirmation',
    make: async (host) => await paste(host, await host.run('status'), 'gc confirm'),
    inForce: async (host) => expect(await host.run('status')).toMatch(/all is well/i),
    sent: [/^settings-weakened ended/],
  },
];
