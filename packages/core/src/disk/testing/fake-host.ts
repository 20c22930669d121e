import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { DiskRecord } from '../disk-record.ts';
import { followDiskRecord } from '../etcd-disk.ts';

const ROOT = 'ETCD_OPS_SYSTEM_ROOT';

export interface FakeHostOptions {
  /** The device of each further file system, and its type after a blank, by a folder below `path`. `/` is on 8:1. */
  mounts?: Record<string, string>;
  /** The devices of a running etcd. */
  etcd?: { data: string; wal?: string };
  hidesProcesses?: boolean;
  files?: Record<string, string>;
}

/**
 * Gives this process another /proc and /sys, until the result is disposed of. Without it, `containsEtcd` says "unknown" in
 * tests. It says "no" with `fakeHost()`, and "yes" with `fakeHost({ etcd: { data: '8:1' } })`.
 */
export function fakeHost({ mounts = {}, etcd, hidesProcesses = false, files }: FakeHostOptions = {}) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'fake-host-')));
  const path = (name: string): string => join(root, name);
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(path(name)), { recursive: true });
    writeFileSync(path(name), `${text}\n`);
  };
  const lines = Object.entries(mounts).map(([folder, source], index) => {
    const [device, type = 'ext4'] = source.split(' ');
    mkdirSync(path(folder), { recursive: true });
    return `${index + 2} 1 ${device} / ${path(folder).replaceAll(' ', '\\040')} rw - ${type} none rw`;
  });
  const mountList = ['1 0 8:1 / / rw - ext4 none rw', ...lines].join('\n');
  const wal = etcd && lockLine('OFDLCK', -1, etcd.wal ?? etcd.data);
  const all = {
    'proc/self/mountinfo': mountList,
    'proc/locks': etcd === undefined ? '' : [lockLine('FLOCK ', 70, etcd.data), wal, wal].join('\n'),
    ...(!hidesProcesses && { 'proc/2/comm': 'kthreadd', 'proc/70/comm': 'etcd', 'proc/70/mountinfo': mountList }),
    ...files,
  };
  for (const [name, text] of Object.entries(all)) write(name, text);
  const before = process.env[ROOT] ?? '';
  process.env[ROOT] = root;
  return {
    path,
    write,
    /** Leaves a record as `init` does, beside the settings `config.yaml`. */
    record(record: DiskRecord): void {
      write('config.disks.json', JSON.stringify(record));
      followDiskRecord(path('config.yaml'));
    },
    [Symbol.dispose](): void {
      process.env[ROOT] = before;
      followDiskRecord(undefined);
      rmSync(root, { recursive: true });
    },
  };
}

function lockLine(kind: string, pid: number, device: string): string {
  const numbers = device.split(':').map((part) => Number(part).toString(16).padStart(2, '0'));
  return `1: ${kind} ADVISORY  WRITE ${pid} ${numbers.join(':')}:12 0 EOF`;
}
