import type { LocalizedText } from './language.ts';
import { formatCount, formatNumberOf } from './table.ts';

/** The data from which lists and alarms build the description of a deletion. */
export interface NamedDeletion {
  what: 'namespace' | 'definition' | 'release' | 'object' | 'objects' | 'key' | 'keys';
  name: string;
  namespace?: string | undefined;
  keys: number;
  /** Number of keys below the prefix before the deletion. */
  keysBefore?: number | undefined;
  /** In an alarm, the Helm release that was uninstalled. */
  release?: { name: string; namespace: string } | undefined;
  /** In an alarm, the deleted objects that are important enough to raise an alarm on their own. */
  objects?: readonly string[] | undefined;
  /** In an alarm, the number of additional deletions that the same alarm covers. */
  moreDeletions?: number | undefined;
}

/** Names a series of deletions that count as one accident, such as `3 deletions in a row`. */
export function accidentInWords(parts: number): LocalizedText {
  return { en: `${formatCount(parts)} deletions in a row`, zh: `接连发生的 ${formatCount(parts)} 次删除` };
}

/** Names what was deleted, such as `namespace shop`, `CRD widgets.example.com` or `400 keys below /config/`. */
export function deletionInWords(deletion: NamedDeletion): LocalizedText {
  const { release, moreDeletions: more } = deletion;
  // The alarm for an uninstalled release names the release instead of the deleted objects.
  const { en, zh } = singleDeletionInWords(
    release === undefined ? deletion : { ...deletion, ...release, what: 'release' },
  );
  if (more === undefined) return { en, zh };
  return {
    en: `${en}, and ${formatNumberOf(more, 'more deletion')}`,
    zh: `${zh}，以及另外 ${formatCount(more)} 次删除`,
  };
}

function singleDeletionInWords({ what, name, namespace, keys, keysBefore, objects }: NamedDeletion): LocalizedText {
  if (objects !== undefined) return { en: objects.join(', '), zh: objects.join('、') };
  if (what === 'namespace') return { en: `namespace ${name}`, zh: `命名空间 ${name}` };
  if (what === 'definition') return { en: `CRD ${name}`, zh: `CRD ${name}` };
  if (what === 'release') {
    return { en: `Helm release ${name} in ${namespace}`, zh: `${namespace} 中的 Helm release ${name}` };
  }
  if (what === 'key') return { en: `key ${name}`, zh: `key ${name}` };
  // The remaining cases are `object` and `objects`.
  if (what !== 'keys') {
    return namespace === undefined
      ? { en: name, zh: name }
      : { en: `${name} in ${namespace}`, zh: `${namespace} 中的 ${name}` };
  }
  const [count, total] = [formatCount(keys), keysBefore === undefined ? undefined : formatCount(keysBefore)];
  const en = `${count}${total === undefined ? '' : ` of ${total}`} keys`;
  const zh = `${count} 个 key${total === undefined ? '' : `（共 ${total} 个）`}`;
  if (name === '') return { en, zh };
  return /[/:._-]$/.test(name)
    ? { en: `${en} below ${name}`, zh: `${name} 下的 ${zh}` }
    : { en: `${en} with the prefix ${name}`, zh: `前缀为 ${name} 的 ${zh}` };
}
