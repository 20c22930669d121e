import { builtInKind, parseKindWord, type KindWord } from './kind-words.ts';
import { locateIn, normalPrefix, type ObjectLocation } from './object-key.ts';
import { REGISTRY_PREFIX } from './registry-prefixes.ts';
import { pluralsOf, type StoredResource } from './resources.ts';

/** The values of `--namespace`, `--kind` and `--name`. An omitted field matches everything. */
export interface ObjectSelection {
  namespaces?: readonly string[] | undefined;
  /** The kinds in kubectl's syntax (`parseKindWord`), such as `Deployment`, `svc`, `certificates.cert-manager.io` or `deploy/web`. */
  kinds?: readonly string[] | undefined;
  names?: readonly string[] | undefined;
  /** Restricts the selection to these etcd keys. The caller computes them from a label selector. */
  keys?: ReadonlySet<string> | undefined;
  /** The API server's key prefixes in etcd. The default is `/registry`. */
  registryPrefixes?: readonly string[] | undefined;
  /** Also selects the Namespace objects of `namespaces`, although they are cluster-scoped. */
  withNamespaceObjects?: boolean;
}

export interface ObjectSelector {
  /** Only keys with one of these prefixes can be selected. The prefixes are sorted and do not overlap. */
  readonly prefixes: readonly string[];
  /** Returns the object that a key belongs to, or undefined if the key is not selected. */
  select(key: string): ObjectLocation | undefined;
}

interface KindMatcher extends KindWord {
  plurals: readonly string[];
  builtIn: StoredResource | undefined;
}

/** Compiles a selection of Kubernetes objects into the etcd prefixes to scan, and a filter for the keys below them. */
export function selectObjects(selection: ObjectSelection): ObjectSelector {
  const registries = [...new Set((selection.registryPrefixes ?? [REGISTRY_PREFIX]).map(normalPrefix))];
  const kinds = selection.kinds?.map(matcherOf);
  const { namespaces, names, keys, withNamespaceObjects = false } = selection;

  const isNamespaceObject = ({ kind, name }: ObjectLocation): boolean =>
    withNamespaceObjects && kind === 'Namespace' && namespaces?.includes(name) === true;
  const isSelected = (object: ObjectLocation): boolean => {
    if (kinds !== undefined && !kinds.some((kind) => isOfKind(object, kind))) return false;
    if (names !== undefined && !names.includes(object.name)) return false;
    return namespaces === undefined || (object.namespace !== undefined && namespaces.includes(object.namespace));
  };
  return {
    prefixes: registries.flatMap((registry) => prefixesOf(registry, kinds, withNamespaceObjects)).toSorted(),
    select: (key) => {
      const object = locateIn(key, registries);
      // `keys` restricts the selection only if it is given.
      return object !== undefined && ((keys?.has(key) !== false && isSelected(object)) || isNamespaceObject(object))
        ? object
        : undefined;
    },
  };
}

function matcherOf(written: string): KindMatcher {
  const word = parseKindWord(written);
  return { ...word, plurals: pluralsOf(word.resource), builtIn: builtInKind(word) };
}

function isOfKind(object: ObjectLocation, { plurals, builtIn, group, name }: KindMatcher): boolean {
  if (name !== undefined && name !== object.name) return false;
  // As in kubectl, a built-in name such as `services` without a group never matches a custom resource.
  if (builtIn !== undefined) return object.kind !== undefined && object.plural === builtIn.plural;
  // A custom resource has no `kind` in its location. Its group must match only if the user gave one.
  return object.kind === undefined && plurals.includes(object.plural) && (group ?? object.group) === object.group;
}

/**
 * Returns the etcd key prefixes to scan. The keys of a custom resource begin with its API group. So if the user named a custom kind without
 * its group, all keys under the API server's prefix must be scanned.
 */
function prefixesOf(registry: string, kinds: readonly KindMatcher[] | undefined, withNamespaces: boolean): string[] {
  const paths = kinds?.map(({ builtIn, group }) => builtIn?.path ?? (group === '' ? undefined : group));
  if (paths === undefined || paths.includes(undefined)) return [`${registry}/`];
  return [...new Set([...paths, ...(withNamespaces ? ['namespaces'] : [])])].map((path) => `${registry}/${path}/`);
}
