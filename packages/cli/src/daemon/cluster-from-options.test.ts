import { resolve } from 'node:path';
import { hasChosenRules, type ClusterSpec } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { clusterCommand } from '../fleet/cluster-command.ts';
import { snapshotCommand } from '../snapshot/snapshot-command.ts';
import { readCommandLine } from '../command-line/command-line.ts';
import type { Command } from '../options/define-command.ts';
import { parseClusters } from '@etcd-ops/daemon';
import { clusterFromOptions, type ClusterOptions } from './cluster-from-options.ts';

const clusterOf = (...line: string[]) => specOf(snapshotCommand, line);

async function specOf(command: Command, line: string[]): Promise<ReturnType<typeof clusterFromOptions>> {
  const read = await readCommandLine(command, line, {});
  if (read.kind === 'help') throw new Error('help was asked for');
  return clusterFromOptions(read.options as unknown as ClusterOptions);
}

test('the defaults are those in the README of the Go etcd-ops', async () => {
  expect(await clusterOf()).toMatchObject({
    name: 'etcd.bak',
    endpoints: ['127.0.0.1:2379'],
    store: { provider: 'Local', bucket: resolve('default.bak') },
    snapshots: { schedule: '*/20 * * * *', codec: 'none', deltaPeriodMs: 10_000, deltaBytesMax: 10_485_760 },
    retention: { maxBackups: 240, gcPeriodMs: 60_000, graceMs: 900_000 },
    defrag: { enabled: true, schedule: '0 0 */3 * *' },
    timeouts: { connectMs: 30_000, snapshotMs: 900_000, defragMs: 480_000 },
    timezone: Intl.DateTimeFormat().resolvedOptions().timeZone,
  });
});

test('a cluster added by flags gets the same spec as one added by a file', async () => {
  const line = ['add', '--cluster-name', 'prod', '--endpoints', '10.0.0.1:2379', '--bucket', '/backups'];
  const inFile = 'name: prod\nendpoints: [10.0.0.1:2379]\nstore: { provider: Local, bucket: /backups }';
  expect([await specOf(clusterCommand, line)]).toEqual(parseClusters(inFile, { name: 'prod.yaml', directory: '/' }));
});

test('the preset means the same as a flag and in a file of clusters', async () => {
  const line = ['add', '--cluster-name', 'prod', '--endpoints', 'a:2379', '--bucket', '/b', '--preset', 'recommended'];
  const inFile = 'preset: recommended\nclusters: [{ name: prod, endpoints: [a:2379], store: { bucket: /b } }]';
  expect([await specOf(clusterCommand, line)]).toEqual(parseClusters(inFile, { name: 'prod.yaml', directory: '/' }));
});

test('the preset replaces defaults, but no flag or variable', async () => {
  expect(await clusterOf('--preset', 'recommended')).toMatchObject({
    snapshots: { schedule: '@daily', codec: 'zstd' },
    retention: { maxBackups: 7, pointInTimeWindowMs: 7 * 86_400_000 },
  });
  const environment = { ETCD_OPS_PRESET: 'recommended', ETCD_OPS_MAX_BACKUPS: '240' };
  expect(await readCommandLine(snapshotCommand, ['--no-enable-compression'], environment)).toMatchObject({
    options: { schedule: '@daily', enableCompression: false, maxBackups: 240 },
  });
  expect(await clusterOf('--preset', 'none')).toEqual(await clusterOf());
});

test('invalid schedules are reported with their flags before anything starts', async () => {
  expect((await clusterOf('--schedule', '@every 30s', '--timezone', 'Asia/Shanghai')).timezone).toBe('Asia/Shanghai');
  const wrong = clusterOf('--schedule', '61 * * * *', '--defrag-schedule', '@sometimes');
  await expect(wrong).rejects.toMatchObject({
    code: 'CONFIG_INVALID',
    message: expect.stringMatching(/--schedule: "61 .*; --defrag-schedule: "@sometimes"/),
  });
  await expect(clusterOf('--timezone', 'Mars/Olympus')).rejects.toThrow(/--timezone: .*Mars/);
  await expect(clusterOf('--max-backups', '0')).rejects.toThrow(/--max-backups: /);
});

test('maintenance of the live cluster: a window and a threshold for defragmentation, and the history that etcd keeps', async () => {
  const { defrag, compaction } = await clusterOf(
    ...['--defrag-schedule', '0 2 * * *', '--defrag-window', '3h', '--defrag-threshold', '40'],
    ...['--etcd-keep-history', '1d', '--etcd-keep-revisions=1000'],
  );
  expect(defrag).toMatchObject({ schedule: '0 2 * * *', windowMs: 10_800_000, minReclaimPercent: 40 });
  expect(compaction).toEqual({ keepMs: 86_400_000, keepRevisions: 1_000 });
  expect((await clusterOf()).compaction).toBeUndefined();
  await expect(clusterOf('--defrag-threshold', '101')).rejects.toThrow(/--defrag-threshold: /);
});

test('retention flags; the policy KeepRules needs at least one rule', async () => {
  const { retention } = await clusterOf(
    ...['--keep-daily', '7', '--keep-within=36h', '--point-in-time-window', '2d', '--garbage-collection-grace', '0'],
  );
  expect(retention).toEqual({
    maxBackups: 240,
    keepDaily: 7,
    keepWithinMs: 129_600_000,
    pointInTimeWindowMs: 172_800_000,
    gcPeriodMs: 60_000,
    graceMs: 0,
  });
  // The flag's name in etcd-backup-restore.
  expect((await clusterOf('--delta-snapshot-retention-period', '24h')).retention).toMatchObject({
    pointInTimeWindowMs: 86_400_000,
  });
  await expect(clusterOf('--garbage-collection-policy', 'keeprules')).rejects.toThrow(
    /--garbage-collection-policy: The policy KeepRules needs at least one rule/,
  );
});

test('without insecure transport all endpoints use TLS', async () => {
  const endpoints = ['--endpoints', 'a:2379,https://b:2379'];
  expect((await clusterOf(...endpoints)).endpoints).toEqual(['a:2379', 'https://b:2379']);
  expect((await clusterOf(...endpoints, '--insecure-transport')).endpoints).toEqual(['a:2379', 'https://b:2379']);
  for (const no of [['--insecure-transport', 'false'], ['--no-insecure-transport']]) {
    expect((await clusterOf(...endpoints, ...no)).endpoints).toEqual(['https://a:2379', 'https://b:2379']);
  }
  await expect(clusterOf('--endpoints', 'http://a:1', '--no-insecure-transport')).rejects.toMatchObject({
    code: 'USAGE',
    message: expect.stringContaining('http://a:1'),
  });
});

test('compression is off by default, and gzip by default when enabled', async () => {
  expect((await clusterOf('--compression-policy', 'zlib')).snapshots.codec).toBe('none');
  expect((await clusterOf('--enable-compression', 'true')).snapshots.codec).toBe('gzip');
  expect((await clusterOf('--enable-compression', '--compression-policy', 'zlib')).snapshots.codec).toBe('zlib');
});

test('one user does everything, or a second one does maintenance', async () => {
  const reader = ['--etcd-username', 'reader', '--etcd-password-file', '/secrets/reader'];
  const root = ['--maintenance-username', 'root', '--maintenance-password-file', '/secrets/root'];
  const alone = await clusterOf(...reader);
  expect(alone.auth).toEqual({ username: 'reader', passwordFile: '/secrets/reader' });
  expect(alone.maintenanceAuth).toBeUndefined();
  expect((await clusterOf(...reader, ...root)).maintenanceAuth).toEqual({
    username: 'root',
    passwordFile: '/secrets/root',
  });
  await expect(clusterOf('--maintenance-username', 'root')).rejects.toMatchObject({
    code: 'CONFIG_INVALID',
    remedy: expect.stringContaining('--maintenance-password-file'),
  });
});

test('retention rules count as chosen even if they have the default values', async () => {
  const chosenOf = ({ destinations = [], ...primary }: ClusterSpec) => [primary, ...destinations].map(hasChosenRules);
  const offsite = ['--offsite-bucket', '/far'];
  expect(chosenOf(await clusterOf(...offsite, '--preset', 'none', '--garbage-collection-grace', '1h'))).toEqual([
    false,
    false,
  ]);
  expect(chosenOf(await clusterOf(...offsite, '--max-backups', '240'))).toEqual([true, false]);
  expect(chosenOf(await clusterOf(...offsite, '--offsite-keep', '30d'))).toEqual([false, true]);
});
