import { hostname } from 'node:os';
import { dialsOwnHost } from '@etcd-ops/core/addresses';
import type { WriterRecord } from '@etcd-ops/core';

/** A possible clone waits this long for its original host to boot and keep the repository. A renamed host also waits this long, once. */
export const ORIGINAL_BOOT_MS = 120_000;

/**
 * Returns whether this host may be a clone of the host that wrote a record. A new host name alone does not suggest that, because a
 * container gets a new name at each start. But a single-member etcd on loopback is cloned together with its daemon, and keeps running.
 */
export function isPossibleOriginal({ host, endpoints, members = [] }: WriterRecord): boolean {
  return host !== hostname() && members.length <= 1 && endpoints.some(dialsOwnHost);
}
