import type { WriterEntry } from '@etcd-ops/core';
import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { findDaemon } from './find-daemon.ts';
import { inspectHost } from './inspect/inspect-host.ts';
import type { KnownBackups } from './known-backups.ts';
import type { MemberHost } from './member-host.ts';
import { findStandIns } from './stand-ins.ts';
import { folderHost, missingHostPrograms } from './testing/folder-host.ts';

const BACKED_UP = 7n;
const member = (name: string, address: number) => ({ name, peerUrls: [`http://h${address}:2380`] });
const known = { recorded: { members: [member('m1', 1), member('m2', 2)] }, clusterIds: [BACKED_UP] } as KnownBackups;

function host(name: string, address: number, { clusterId = 9n, initialCluster = '' } = {}): MemberHost {
  const flags = new Map(initialCluster === '' ? [] : [['initial-cluster', initialCluster]]);
  return {
    ...member(name, address),
    shell: { label: `h${address}` },
    disk: { identity: { clusterId } },
    etcd: { flags },
  } as unknown as MemberHost;
}

test.for<[string, MemberHost[], string[], string[]]>([
  ['a new cluster replaces all members', [host('a', 4)], [], ['m1', 'm2']],
  ['a new host replaces the member of its name', [host('m1', 1), host('m2', 4)], [], ['m2']],
  ['--ssh names the member', [host('m1', 1), host('a', 4)], ['m2=h4'], ['m2']],
  ['a host that was to join replaces none', [host('a', 4, { initialCluster: 'm1=http://h1:2380' })], [], []],
  ['a member that is newer than the record replaces none', [host('a', 4, { clusterId: BACKED_UP })], [], []],
])('%s', ([, hosts, ssh, expected]) => {
  const { replaced } = findStandIns({ hosts, record: undefined }, known, { action: 'cluster', ssh });
  expect(replaced.map(({ name }) => name)).toEqual(expected);
});

test(
  'a daemon is awaited only if its host has survived, or a standby runs',
  skipFor(missingHostPrograms()),
  async ({ signal }) => {
    await using root = tempDir();
    const shell = folderHost(root.path);
    shell.write('proc/uptime', '60.00 0\n');
    shell.write('proc/1/stat', '1 (systemd)\n');
    const site = {
      hosts: [{ shell, facts: { ...(await inspectHost(shell)), hostname: 'cp1' } }],
      lost: [member('cp2', 2)],
      isAllNew: false,
    };
    const isAwaited = (name: string, ageMs: number): Promise<boolean> => {
      const record = { host: name, state: 'writes', ttlMs: 600_000, endpoints: ['http://h1:2379'] };
      return findDaemon([{ record, modifiedAtMs: Date.now() - ageMs } as WriterEntry], site, signal);
    };
    expect(await isAwaited('cp1', 0), 'renewed since the boot').toBe(true);
    expect(await isAwaited('cp1', 120_000), 'from before the boot').toBe(false);
    expect(await isAwaited('backup-server', 120_000)).toBe(true);
    expect(await isAwaited('cp2', 0), 'on a lost host').toBe(false);
    shell.write('bin/systemctl', '#!/bin/sh\necho active\n');
    expect(await isAwaited('cp2', 0), 'with a standby').toBe(true);
  },
);
