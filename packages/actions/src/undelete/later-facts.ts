import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { withDeletionsElsewhere } from './deletions-elsewhere.ts';
import { registriesBeside } from './other-registries.ts';
import { withEndings } from './read-endings.ts';
import type { SavedKeys } from './read-saved-keys.ts';
import type { SearchContext } from './search-deletions.ts';
import type { UndeleteRequest } from './undelete-request.ts';

/**
 * Adds information about what happened to an undelete's keys after the revision that they are restored from. `withEndings` marks Jobs that
 * finished and disks that were erased. If other API servers share this etcd, the result also lists their key prefixes, and the namespaces
 * that were deleted below each prefix.
 */
export async function withLaterFacts(
  saved: SavedKeys,
  request: UndeleteRequest,
  context: SearchContext,
): Promise<SavedKeys> {
  // Search for further API server prefixes only if Kubernetes' default, /registry, is the only one known so far.
  const isDefault = saved.registryPrefixes.join() === REGISTRY_PREFIX;
  const others = isDefault ? await registriesBeside(request, context, saved) : {};
  return await withDeletionsElsewhere({ ...(await withEndings(saved, request, context)), ...others }, request, context);
}
