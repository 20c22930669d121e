import { prefixRange, type KeyRange, type Moment } from '@etcd-ops/core';
import type { TreeItem, TreePage } from '../schemas/moments.ts';
import { locateIn, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { findRegistries, settleRegistries } from '@etcd-ops/undo/undelete';
import { countedChanges, keyTree, NO_COUNTS, type Counts, type TreeOptions } from './key-tree.ts';
import { onceForFolder } from './once-for-folder.ts';

const REGISTRIES = new WeakMap<Moment, Promise<string[]>>();

/**
 * Returns the key prefixes under which Kubernetes stores its objects (the API server's `--etcd-prefix`), as found in the data. If several
 * Kubernetes clusters share the etcd, it returns the default, `/registry`.
 */
export function registriesOf(moment: Moment): Promise<string[]> {
  const find = async (): Promise<string[]> => {
    const found = await findRegistries(moment);
    // With none or several found, the empty list makes `settleRegistries` return the default.
    return await settleRegistries({}, async () => (found.length === 1 ? found : []));
  };
  if (!REGISTRIES.has(moment)) REGISTRIES.set(moment, find());
  return REGISTRIES.get(moment)!;
}

export function rangeOfRegistry(prefix: string): KeyRange {
  return prefixRange(Buffer.from(`${prefix}/`, 'latin1'));
}

interface Kind extends Counts {
  plural: string;
}

/** The Kubernetes kinds, indexed by namespace and then by key prefix. Cluster-scoped objects are under the namespace ''. */
export type ObjectOutline = ReadonlyMap<string, ReadonlyMap<string, Kind>>;

/** Counts the objects of each kind in each namespace in `then`, and the deletions, changes and additions between `then` and `now`. */
export async function outlineObjects(
  then: Moment,
  now: Moment | undefined,
  registries: readonly string[] = [REGISTRY_PREFIX],
): Promise<ObjectOutline> {
  const outline = new Map<string, Map<string, Kind>>();
  const findOrAddKind = (key: Buffer): Kind | undefined => {
    const location = locateIn(key.toString('latin1'), registries);
    if (location === undefined) return undefined;
    const { namespace = '', kindPrefix, plural } = location;
    const kinds = outline.get(namespace) ?? new Map<string, Kind>();
    const kind = kinds.get(kindPrefix) ?? { plural, ...NO_COUNTS };
    outline.set(namespace, kinds.set(kindPrefix, kind));
    return kind;
  };
  // The keys of one folder have the same kind and namespace, so the lookup runs once for each folder.
  const kindOf = onceForFolder(findOrAddKind);
  for (const range of registries.map(rangeOfRegistry)) {
    for await (const { key } of then.keys(range)) {
      const kind = kindOf(key);
      if (kind !== undefined) kind.keys++;
    }
    if (now === undefined) continue;
    for await (const [key, change] of countedChanges(then, now, range)) {
      const kind = kindOf(key);
      if (kind !== undefined) kind[change]++;
    }
  }
  return outline;
}

/**
 * Returns one level of the tree of namespaces, kinds and objects. `node` names the level: '' lists the namespaces, `["shop"]` the kinds in
 * that namespace, and `["shop","/registry/pods/"]` the objects of that kind.
 */
export async function objectTree(
  then: Moment,
  outline: ObjectOutline,
  { node, ...options }: Omit<TreeOptions, 'prefix'> & { node: string },
): Promise<TreePage> {
  if (node === '') return { items: namespacesOf(outline) };
  const [namespace = '', kindPrefix] = JSON.parse(node) as string[];
  if (kindPrefix === undefined) return { items: kindsOf(outline.get(namespace) ?? new Map(), namespace) };
  const prefix = Buffer.from(namespace === '' ? kindPrefix : `${kindPrefix}${namespace}/`, 'latin1');
  const page = await keyTree(then, { ...options, prefix });
  // Subfolders are dropped, because a custom kind may have objects with and without a namespace under one prefix.
  return { ...page, items: page.items.filter(({ key }) => key !== undefined) };
}

/** Returns whether a tree node is a single kind, whose objects can be listed without first counting all objects (`outlineObjects`). */
export function isListOfObjects(node: string): boolean {
  return node !== '' && (JSON.parse(node) as string[]).length > 1;
}

/** Returns the first key after the objects of the same kind and namespace. Returns undefined for a key that is not a Kubernetes object. */
export function endOfKind(key: Buffer, registries: readonly string[]): Uint8Array | undefined {
  const location = locateIn(key.toString('latin1'), registries);
  if (location === undefined) return undefined;
  const { kindPrefix, namespace } = location;
  return prefixRange(Buffer.from(namespace === undefined ? kindPrefix : `${kindPrefix}${namespace}/`, 'latin1')).to;
}

function namespacesOf(outline: ObjectOutline): TreeItem[] {
  const names = [...outline.keys()].toSorted();
  // Objects without a namespace come last.
  return [...names.filter((name) => name !== ''), ...names.filter((name) => name === '')].map((name) => ({
    name,
    node: JSON.stringify([name]),
    ...sumOf([...outline.get(name)!.values()]),
    ...(name === '' ? {} : { select: { namespace: name } }),
  }));
}

function kindsOf(kinds: ReadonlyMap<string, Kind>, namespace: string): TreeItem[] {
  return [...kinds]
    .map(([kindPrefix, { plural, ...counts }]) => ({
      name: plural,
      node: JSON.stringify([namespace, kindPrefix]),
      ...counts,
      select: { prefix: namespace === '' ? kindPrefix : `${kindPrefix}${namespace}/` },
    }))
    .toSorted((left, right) => (left.name < right.name ? -1 : 1));
}

function sumOf(kinds: readonly Counts[]): Counts {
  const sum = { ...NO_COUNTS };
  for (const { keys, gone, changed, added } of kinds) {
    sum.keys += keys;
    sum.gone += gone;
    sum.changed += changed;
    sum.added += added;
  }
  return sum;
}
