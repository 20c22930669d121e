import { readInventory } from '@etcd-ops/core';
import type { RepositorySource } from '@etcd-ops/mirror';
import { momentCacheOf } from '../moments/cache-env.ts';
import type { ReadableRepository } from '../moments/open-repository.ts';
import type { MirrorCommandOptions } from './mirror-flags.ts';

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
