import { hostname } from 'node:os';
import { isLoopback } from '@etcd-ops/health/members';
import type { WriterRecord } from '@etcd-ops/core';

/** An original that boots within this time after its clone keeps the repository. A renamed host waits as long, once. */
export const ORIGINAL_BOOT_MS = 120_000;

/**
 * Returns whether this host may be a clone of the one that wrote a record. A new name alone says little, because a container gets one at
 * each start. But a lone etcd on loopback is copied together with its daemon, and runs on without its original.
 */
export function isPossibleOriginal({ host, endpoints, members = [] }: WriterRecord): boolean {
  return host !== hostname() && members.length <= 1 && endpoints.some(isLoopback);
}
