import { keyAfter, keyBytes, prefixRange } from '@etcd-ops/core';
import { selectionOfObjects, selectObjects } from '@etcd-ops/kubernetes/objects';
import type { RangeSelection } from './collect-keys.ts';

/** The selection of what to restore, as given in a command line or request. */
export interface SelectionWords {
  keys?: readonly string[] | undefined;
  prefix?: string | undefined;
  namespaces?: readonly string[] | undefined;
  kinds?: readonly string[] | undefined;
  names?: readonly string[] | undefined;
  /** The keys of the objects that have the wanted labels. */
  labelled?: ReadonlySet<string> | undefined;
  registryPrefixes: readonly string[];
}

/**
 * The selected keys, and whether the user selected them by key, by prefix or as Kubernetes objects. The search for their deletion works
 * differently in each case.
 */
export type ResolvedSelection = RangeSelection &
  (
    | { by: 'keys'; keys: readonly string[] }
    | { by: 'prefix'; prefix: string }
    | {
        by: 'objects';
        prefixes: readonly string[];
        namespaces: readonly string[] | undefined;
        kinds: readonly string[] | undefined;
        names: readonly string[] | undefined;
        /** True if the selection is narrowed by a label selector. */
        hasLabels: boolean;
      }
  );

/** Resolves the user's selection. Returns undefined unless it selects in exactly one way: by keys, by prefix, or as Kubernetes objects. */
export function resolveSelection({
  keys = [],
  prefix,
  namespaces,
  kinds,
  names,
  labelled,
  registryPrefixes,
}: SelectionWords): ResolvedSelection | undefined {
  const isByObject = (namespaces ?? kinds ?? names ?? labelled) !== undefined;
  if ([keys.length > 0, prefix !== undefined, isByObject].filter(Boolean).length !== 1) return undefined;
  const everything = { registryPrefixes, isSelected: () => true };
  if (prefix !== undefined) return { ...everything, by: 'prefix', prefix, ranges: [prefixRange(keyBytes(prefix))] };
  if (!isByObject) {
    const ranges = keys.map(keyBytes).map((from) => ({ from, to: keyAfter(from) }));
    return { ...everything, by: 'keys', keys, ranges };
  }
  const selector = selectObjects({
    namespaces,
    kinds,
    names,
    keys: labelled,
    registryPrefixes,
    withNamespaceObjects: true,
  });
  const { ranges, isSelected = () => true } = selectionOfObjects(selector);
  const words = { namespaces, kinds, names, hasLabels: labelled !== undefined };
  return { by: 'objects', prefixes: selector.prefixes, ...words, registryPrefixes, ranges, isSelected };
}
