import { existsSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import {
  allocatedBytes,
  configuredReserve,
  isCriticallyFull,
  readDiskSpace,
  roomOf,
  type DiskRoom,
} from '@etcd-ops/core';
import type { HealthProblem } from './problems/problem.ts';

/** A proof and an interim full take up to twice the database, and the test etcd of a proof allocates two WAL files. */
const WORK = { databases: 2, bytes: 128_000_000 };
/** The kubelet's defaults for `nodefs.available` and `imagefs.available`. Source: "Node-pressure Eviction". */
const EVICTION_PERCENT = { node: 10, images: 15 };
const IMAGE_FOLDERS = ['/var/lib/containerd', '/var/lib/containers', '/var/lib/rancher'];

export interface HostDisk extends DiskRoom {
  path: string;
  totalBytes: number;
  /** Running jobs and caches hold this much, which the next job gets again. */
  spooledBytes: number;
  /** It is 0 where the user has set the reserve, and so has said how much must stay free. */
  evictionPercent: number;
}

/** Reads the disk that holds a state directory, or will hold it. Returns undefined if it cannot be read. */
export async function readHostDisk(stateDir: string, givenReserve?: number): Promise<HostDisk | undefined> {
  const path = resolve(stateDir);
  let existing = path;
  while (!existsSync(existing)) existing = dirname(existing);
  try {
    const [stats, reserveBytes] = [await readDiskSpace(existing), givenReserve ?? configuredReserve()];
    const isOnDisk = (folder: string): boolean => existsSync(folder) && statSync(folder).dev === statSync(existing).dev;
    const hasImages = existsSync('/var/lib/kubelet') && IMAGE_FOLDERS.some(isOnDisk);
    return {
      ...roomOf(stats),
      path,
      totalBytes: stats.totalBytes,
      spooledBytes: allocatedBytes(join(path, 'spool')),
      evictionPercent: EVICTION_PERCENT[hasImages ? 'images' : 'node'],
      ...(reserveBytes !== undefined && { reserveBytes, evictionPercent: 0 }),
    };
  } catch {
    return undefined;
  }
}

/** Returns whether the disk is full, or too small for the work on a database. A reserve of 0 turns the warning off. */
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
