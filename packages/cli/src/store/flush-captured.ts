import type { FlushOptions } from '@etcd-ops/bus';
import type { UnstoredChanges } from '@etcd-ops/core';
import type { CapturedBy } from './request-flush.ts';

/**
 * Asks the daemon or fleet that writes this repository to store what it has captured, and returns what is still missing. `capturedBy` is
 * not a flag: `resolveTarget` adds it to the options.
 */
export async function flushCaptured(
  { capturedBy, clusterName }: { capturedBy?: CapturedBy; clusterName: string },
  flush: FlushOptions,
): Promise<UnstoredChanges | undefined> {
  // The client of NATS takes longer to load than a small restore takes.
  return capturedBy && (await (await import('./request-flush.ts')).requestFlush(capturedBy, clusterName, flush));
}
