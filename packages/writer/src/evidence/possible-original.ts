import { hostname } from 'node:os';
import { dialsOwnHost } from '@etcd-ops/core/addresses';
import type { WriterRecord } from '@etcd-ops/core';

/**
 * How long a host that may be a clone waits before it writes to the repository. The wait gives the original host time to boot and resume
 * its backups. A host that was only renamed looks like a clone, so it also waits once.
 */
export const ORIGINAL_BOOT_MS = 120_000;

/**
 * Returns whether this host may be a clone of the host whose daemon wrote the given writer record. A different host name is not enough,
 * because a container gets a new name at each start. The record must also describe a single-member etcd on the loopback address. Such an
 * etcd is cloned together with its daemon, and keeps running on the clone.
 */
export function isPossibleOriginal({ host, endpoints, members = [] }: WriterRecord): boolean {
  return host !== hostname() && members.length <= 1 && endpoints.some(dialsOwnHost);
}
