import {
  isEtcdOpsError,
  keyAfter,
  keyBytes,
  keyText,
  nearestName,
  prefixRange,
  type EtcdOpsError,
  type KeySelection,
  type Remedy,
} from '@etcd-ops/core';
import { selectionOfObjects, type ObjectSelection } from '@etcd-ops/kubernetes/objects';
import type { LocalizedText } from '@etcd-ops/texts';
import { allOf, isInAny, type KeySource, type KeySources } from './key-sources.ts';
import { requireRegistry } from './require-registry.ts';
import type { KeysRequest, SelectedKeys } from './select-keys.ts';
import { didYouMean, SelectionError } from './selection-error.ts';

/** One key, object or namespace that the user has specified by name. */
interface Named {
  what: LocalizedText;
  selection: KeySelection;
  /** Suggests a correction for the name, based on the keys at one point in time. */
  suggest: (moment: KeySource) => Promise<Remedy | undefined>;
}

/** Maximum number of keys to compare with a misspelt key. */
const NEIGHBOURS_MAX = 20_000;
const CHECK_SPELLING = { en: 'Check the spelling, and the name of the cluster.', zh: '请检查拼写与集群名称。' };

/**
 * Tracks which of the keys, objects and namespaces that the user specified have been found by a read. The others are later searched for in
 * the history, to distinguish a misspelt name from something that once existed.
 */
export class NamedKeys {
  /** The key filter to use for the read. It records the names that it matches, so that they are not searched for again. */
  readonly selection: KeySelection;
  readonly #unseen: Set<Named>;
  readonly #prefix: string | undefined;
  readonly #objects: ObjectSelection | undefined;

  private constructor(named: readonly Named[], selected: SelectedKeys, prefix: string | undefined) {
    const unseen = new Set(named);
    const { ranges, isSelected } = selected;
    const selectAndMarkSeen = (key: string): boolean => {
      if (!isSelected!(key)) return false;
      for (const one of unseen) if (one.selection.isSelected!(key)) unseen.delete(one);
      return true;
    };
    this.selection = { ranges, isSelected: isSelected && selectAndMarkSeen };
    this.#unseen = unseen;
    this.#prefix = prefix;
    this.#objects = selected.objects;
  }

  static async of(request: KeysRequest, selected: SelectedKeys): Promise<NamedKeys> {
    const { key, end, fromKey, prefix } = request;
    const isOneKey = key !== undefined && end === undefined && fromKey !== true;
    const named =
      selected.objects === undefined ? (isOneKey ? [namedKey(key)] : []) : await namedObjects(selected.objects);
    return new NamedKeys(named, selected, prefix);
  }

  /**
   * Explains why a read did not find what the user asked for. It returns hints instead of errors, because an empty result is the correct
   * answer even for a name that never existed.
   * @param read `isEmpty` is true if the read found nothing at all.
   * @returns hints about names that appear in no source, about a prefix without keys, or about a search that could not be finished.
   * @throws SelectionError if the Kubernetes key prefix is wrong, because the objects exist below another prefix.
   */
  async explainMissing(sources: KeySources, read: { isEmpty: boolean }): Promise<LocalizedText[]> {
    // Without a filter, the request is for a key or a range, and any result shows that it exists.
    if (!read.isEmpty && this.selection.isSelected === undefined) return [];
    try {
      const { moments } = sources;
      if (read.isEmpty && this.#objects !== undefined) await requireRegistry(this.#objects.registryPrefixes, moments);
      const unknown = await findUnknownName(this.#unseen, { searchIn: allOf(sources), suggestFrom: moments[0] });
      if (unknown !== undefined) return [hintFrom(unknown)];
      const prefix = this.#prefix;
      if (prefix === undefined || (await isInAny(moments, this.selection))) return [];
      return [emptyPrefix(prefix)];
    } catch (error) {
      if (!isFailedSearch(error)) throw error;
      return [
        {
          en: `It is not known whether these keys ever existed: ${error.message}`,
          zh: `无法确定这些 key 是否存在过：${error.message}`,
        },
      ];
    }
  }
}

/** Returns the error for the first name that is in none of the sources. It suggests a similar name from `suggestFrom`. */
export async function findUnknownName(
  names: Iterable<Named>,
  { searchIn, suggestFrom }: { searchIn: readonly KeySource[]; suggestFrom: KeySource | undefined },
): Promise<SelectionError | undefined> {
  for (const one of names) {
    if (await isInAny(searchIn, one.selection)) continue;
    const message = { en: `${one.what.en} was not found`, zh: `找不到${one.what.zh}` };
    return new SelectionError(message, (suggestFrom && (await one.suggest(suggestFrom))) ?? CHECK_SPELLING);
  }
  return undefined;
}

/**
 * Returns whether an error comes from the search for a misspelt name. That search reads more backups than the command itself needs. If only
 * the search fails, the command must still return its own result.
 */
export function isFailedSearch(error: unknown): error is EtcdOpsError {
  return isEtcdOpsError(error) && !(error instanceof SelectionError) && error.code !== 'CANCELLED';
}

function hintFrom({ said: { message, remedy } }: SelectionError): LocalizedText {
  return { en: `${message.en}. ${remedy.en}`, zh: `${message.zh}。${remedy.zh}` };
}

function emptyPrefix(prefix: string): LocalizedText {
  const isPattern = /[*?]/.test(prefix);
  return {
    en: `No key begins with "${prefix}" in the data that was read${isPattern ? '; a prefix is not a pattern, so omit * and ?' : ''}`,
    zh: `所读内容中没有以 "${prefix}" 开头的 key${isPattern ? '；前缀不是通配模式，请去掉 * 与 ?' : ''}`,
  };
}

export function namedKey(written: string): Named {
  const key = keyBytes(written);
  const suggest = async (moment: KeySource): Promise<Remedy | undefined> => {
    // The key may have been meant as a prefix, with or without a final `*`.
    const prefix = written.replace(/\*$/, '');
    const below = await listKeys(moment, { ranges: [prefixRange(keyBytes(prefix))] });
    if (below.length === 1) return didYouMean(keyText(below[0]!));
    if (below.length > 1) return (say) => didYouMean(say.option('prefix', prefix));
    // Search the key's own folder first. In a large keyspace, a search of all keys could hit its limit before reaching that folder.
    for (const folder of [key.subarray(0, key.lastIndexOf('/') + 1), Buffer.alloc(0)]) {
      const nearest = nearestName(written, (await listKeys(moment, { ranges: [prefixRange(folder)] })).map(keyText));
      if (nearest !== undefined) return didYouMean(nearest);
    }
    return undefined;
  };
  const what = { en: `The key "${written}"`, zh: ` key "${written}"` };
  return { what, selection: { ranges: [{ from: key, to: keyAfter(key) }] }, suggest };
}

export async function namedObjects({ namespaces, kinds, names, registryPrefixes }: ObjectSelection): Promise<Named[]> {
  const { parseKindWord, selectObjects, describeLocation } = await import('@etcd-ops/kubernetes/objects');
  const selectionOf = (objects: ObjectSelection): KeySelection =>
    selectionOfObjects(selectObjects({ ...objects, registryPrefixes }));
  const everything = selectObjects({ registryPrefixes });
  const objectsOf = async (moment: KeySource, objects: ObjectSelection) =>
    (await listKeys(moment, selectionOf(objects))).map((key) => everything.select(key.toString('latin1'))!);

  const namedNamespace = (name: string): Named => ({
    what: { en: `The namespace ${name}`, zh: `命名空间 ${name}` },
    selection: selectionOf({ namespaces: [name], withNamespaceObjects: true }),
    suggest: async (moment) => {
      const known = (await objectsOf(moment, { kinds: ['namespaces'] })).map((one) => one.name);
      const nearest = nearestName(name, known);
      // Without any namespace, the Kubernetes key prefix is probably wrong.
      return known.length === 0 ? OTHER_REGISTRY : nearest === undefined ? undefined : didYouMean(`-n ${nearest}`);
    },
  });
  const namedObject = (name: string, ofKinds: readonly string[] | undefined): Named => {
    const shown = ofKinds?.length === 1 ? `${ofKinds[0]}/${name}` : name;
    const within = namespaces?.join(', ');
    return {
      what: {
        en: `The object ${shown}${within === undefined ? '' : ` in the namespace ${within}`}`,
        zh: `${within === undefined ? '' : `命名空间 ${within} 中的`}对象 ${shown}`,
      },
      selection: selectionOf({ namespaces, kinds: ofKinds, names: [name] }),
      suggest: async (moment) => {
        // Suggest the same name in another namespace, or else a similar name in this one.
        const [elsewhere] = await objectsOf(moment, { kinds: ofKinds, names: [name] });
        const near = elsewhere === undefined ? await objectsOf(moment, { namespaces, kinds: ofKinds }) : [];
        const nearest = nearestName(name, new Set(near.map((one) => one.name)));
        const meant = elsewhere ?? near.find((one) => one.name === nearest);
        if (meant === undefined) return undefined;
        return didYouMean(
          `${describeLocation(meant)} ${meant.namespace === undefined ? '-A' : `-n ${meant.namespace}`}`,
        );
      },
    };
  };
  // A short name may have been expanded to several kinds. It is enough if the object exists in one of them.
  const kindsByName = Map.groupBy(
    kinds?.filter((word) => word.includes('/')) ?? [],
    (word) => parseKindWord(word).name!,
  );
  return [
    ...(namespaces ?? []).map(namedNamespace),
    ...(names ?? []).map((name) => namedObject(name, kinds)),
    ...[...kindsByName].map(([name, words]) =>
      namedObject(
        name,
        words.map((word) => word.split('/', 1)[0]!),
      ),
    ),
  ];
}

const OTHER_REGISTRY: Remedy = (say) => ({
  en: `No namespaces were found at all; if the API server uses a different --etcd-prefix, pass it as ${say.option('registry-prefix')}.`,
  zh: '这里没有任何命名空间；若 API server 使用其他 --etcd-prefix，请用 --registry-prefix 给出。',
});

async function listKeys(source: KeySource, selection: KeySelection): Promise<Buffer[]> {
  const keys = new Map<string, Buffer>();
  for await (const { key } of source(selection)) {
    if (keys.set(key.toString('latin1'), key).size >= NEIGHBOURS_MAX) break;
  }
  return [...keys.values()];
}
