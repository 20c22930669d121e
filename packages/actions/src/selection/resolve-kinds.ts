import { nearestName } from '@etcd-ops/core';
import {
  builtInKind,
  builtInSpellings,
  isOfGroup,
  KINDS_OF_ALL,
  parseKindWord,
  pluralsOf,
  readStoredObject,
  selectionOfObjects,
  selectObjects,
  type KindWord,
} from '@etcd-ops/kubernetes/objects';
import { z } from 'zod';
import { allOf, type FoundKey, type KeySource, type KeySources } from './key-sources.ts';
import { didYouMean, SelectionError } from './selection-error.ts';

/** A kind that is not built into Kubernetes. */
interface CustomKind {
  plural: string;
  group: string;
  /** Singular, kind and short names, in lower case. */
  names: readonly string[];
  categories: readonly string[];
}

const words = z.array(z.string()).default([]);
const definitionSchema = z.object({
  spec: z.object({
    names: z.object({ kind: z.string(), singular: z.string().default(''), shortNames: words, categories: words }),
  }),
});

/**
 * Expands the short names, kinds and categories of a cluster's custom resources to `plural.group`. The cluster's data is read only for
 * `all` and for names that are not a built-in kind.
 * @throws SelectionError for a kind that is neither built in nor found in the data.
 */
export async function resolveKinds(
  kinds: readonly string[],
  { sources, registryPrefixes }: { sources: KeySources; registryPrefixes: readonly string[] | undefined },
): Promise<string[]> {
  // The sources are read one at a time, and only until a kind is found, because the history is expensive to read.
  const unread = allOf(sources);
  const known = new Map<string, CustomKind>();
  const readNext = async (): Promise<void> => await addKinds(known, unread.shift()!, registryPrefixes);
  const resolved: string[] = [];
  for (const written of kinds) {
    const word = parseKindWord(written);
    const withObjectName = (kind: string): string => (word.name === undefined ? kind : `${kind}/${word.name}`);
    const matchingCustomKinds = (): string[] =>
      meantKinds([...known.values()], word).map((kind) => withObjectName(wordOf(kind)));
    if (word.name === '' || word.name?.includes('/') === true) throw notAPair(written);
    if (builtInKind(word) !== undefined) {
      resolved.push(written);
    } else if (word.resource === 'all' && word.group === undefined) {
      if (known.size === 0 && unread.length > 0) await readNext();
      resolved.push(...KINDS_OF_ALL.map(withObjectName), ...matchingCustomKinds());
    } else {
      while (matchingCustomKinds().length === 0 && unread.length > 0) await readNext();
      if (matchingCustomKinds().length === 0) throw unknownKind(written, word, [...known.values()]);
      resolved.push(...matchingCustomKinds());
    }
  }
  return [...new Set(resolved)];
}

/** Adds the custom kinds in the data. A kind without a CRD, as in OpenShift's own API servers, is derived from its objects' keys. */
async function addKinds(
  known: Map<string, CustomKind>,
  source: KeySource,
  registryPrefixes: readonly string[] | undefined,
): Promise<void> {
  const selector = selectObjects({ registryPrefixes });
  const seen = new Set<string>();
  const definitions = new Map<string, FoundKey>();
  // Read every CRD, and one key of each other kind that is not built in. Such a kind has no `kind` in its location.
  const isSelected = (key: string): boolean => {
    const object = selector.select(key);
    return (
      object?.kind === 'CustomResourceDefinition' ||
      (object?.kind === undefined && object !== undefined && !seen.has(object.kindPrefix))
    );
  };
  for await (const found of source({ ranges: selectionOfObjects(selector).ranges, isSelected })) {
    const { kind, plural, group, name, kindPrefix } = selector.select(found.key.toString('latin1'))!;
    // A known `kind` can only be a CRD here.
    if (kind !== undefined) definitions.set(name, found);
    else if (!known.has(wordOf({ plural, group }))) {
      known.set(wordOf({ plural, group }), { plural, group, names: [], categories: [] });
    }
    seen.add(kindPrefix);
  }
  for (const [name, { value }] of definitions) {
    const stored = readStoredObject((await value()) ?? new Uint8Array());
    // A CRD is named `plural.group`, so its plural and group are known even if its value is encrypted.
    const { resource: plural, group = '' } = parseKindWord(name);
    const names = definitionSchema.safeParse('object' in stored ? stored.object : undefined).data?.spec.names;
    const others = names === undefined ? [] : [names.kind.toLowerCase(), names.singular, ...names.shortNames];
    known.set(name, { plural, group, names: others.filter(Boolean), categories: names?.categories ?? [] });
  }
}

function wordOf({ plural, group }: Pick<CustomKind, 'plural' | 'group'>): string {
  return group === '' ? plural : `${plural}.${group}`;
}

/** Returns the kinds that match a name. If the name has an API group, an exact match of the group wins over a prefix match. */
function meantKinds(kinds: readonly CustomKind[], word: KindWord): CustomKind[] {
  const meant = kinds.filter((kind) => isMeant(kind, word));
  const exact = meant.filter(({ group }) => group === word.group);
  return exact.length > 0 ? exact : meant;
}

function isMeant(kind: CustomKind, { resource, group }: KindWord): boolean {
  if (group === undefined && kind.categories.includes(resource)) return true;
  return isOfGroup(kind.group, group) && (kind.names.includes(resource) || pluralsOf(resource).includes(kind.plural));
}

function unknownKind(written: string, word: KindWord, custom: readonly CustomKind[]): Error {
  const [kind = written] = written.split('/', 1);
  const spellings = [...builtInSpellings(), ...custom.flatMap(({ plural, names }) => [plural, ...names]), 'all'];
  const nearest = nearestName(word.resource, spellings);
  return new SelectionError(
    {
      en: `The kind ${kind} is neither built into Kubernetes nor defined in this cluster`,
      zh: `Kubernetes 与该集群中都没有 ${kind} 类型`,
    },
    nearest === undefined
      ? {
          en: 'Write the kind as `kubectl api-resources` lists it.',
          zh: '请按 `kubectl api-resources` 列出的名称书写。',
        }
      : didYouMean(nearest),
  );
}

function notAPair(written: string): Error {
  return new SelectionError(
    { en: `${written} does not have the form KIND or KIND/NAME`, zh: `${written} 既不是类型，也不是“类型/名称”` },
    {
      en: 'Write an object as deploy/web, and specify its namespace with -n.',
      zh: '请写成 deploy/web，命名空间用 -n 给出。',
    },
  );
}
