import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { expect, test } from 'vitest';
import { containsEtcd, sharesDeviceWithEtcd } from './etcd-disk.ts';
import { mountAt, readMounts } from './mounts.ts';
import { fakeHost, type FakeHostOptions } from './testing/fake-host.ts';

const mounts = { 'the ssd': '8:17', wal: '8:33' };
const etcd = { data: '8:17' };
const hidden = { etcd, hidesProcesses: true };
const SSD = ['the ssd', 'the ssd'];

test.for<[string, FakeHostOptions, string, string[][]?]>([
  ['a workstation', {}, 'no no no'],
  ['a visible etcd', { etcd }, 'no yes no'],
  ['a WAL that only its locks show', { etcd: { ...etcd, wal: '8:33' } }, 'no yes unknown'],
  ['an etcd inside another program', { etcd, files: { 'proc/70/comm': 'pd-server' } }, 'no unknown no'],
  ['the etcd of a proof', { etcd, files: { 'proc/70/cmdline': 'etcd\0--name=rehearsal\0' } }, 'no unknown no'],
  ['a stopped etcd in a usual place', { files: { 'var/lib/etcd/member': '' } }, 'unknown no no'],
  ['a stopped etcd with a record', {}, 'no unknown no', [SSD]],
  ['an etcd in an overlay', { etcd, mounts: { 'the ssd': '8:17 overlay' } }, 'unknown yes unknown'],
  ['a container', { hidesProcesses: true }, 'unknown unknown unknown'],
  ['a unit without a record', hidden, 'unknown unknown unknown'],
  ['a unit with a record', hidden, 'no yes no', [SSD]],
  ['a recorded WAL', { ...hidden, etcd: { ...etcd, wal: '8:33' } }, 'no yes yes', [['the ssd', 'wal']]],
  ['an etcd that was moved', hidden, 'unknown unknown unknown', [['gone', 'the ssd']]],
  ['an etcd that has left a copy', hidden, 'unknown unknown unknown', [['wal', 'wal']]],
  ['an etcd that came after the record', hidden, 'no unknown no', []],
])('the disks of %s', ([, options, expected, record]) => {
  using host = fakeHost({ mounts, ...options });
  host.record({
    members: record?.map(([data, wal]) => ({ clientPorts: [], dataDir: host.path(data!), walDir: host.path(wal!) })),
  });
  symlinkSync('the ssd', host.path('link'));
  expect(['wall', 'link/new/file', 'wal'].map((name) => containsEtcd(host.path(name))).join(' ')).toBe(expected);
});

test('nothing is known without /proc, or without its list of locks', () => {
  expect(containsEtcd('/')).toBe('unknown');
  using host = fakeHost();
  rmSync(host.path('proc/locks'));
  expect(containsEtcd('/')).toBe('unknown');
});

test('the disk of an etcd that restarts is not taken for a free one', () => {
  using host = fakeHost({ mounts, etcd });
  expect(containsEtcd(host.path('the ssd'))).toBe('yes');
  host.write('proc/locks', '');
  host.record({});
  expect(containsEtcd(host.path('the ssd'))).toBe('unknown');
});

test('a unit notices that the data has moved away from its WAL', () => {
  using host = fakeHost({ mounts, ...hidden, etcd: { ...etcd, wal: '8:33' } });
  mkdirSync(host.path('proc/self/ns'));
  symlinkSync('pid:[4026531836]', host.path('proc/self/ns/pid'));
  const answers = ['wal', 'the ssd'].map((data) => {
    host.record({ members: [{ clientPorts: [], dataDir: host.path(data), walDir: host.path('wal') }] });
    return containsEtcd(host.path('the ssd'));
  });
  expect(answers).toEqual(['unknown', 'yes']);
});

test.for(['', '{"members":[', '[]', '{"members":[{}]}'])('the damaged record %j says nothing', (text) => {
  using host = fakeHost({ hidesProcesses: true });
  host.record({ members: [] });
  host.write('config.disks.json', text);
  expect(containsEtcd('/')).toBe('unknown');
});

test('a mount hides the deeper mounts of its parent', () => {
  const lines = ['2 1 8:2 / /a/b', '1 1 8:1 / /', '3 1 8:3 / /a', '4 3 8:4 / /a'];
  using _host = fakeHost({ files: { 'proc/self/mountinfo': lines.map((line) => `${line} rw - xfs`).join('\n') } });
  expect(mountAt('/a/b/c', readMounts())?.device).toBe('8:4');
});

test.for([
  ['another partition', '8:2', 'yes'],
  ['a volume on another partition', '253:0', 'yes'],
  ['an image on its file system', '7:0', 'yes'],
  ['another disk', '8:16', 'no'],
  ['a share', '0:50 nfs4', 'no'],
  ['a pool', '0:50 zfs', 'unknown'],
  ['a device that /sys lacks', '9:9', 'unknown'],
] as const)("whether %s has the speed of etcd's disk in common", ([, source, expected]) => {
  const files = {
    'proc/self/fdinfo/9': 'pos:\t0\nmnt_id:\t2',
    'sys/sda/dev': '8:0',
    'sys/sda/sda1/partition': '1',
    'sys/sda/sda2/partition': '2',
    'sys/dev/block/253:0/slaves/sda2/dev': '8:2',
    'sys/dev/block/7:0/loop/backing_file': '/image',
  };
  using host = fakeHost({ mounts: { other: source }, etcd: { data: '8:1' }, files });
  for (const disk of ['8:0', '8:16']) mkdirSync(host.path(`sys/dev/block/${disk}/slaves`), { recursive: true });
  for (const part of [1, 2]) symlinkSync(`../../sda/sda${part}`, host.path(`sys/dev/block/8:${part}`));
  expect(sharesDeviceWithEtcd({ fd: 9 })).toBe(expected);
});

test.for([
  ['253:0', 'yes'],
  ['9:9', 'unknown'],
] as const)('one disk of an array, beside an etcd on %s', ([data, expected]) => {
  const files = { 'sys/dev/block/253:0/slaves/a/dev': '8:1', 'sys/dev/block/253:0/slaves/b/dev': '8:16' };
  using host = fakeHost({ etcd: { data }, files });
  for (const disk of ['8:1', '8:16']) mkdirSync(host.path(`sys/dev/block/${disk}/slaves`), { recursive: true });
  expect(sharesDeviceWithEtcd('/')).toBe(expected);
  expect(sharesDeviceWithEtcd({ fd: 9 })).toBe('unknown');
});
