import { readFreeSpace } from '@etcd-ops/core';
import { EtcdMember } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';
import type { HandoverHost, Lack } from '@etcd-ops/writer';
import { hasSpaceForNats } from '../run/private-store.ts';

const TIMEOUT_MS = 5_000;

export async function findDiskLack(stateDir: string): Promise<Lack | undefined> {
  if (!(await hasSpaceForNats(stateDir))) return 'disk';
  const space = await readFreeSpace(stateDir).catch(() => undefined);
  return space !== undefined && space.freeBytes < space.reserveBytes ? 'reserve' : undefined;
}

/**
 * Returns what prevents this host from capturing changes, if anything. If a watch is running, etcd is not queried, because the watch shows
 * that the host can reach etcd and has caught up.
 */
export async function findLack(
  { cluster, stateDir, signal }: HandoverHost,
  isWatching: boolean,
): Promise<Lack | undefined> {
  const diskLack = await findDiskLack(stateDir);
  if (diskLack === 'disk') return diskLack;
  if (isWatching) return undefined;
  try {
    using member = new EtcdMember(cluster.endpoints[0]!, etcdAccess(cluster));
    await member.linearizableRead({ signal, timeoutMs: TIMEOUT_MS });
    return diskLack;
  } catch {
    return 'etcd';
  }
}
