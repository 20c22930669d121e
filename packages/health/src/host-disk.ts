import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import {
  allocatedBytes,
  configuredReserve,
  containsEtcd,
  isCriticallyFull,
  readDiskSpace,
  withReserve,
  type FreeSpace,
} from '@etcd-ops/core';
import { formatBytes, type LocalizedText } from '@etcd-ops/texts';
import { readEvictionPercent } from './kubelet-eviction.ts';
import type { HealthProblem } from './problems/problem.ts';

/**
 * The temporary disk space that backup jobs need. A test restore, or building a full snapshot from existing backups, needs up to twice the
 * database size. The etcd that a test starts also allocates two WAL files.
 */
const WORK = { databases: 2, bytes: 128_000_000 };
const NEARLY_FULL_SHARE = 0.9;

export interface HostDisk extends FreeSpace {
  path: string;
  totalBytes: number;
  /** The disk space that running jobs and caches use. It counts as available, because the next job can reuse it. */
  spooledBytes: number;
  /** The kubelet's eviction threshold. It is 0 without a kubelet, or if the user has set the reserved disk space explicitly. */
  evictionPercent: number;
}

/** Reads the disk that holds a state directory, or will hold it. Returns undefined if it cannot be read. */
export async function readHostDisk(stateDir: string, givenReserve?: number): Promise<HostDisk | undefined> {
  const path = resolve(stateDir);
  let existing = path;
  while (!existsSync(existing)) existing = dirname(existing);
  try {
    const [stats, reserveBytes] = [await readDiskSpace(existing), givenReserve ?? configuredReserve()];
    return {
      ...withReserve(stats, existing),
      path,
      totalBytes: stats.totalBytes,
      spooledBytes: allocatedBytes(join(path, 'spool')),
      evictionPercent: await readEvictionPercent(path, stats.totalBytes),
      // An explicit reserve replaces both the default reserve and the kubelet's threshold.
      ...(reserveBytes !== undefined && { reserveBytes, evictionPercent: 0 }),
    };
  } catch {
    return undefined;
  }
}

/** Returns a problem if the disk is full, or has too little space to back up and test the database. A reserve of 0 gives no warning. */
export function judgeDisk(disk: HostDisk | undefined, databaseBytes = 0): HealthProblem[] {
  if (disk === undefined) return [];
  const { path, freeBytes, reserveBytes, totalBytes, spooledBytes, evictionPercent } = disk;
  const facts = { host: hostname(), path, freeBytes };
  if (isCriticallyFull(disk)) return [{ id: 'disk-full', facts }];
  const evictionBytes = Math.floor((totalBytes * evictionPercent) / 100);
  const neededBytes = Math.max(reserveBytes, evictionBytes) + WORK.databases * databaseBytes + WORK.bytes;
  if (reserveBytes === 0 || freeBytes + spooledBytes >= neededBytes) return [];
  return [
    { id: 'disk-low', facts: { ...facts, neededBytes, ...(evictionBytes > reserveBytes && { evictionPercent }) } },
  ];
}

/** Returns a warning for `init` if backups would nearly fill etcd's disk. They still fit, so this is not reported as a health problem. */
export function describeNearlyFull(disk: HostDisk | undefined, databaseBytes = 0): LocalizedText[] {
  if (disk === undefined || configuredReserve() !== undefined || containsEtcd(disk.path) !== 'yes') return [];
  const { path, freeBytes, spooledBytes, totalBytes } = disk;
  const usedShare = 1 - (freeBytes + spooledBytes - WORK.databases * databaseBytes - WORK.bytes) / totalBytes;
  if (usedShare < NEARLY_FULL_SHARE) return [];
  const [free, percent] = [formatBytes(freeBytes), Math.floor(100 * usedShare)];
  return [
    {
      en: `The disk that contains ${path} also holds etcd's data, and has ${free} free. Backups and test restores will temporarily fill the disk to ${percent} %.`,
      zh: `${path} 所在的磁盘也存放 etcd 的数据，剩余 ${free}。备份和恢复测试会使其用量暂时达到 ${percent}%。`,
    },
  ];
}
