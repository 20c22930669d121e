import { freemem, totalmem } from 'node:os';
import { containerMemoryLimit, type FullManifest } from '@etcd-ops/core';

const MB = 1_000_000;
const EMPTY_ETCD_BYTES = 64 * MB;
/** The estimated memory that etcd's index uses for one key with its revisions. */
const INDEX_BYTES_PER_KEY = 300;

/**
 * Reads the available memory. `process.availableMemory` is unsuitable, because in a container it counts the page cache as used, and a test
 * restore has just filled that cache.
 */
function readMemory(): { hostBytes: number; containerBytes: number } {
  const limit = containerMemoryLimit() ?? Infinity;
  // On systems other than Linux, only completely unused memory is reported. File caches keep that number near zero.
  return {
    hostBytes: process.platform === 'linux' ? freemem() : totalmem(),
    containerBytes: limit - process.memoryUsage.rss(),
  };
}

/** Returns a reason if there is too little memory for a test etcd, which maps and reads its whole database when it starts. */
export function memoryObstacle(
  { plainBytes, keys = 0 }: Pick<FullManifest, 'plainBytes' | 'keys'>,
  { hostBytes, containerBytes } = readMemory(),
): string | undefined {
  const needed = EMPTY_ETCD_BYTES + plainBytes + keys * INDEX_BYTES_PER_KEY;
  // Subtract the size of the database. The host's own etcd has its database mapped into memory and needs that memory, but Linux counts it
  // as available.
  const spare = Math.max(0, Math.min(hostBytes - plainBytes, containerBytes));
  if (needed <= spare) return undefined;
  return `no test etcd was started, because it needs about ${Math.ceil(needed / MB)} MB of memory and only ${Math.floor(spare / MB)} MB is available`;
}
