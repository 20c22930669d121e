import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import type { HostRecord } from '@etcd-ops/health/recovery';
import { HOST_FUNCTIONS } from './host-functions.ts';
import { runScript } from './host-shell.ts';
import type { HostEtcd } from './inspect/inspect-host.ts';
import { readDisk } from './inspect/read-disk.ts';
import { writeRecord, type MemberHost } from './member-host.ts';
import { folderHost, missingHostPrograms } from './testing/folder-host.ts';

test(
  'each etcd of a host keeps the record of its own last recovery',
  skipFor(missingHostPrograms()),
  async ({ signal }) => {
    await using scratch = tempDir();
    const shell = folderHost(scratch.path);
    const inspect = async (id: string, peer = id): Promise<MemberHost> => {
      const folders = { dataDir: scratch.file(id), walDir: scratch.file(id) };
      const etcd = { ...folders, service: { kind: 'unit', id, words: [] }, peerUrls: [peer] } as unknown as HostEtcd;
      const change: MemberHost['change'] = (script, values = {}) =>
        runScript(shell, HOST_FUNCTIONS + script, { values });
      return {
        shell,
        etcd,
        change,
        facts: { services: [] },
        disk: await readDisk(shell, etcd, signal),
      } as unknown as MemberHost;
    };
    const tokenOf = async (id: string, peer?: string) => (await inspect(id, peer)).disk.record?.token;
    const recover = async (id: string, serial: number): Promise<void> => {
      const [host, token, members] = [await inspect(id), `recovered-${serial}`, [{ name: 'm1', peerUrls: [id] }]];
      const record = { version: 1, serial, action: 'cluster', wish: [], token, keptAs: token, members, absent: [] };
      for (const step of ['swap', 'done']) await writeRecord(host, { ...record, step, hadDaemon: false } as HostRecord);
    };

    await recover('events', 1);
    expect(await tokenOf('main')).toBeUndefined();
    expect([await tokenOf('renamed', 'events'), await tokenOf('events', 'moved')]).toEqual([
      'recovered-1',
      'recovered-1',
    ]);
    await recover('main', 2);
    await recover('events', 3);
    await recover('main', 4);
    expect([await tokenOf('events'), await tokenOf('main')]).toEqual(['recovered-3', 'recovered-4']);
  },
);
