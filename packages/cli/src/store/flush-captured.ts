import type { FlushOptions } from '@etcd-ops/bus';
import { readInventory, type UnstoredChanges, type ObjectStore } from '@etcd-ops/core';
import type { GrowingBackups } from '@etcd-ops/actions/moment';
import type { CapturedBy } from './request-flush.ts';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';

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

/** Returns the repository that the flags name, for `resolveMoment`. Its `store` must be in our own format. */
export function growingBackups(
  store: ObjectStore,
  options: IdentityOptions & { clusterName: string },
  signal?: AbortSignal,
): GrowingBackups {
  return {
    flush: (upTo) => flushCaptured(options, { upTo, signal }),
    list: async () => ({
      store,
      identities: await identitiesOf(options),
      inventory: await readInventory(store, options.clusterName, { signal }),
    }),
  };
}
