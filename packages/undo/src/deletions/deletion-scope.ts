import { keyBytes, prefixRange, type KeyRange } from '@etcd-ops/core';
import { locateIn, normalPrefix, type ObjectLocation } from '@etcd-ops/kubernetes/objects';
import type { ResolvedSelection } from '../undelete/resolve-selection.ts';
import { nameOfKey } from '../undelete/undelete-types.ts';
import type { DeletionScope } from './deletion-types.ts';

/**
 * Converts the user's selection to the scope of a search for deletions. The search finds the newest deletion of each *target*. Each key,
 * object or namespace that the user specified by name is a separate target. A prefix is one target, and so is a selection of kinds within
 * one namespace.
 */
export function scopeOf(selected: ResolvedSelection): DeletionScope {
  const registries = selected.registryPrefixes.map(normalPrefix);
  // The search also covers all objects below these prefixes, because the deletion of an owner or a namespace may be the cause.
  const searchRangeFor = (registryPrefixes: readonly string[]): Pick<DeletionScope, 'range' | 'registryPrefixes'> => {
    const roots = registryPrefixes.map((prefix) => prefixRange(Buffer.from(`${prefix}/`)));
    return { range: enclosingRange([...selected.ranges, ...roots]), registryPrefixes };
  };
  if (selected.by === 'keys') {
    const keys = new Set(selected.keys.map((key) => nameOfKey(keyBytes(key))));
    const hasObjects = [...keys].some((key) => locateIn(key, registries) !== undefined);
    const targetOf = (key: string): string | undefined => (keys.has(key) ? key : undefined);
    return { ...searchRangeFor(hasObjects ? registries : []), targetOf, targetCount: keys.size, isNamed: true };
  }
  if (selected.by === 'prefix') {
    const prefix = nameOfKey(keyBytes(selected.prefix));
    // The prefix lies inside a registry prefix, or contains one.
    const hasObjects = registries.some((root) => prefix.startsWith(`${root}/`) || `${root}/`.startsWith(prefix));
    const targetOf = (key: string): string | undefined => (key.startsWith(prefix) ? prefix : undefined);
    return { ...searchRangeFor(hasObjects ? registries : []), targetOf, targetCount: 1, isNamed: false };
  }
  return { ...searchRangeFor(registries), ...objectTargets(selected, registries) };
}

function objectTargets(
  { namespaces, kinds, names, hasLabels, isSelected }: Extract<ResolvedSelection, { by: 'objects' }>,
  registries: readonly string[],
): Pick<DeletionScope, 'targetOf' | 'targetCount' | 'isNamed'> {
  // A kind with a slash names an object, as in `deployment/web`.
  const isNamed = names !== undefined || kinds?.some((kind) => kind.includes('/')) === true;
  const isWholeNamespace = kinds === undefined && names === undefined && !hasLabels;
  const targetName = (object: ObjectLocation): string | undefined => {
    const { kind, plural, name } = object;
    const isOwnNamespace = namespaces !== undefined && kind === 'Namespace';
    // The Namespace object belongs to the target only if the whole namespace was selected. Otherwise it is included only because the
    // selected objects need it.
    if (isOwnNamespace) return isWholeNamespace ? name : undefined;
    // The name of a target has only the parts that the user selected by: `namespace`, `namespace/name` or `namespace/plural/name`.
    const namespace = namespaces === undefined ? [] : [object.namespace];
    return [...namespace, ...(isNamed && kinds !== undefined ? [plural] : []), ...(isNamed ? [name] : [])].join('/');
  };
  // A part that the user did not select by counts as one.
  const count = (words: readonly string[] | undefined): number => new Set(words).size || 1;
  return {
    targetOf: (key) => {
      const object = isSelected(key) ? locateIn(key, registries) : undefined;
      return object && targetName(object);
    },
    targetCount: count(namespaces) * (isNamed ? count(kinds) * count(names) : 1),
    isNamed,
  };
}

/** Returns the smallest range that contains all ranges. An undefined bound means no limit, so one such bound makes the result unlimited. */
function enclosingRange(ranges: readonly KeyRange[]): KeyRange {
  const sorted = (bounds: (Uint8Array | undefined)[]): Uint8Array[] =>
    bounds.every((bound) => bound !== undefined) ? bounds.toSorted((left, right) => Buffer.compare(left, right)) : [];
  return { from: sorted(ranges.map(({ from }) => from))[0], to: sorted(ranges.map(({ to }) => to)).at(-1) };
}
