import { keyBytes, prefixRange } from '@etcd-ops/core';
import type { ResolvedSelection } from '@etcd-ops/undo/undelete';
import { isInAny, type KeySource } from './key-sources.ts';
import { findUnknownName, isFailedSearch, namedKey, namedObjects } from './named-keys.ts';
import { requireRegistry } from './require-registry.ts';
import { didYouMean, SelectionError } from './selection-error.ts';

/**
 * Looks for a mistake in a selection that matched no key in the backups, such as a misspelt name. Returns normally if it finds none.
 * @throws SelectionError for a key, object or namespace that is not in the source, with the most similar name; also for a prefix that
 * contains wildcards, and for a wrong key prefix of the Kubernetes API server.
 */
export async function requireNamed(selected: ResolvedSelection, source: KeySource): Promise<void> {
  if (selected.by === 'prefix') return await refuseWildcards(selected.prefix, source);
  try {
    const names = selected.by === 'keys' ? selected.keys.map(namedKey) : await namedObjects(selected);
    if (selected.by === 'objects') await requireRegistry(selected.registryPrefixes, [source]);
    const unknown = await findUnknownName(names, { searchIn: [source], suggestFrom: source });
    if (unknown !== undefined) throw unknown;
  } catch (error) {
    // If the backups cannot be read for this search, the caller still reports its own result.
    if (!isFailedSearch(error)) throw error;
  }
}

async function refuseWildcards(prefix: string, source: KeySource): Promise<void> {
  const wildcard = prefix.search(/[*?]/);
  if (wildcard === -1 || (await isInAny([source], { ranges: [prefixRange(keyBytes(prefix))] }))) return;
  throw new SelectionError(
    {
      en: `No key begins with "${prefix}": a prefix is not a pattern`,
      zh: `没有以 "${prefix}" 开头的 key：前缀不是通配模式`,
    },
    (say) => didYouMean(say.option('prefix', `'${prefix.slice(0, wildcard)}'`)),
  );
}
