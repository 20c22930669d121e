import type { FlushOptions } from '@etcd-ops/bus';
import { readInventory, type UnstoredChanges, type ObjectStore } from '@etcd-ops/core';
import type { GrowingBackups } from '@etcd-ops/actions/moment';
import type { CapturedBy } from './request-flush.ts';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';

/**
 * Asks the daemon or fleet that writes this repository to upload the changes that it has captured. Returns what is still missing from the
 * store. The option `capturedBy` identifies that daemon or fleet. It has no flag, and is set by `resolveTarget`.
 */
export async function flushCaptured(
  { capturedBy, clusterName }: { capturedBy?: CapturedBy; clusterName: string },
  flush: FlushOptions,
): Promise<UnstoredChanges | undefined> {
  // The NATS client is imported only when needed, because loading it takes longer than a small restore.
  return capturedBy && (await (await import('./request-flush.ts')).requestFlush(capturedBy, clusterName, flush));
}

/** Returns the repository that the flags specify, for `resolveMoment`. `store` must have the native layout of etcd-ops. */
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
