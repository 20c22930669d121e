import { keyBytes, prefixRange } from '@etcd-ops/core';
import type { ResolvedSelection } from '@etcd-ops/undo/undelete';
import { isInAny, type KeySource } from './key-sources.ts';
import { isFailedSearch, NamedKeys } from './named-keys.ts';
import { didYouMean, SelectionError } from './selection-error.ts';

/**
 * Looks for a mistake in a selection that matched no key in the backups, such as a misspelt name. Returns normally if it finds none.
 * @throws SelectionError for a key, object or namespace that is not in the source, with the most similar name; also for a prefix that
 * contains wildcards.
 */
export async function requireNamed(selected: ResolvedSelection, source: KeySource): Promise<void> {
  if (selected.by === 'prefix') return await refusePattern(selected.prefix, source);
  const { ranges } = selected;
  const all =
    selected.by === 'keys'
      ? selected.keys.map((key) => NamedKeys.of({ key }, { ranges }))
      : [NamedKeys.of({}, { ranges, objects: { ...selected, keys: undefined } })];
  try {
    for (const named of await Promise.all(all)) {
      const unknown = await named.findUnknown({ moments: [source] }, { isEmpty: true });
      if (unknown !== undefined) throw unknown;
    }
  } catch (error) {
    if (!isFailedSearch(error)) throw error;
  }
}

async function refusePattern(prefix: string, source: KeySource): Promise<void> {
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
