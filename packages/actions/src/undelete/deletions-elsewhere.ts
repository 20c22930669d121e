import { orError } from '@etcd-ops/core';
import { hasDeletionTimestamp, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { readLaterChanges } from './later-changes.ts';
import type { SavedKeys } from './read-saved-keys.ts';
import type { SearchContext } from './search-deletions.ts';
import type { UndeleteRequest } from './undelete-request.ts';

/**
 * Handles an etcd that several Kubernetes API servers share, each below its own key prefix (registry). If a selected namespace was deleted
 * below another prefix but not below `/registry`, the user probably means the API server with the other prefix. The namespace is then
 * listed as `deleted` in `otherRegistries`. Deletions before the revision that is being restored are ignored.
 */
export async function withDeletionsElsewhere(
  saved: SavedKeys,
  { namespace: namespaces = [] }: UndeleteRequest,
  context: SearchContext,
): Promise<SavedKeys> {
  const { otherRegistries: others = [], moment } = saved;
  if (others.length === 0 || namespaces.length === 0) return saved;
  const namespaceKey = (prefix: string, name: string): string => `${prefix}/namespaces/${name}`;
  const prefixes = [REGISTRY_PREFIX, ...others.map(({ prefix }) => prefix)];
  const keys = prefixes.flatMap((prefix) => namespaces.map((name) => namespaceKey(prefix, name)));
  /** Maps each deleted namespace to whether it is still gone, that is, whether it has not been written since. */
  const isGone = new Map<string, boolean>();
  const wanted = new Set(keys);
  // Errors are ignored, because an etcd user may be limited to the keys of one API server, and this hint must not block an undelete there.
  await orError(() =>
    readLaterChanges(
      saved,
      {
        keys,
        onChange: ({ key, revision, isTombstone, put }) => {
          if (!wanted.has(key) || revision <= moment.facts.revision) return;
          const isDeletion = isTombstone || hasDeletionTimestamp(put().value);
          // A write matters only after a deletion, where it means that the namespace was created again.
          if (isDeletion || isGone.has(key)) isGone.set(key, isDeletion);
        },
      },
      context,
    ),
  );
  const notDeletedInDefault = namespaces.filter((name) => !isGone.has(namespaceKey(REGISTRY_PREFIX, name)));
  const otherRegistries = others.map(({ prefix }) => {
    const deleted = notDeletedInDefault.filter((name) => isGone.get(namespaceKey(prefix, name)) === true);
    return { prefix, ...(deleted.length > 0 && { deleted }) };
  });
  return { ...saved, otherRegistries };
}
