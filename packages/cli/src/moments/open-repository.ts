import type { Identities, Inventory, ObjectStore } from '@etcd-ops/core';
import { adoptWithProgress } from '../layouts/adopted-repository.ts';
import { readLayout } from '../layouts/read-layout.ts';
import type { DestinationOptions } from '../options/destination-option.ts';
import type { AdoptingOptions } from '../options/layout-options.ts';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import type { ProgressMode } from '../output/progress-line.ts';

export interface RepositorySourceOptions
  extends RepositoryOptions, DestinationOptions, AdoptingOptions, IdentityOptions {
  timeline?: number;
  progress: ProgressMode;
}

/** A repository with readable deltas, in any layout. */
export interface ReadableRepository extends AsyncDisposable {
  store: ObjectStore;
  inventory: Inventory;
  identities: Identities | undefined;
  /** The converted copy is removed with the scope, so results based on it cannot be cached. */
  isTranslated: boolean;
}

/** Opens a repository; converts one timeline first if another tool wrote it. */
export async function openRepository(
  options: RepositorySourceOptions,
  signal: AbortSignal,
): Promise<ReadableRepository> {
  const { store, inventory, foreign } = await readLayout(options, signal);
  const identities = await identitiesOf(options);
  if (foreign === undefined) {
    return {
      store,
      inventory,
      identities,
      isTranslated: false,
      [Symbol.asyncDispose]: async () => await store.close?.(),
    };
  }
  const { timeline, tempDir, progress } = options;
  const scope = { kind: 'timeline' as const, ...(timeline === undefined ? {} : { timeline }) };
  const adopted = await adoptWithProgress(store, foreign, { scope, tempDir, progress, signal });
  return {
    store: adopted.store,
    inventory: adopted.inventory,
    identities,
    isTranslated: true,
    [Symbol.asyncDispose]: async () => await adopted[Symbol.asyncDispose](),
  };
}
