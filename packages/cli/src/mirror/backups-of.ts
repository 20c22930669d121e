import { readInventory, type RestoreTarget } from '@etcd-ops/core';
import type { RepositorySource } from '@etcd-ops/mirror';
import { resolveMoment, type GrowingBackups, type ResolvedMoment } from '@etcd-ops/actions/moment';
import { momentCacheOf } from '../moments/cache-env.ts';
import type { ReadableRepository } from '../moments/open-repository.ts';
import type { MirrorCommandOptions } from './mirror-flags.ts';
import { flushCaptured } from '../store/flush-captured.ts';

/** Returns the options of the `RepositorySource` through which a mirror reads the backups of its source cluster. */
export function backupsOf(
  { store, inventory, identities, isTranslated }: ReadableRepository,
  options: MirrorCommandOptions,
  signal: AbortSignal,
): ConstructorParameters<typeof RepositorySource>[0] {
  return {
    store,
    identities,
    cache: momentCacheOf(options),
    // A converted copy of another tool's backups never changes, so it is not listed again.
    readInventory: async () => (isTranslated ? inventory : await readInventory(store, options.clusterName, { signal })),
  };
}

/**
 * Resolves a point in time in the backups of the mirror's source cluster. If the newest state cannot be restored, this function falls back
 * to an earlier state. The mirror later refuses to use the earlier state if newer changes had been captured from etcd.
 */
export async function resolveInSource(
  backups: ReturnType<typeof backupsOf>,
  target: RestoreTarget,
  options: MirrorCommandOptions,
  signal: AbortSignal,
): Promise<ResolvedMoment> {
  const source: GrowingBackups = {
    flush: (upTo) => flushCaptured(options, { upTo, signal }),
    list: async () => ({ ...backups, inventory: await backups.readInventory(signal) }),
  };
  return await resolveMoment(source, target, { allowOlder: true, signal });
}
