import { chmodSync, existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { currentDiskRecord } from '@etcd-ops/core';
import { fakeHost, type FakeHostOptions } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { recordDisks } from './record-disks.ts';

const OPEN_FILES = ['server/db/member/snap/db', 'wal/0000000000000000-0000000000000000.wal'];

/** A host with an outdated record, on which the process 70 has etcd's files open. */
function hostWithEtcd(options: FakeHostOptions = {}) {
  const host = fakeHost(options);
  host.record({ members: [{ clientPorts: [], dataDir: '/old', walDir: '/old' }] });
  host.write('proc/70/cmdline', 'etcd\0--name=m1\0');
  mkdirSync(host.path('proc/70/fd'));
  for (const [index, file] of OPEN_FILES.entries()) {
    host.write(file, '');
    symlinkSync(host.path(file), host.path(`proc/70/fd/${index}`));
  }
  return host;
}

test.for<[string, FakeHostOptions, string | undefined, string]>([
  ['a member', {}, 'm1', 'server/db'],
  ['k3s', { files: { 'proc/70/comm': 'k3s-server' } }, undefined, 'server/db'],
  ['a disk inside the data directory', { mounts: { 'server/db/member': '8:2' } }, 'm1', 'server/db/member/snap'],
])('records the folders of %s', async ([, options, name, data]) => {
  using host = hostWithEtcd(options);
  await recordDisks(host.path('config.yaml'), ['m1', 'm2'], undefined);
  const member = { name, clientPorts: ['2379'], dataDir: host.path(data), walDir: host.path('wal') };
  expect(currentDiskRecord()).toEqual({ members: [member] });
});

test.for<[string, FakeHostOptions, [] | undefined]>([
  ['no etcd runs', { files: { 'proc/70/comm': 'etcdctl' } }, []],
  ['processes are hidden', { hidesProcesses: true }, undefined],
  ["another cluster's etcd runs", {}, undefined],
])('replaces an outdated record where %s', async ([, options, members]) => {
  using host = hostWithEtcd(options);
  await recordDisks(host.path('config.yaml'), ['m2'], undefined);
  expect(currentDiskRecord()).toEqual({ members });
  expect(existsSync(host.path('config.disks.json'))).toBe(members !== undefined);
});

test.for<[string, Record<string, string>, number]>([
  ['a disk below a closed folder', { 'server/db': '8:2' }, 1],
  ['a closed folder on an open disk', {}, 0],
  ['a disk that is also mounted in an open place', { 'server/db': '8:1' }, 0],
])('what the service is warned of for %s', async ([, mounts, count]) => {
  using host = hostWithEtcd({ mounts });
  chmodSync(host.path('server'), 0o700);
  const service = { uid: process.getuid!() + 1, gid: process.getgid!() };
  expect(await recordDisks(host.path('config.yaml'), ['m1'], service)).toHaveLength(count);
});
