import { locateIn, normalPrefix, type ObjectLocation } from './object-key.ts';
import { REGISTRY_PREFIX } from './registry-prefixes.ts';
import { pluralsOf, resourceNamed } from './resources.ts';

/** `--namespace`, `--kind` and `--name`; what is not given does not restrict. */
export interface ObjectSelection {
  namespaces?: readonly string[] | undefined;
  /** Kinds, plurals or short names, with their group behind a dot where two groups share one: `Deployment`, `svc`, `certificates.cert-manager.io`. */
  kinds?: readonly string[] | undefined;
  names?: readonly string[] | undefined;
  /** Default `/registry`. */
  registryPrefixes?: readonly string[] | undefined;
  /** With namespaces: their own objects, too, which are cluster-wide. */
  withNamespaceObjects?: boolean;
}

export interface ObjectSelector {
  /** Keys with one of these prefixes may be selected, no others; in order, none inside of another. */
  readonly prefixes: readonly string[];
  /** Undefined when the key is not selected. */
  select(key: string): ObjectLocation | undefined;
}

interface KindMatcher {
  plurals: readonly string[];
  group: string | undefined;
}

export function selectObjects(selection: ObjectSelection): ObjectSelector {
  const registries = [...new Set((selection.registryPrefixes ?? [REGISTRY_PREFIX]).map(normalPrefix))];
  const kinds = selection.kinds?.map(matcherOf);
  const { namespaces, names, withNamespaceObjects = false } = selection;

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
      return object !== undefined && (isSelected(object) || isNamespaceObject(object)) ? object : undefined;
    },
  };
}

/** `certificates.cert-manager.io`: the group begins behind the first dot, as kubectl reads it. */
function matcherOf(word: string): KindMatcher {
  const dot = word.indexOf('.');
  return dot === -1
    ? { plurals: pluralsOf(word), group: undefined }
    : { plurals: pluralsOf(word.slice(0, dot)), group: word.slice(dot + 1).toLowerCase() };
}

function isOfKind(object: ObjectLocation, { plurals, group }: KindMatcher): boolean {
  if (!plurals.includes(object.plural)) return false;
  const builtIn = resourceNamed(object.plural);
  // `services` alone are never those of another group, as with kubectl.
  if (group === undefined) return builtIn === undefined || object.kind !== undefined;
  return group === object.group || (object.kind !== undefined && builtIn?.groups.includes(group) === true);
}

/** A built-in kind has one place; a custom one lies below a group that its plural does not tell. */
function prefixesOf(registry: string, kinds: readonly KindMatcher[] | undefined, withNamespaces: boolean): string[] {
  const paths = kinds?.map(({ plurals, group }) => {
    const builtIn = plurals.map(resourceNamed).find((resource) => resource !== undefined);
    if (builtIn !== undefined && (group === undefined || builtIn.groups.includes(group))) return builtIn.path;
    return group;
  });
  if (paths === undefined || paths.includes(undefined)) return [`${registry}/`];
  return [...new Set([...paths, ...(withNamespaces ? ['namespaces'] : [])])].map((path) => `${registry}/${path}/`);
}
