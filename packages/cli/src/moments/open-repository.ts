import type { Identities } from '@etcd-ops/core';
import { adoptWithProgress } from '../layouts/adopted-repository.ts';
import { readLayout, type ReadLayout } from '../layouts/read-layout.ts';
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
export interface ReadableRepository extends Omit<ReadLayout, 'foreign'>, AsyncDisposable {
  /** The private age keys that decrypt the backups. */
  identities: Identities | undefined;
  /** Whether this is a temporary copy, converted from another tool's backups. Results based on it cannot be cached. */
  isTranslated: boolean;
}

/**
 * Opens a cluster's backups for reading. If another tool wrote them, one timeline is first converted into our format, in a temporary folder
 * that is removed on disposal.
 * @param layout The list of backups, if the command has already read it.
 */
export async function openRepository(
  options: RepositorySourceOptions,
  signal: AbortSignal,
  layout?: ReadLayout,
): Promise<ReadableRepository> {
  const { store, inventory, foreign, unstored } = layout ?? (await readLayout(options, signal));
  const identities = await identitiesOf(options);
  if (foreign === undefined) {
    return {
      store,
      inventory,
      identities,
      unstored,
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
