import { keyBytes, type Moment } from '@etcd-ops/core';
import { isStoredNamespace, locateIn, NAMESPACE_KEY, selectObjects } from '@etcd-ops/kubernetes/objects';
import { findRegistries } from '@etcd-ops/undo/undelete';
import { momentSource } from '../selection/key-sources.ts';
import { decryptionOf, resolveSearchSelection, type Selected } from '../undelete/search-deletions.ts';
import type { KeyScope } from './key-scope.ts';
import type { LocalRollbackContext, RollbackRequest } from './rollback-request.ts';

export interface SelectedScope extends KeyScope {
  /** The kinds from the request, with the short names of custom resources expanded. */
  kinds?: readonly string[] | undefined;
  otherRegistries?: Selected['otherRegistries'] | undefined;
}

/**
 * Returns the keys that a request selects. An object is selected if it has the requested labels either in the backup or in the cluster.
 * This lets the rollback revert a changed label. It also makes the selectors match the same keys again when the rollback is undone.
 */
export async function selectScope(
  request: RollbackRequest,
  open: () => Promise<Moment>,
  context: LocalRollbackContext,
): Promise<SelectedScope> {
  const { cluster, encryption } = context;
  // The timeline is not needed to look up names and labels, so 0 is passed for it.
  const live = momentSource(async () => await cluster.moment((await cluster.head()).revision, 0));
  const selected = await resolveSearchSelection(request, async () => await findRegistries(await open()), {
    sources: { moments: [momentSource(open), live] },
    labels: { decrypt: decryptionOf(encryption) },
  });
  const { registryPrefixes } = selected;
  if (selected.by === 'keys') {
    return { prefixes: [], keys: [...new Set(selected.keys)].map(keyBytes), registryPrefixes };
  }
  if (selected.by === 'prefix') return { prefixes: [keyBytes(selected.prefix)], keys: [], registryPrefixes };
  const { namespaces, kinds, names, otherRegistries } = selected;
  // `-n shop --kind cm` must neither revert nor delete the namespace itself.
  const isNarrowed = namespaces !== undefined && (kinds ?? names ?? request.selector) !== undefined;
  const isNamespace = (name: string): boolean => locateIn(name, registryPrefixes)?.kind === 'Namespace';
  return {
    prefixes: selectObjects({ kinds, registryPrefixes }).prefixes.map((prefix) => Buffer.from(prefix)),
    isSelected: (name) => selected.isSelected(name) && !(isNarrowed && isNamespace(name)),
    keys: [],
    registryPrefixes,
    otherRegistries,
    kinds,
  };
}

/**
 * Adds the key prefixes of API servers that did not exist yet at the target revision. Their keys must be treated as Kubernetes objects too,
 * because deleting an object involves finalizers and confirmations.
 */
export function withLiveRegistries(
  registryPrefixes: readonly string[],
  live: ReadonlyMap<string, { value: Buffer }>,
): string[] {
  const found = [...registryPrefixes];
  for (const [name, { value }] of live) {
    // `includes` is a cheap test before the pattern, which splits `<root>/namespaces/<name>`.
    const [, root, namespace] = (name.includes('/namespaces/') && NAMESPACE_KEY.exec(name)) || [];
    // Every Kubernetes cluster has the namespace `default`, so its key identifies the prefix of an API server.
    if (root === undefined || namespace !== 'default' || !isStoredNamespace(value)) continue;
    if (!found.some((known) => `${root}/`.startsWith(`${known}/`))) found.push(root);
  }
  return found;
}
