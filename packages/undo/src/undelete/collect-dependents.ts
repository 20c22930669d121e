import { keyAfter, prefixRange, type KeyRange, type Moment } from '@etcd-ops/core';
import { factsOf, locateIn, normalPrefix, readLifecycle, type ObjectLifecycle } from '@etcd-ops/kubernetes/objects';
import type { SavedObject } from './decode-key.ts';
import { nameOfKey, type UndeleteOptions } from './undelete-types.ts';

interface Search extends Pick<UndeleteOptions, 'registryPrefixes' | 'encryption'> {
  moment: Pick<Moment, 'get' | 'keys'>;
  /** The keys that were already read, in the form that `nameOfKey` returns. */
  known: Pick<ReadonlySet<string>, 'has'>;
}

/**
 * Returns the direct and indirect dependents of `owners` in the backup, each as a range of one key. Kubernetes' garbage collector removes
 * an object when all of its owners are gone. An owner must be cluster-scoped, or in the same namespace as its dependents. Source:
 * https://kubernetes.io/docs/concepts/architecture/garbage-collection/#owners-dependents
 */
export async function findDependentRanges(owners: readonly SavedObject[], search: Search): Promise<KeyRange[]> {
  const goneUids = new Set(owners.flatMap(({ stored }) => ('object' in stored ? [factsOf(stored.object).uid] : [])));
  if (goneUids.size === 0) return [];
  let candidates = await ownedObjects(new Set(owners.map(({ location }) => location.namespace)), search);
  const dependents: KeyRange[] = [];
  // Each round finds the objects whose owners are all gone, which may in turn leave further objects without owners.
  for (;;) {
    const { going = [], staying = [] } = Object.groupBy(candidates, ({ ownerUids }) =>
      ownerUids.every((uid) => goneUids.has(uid)) ? 'going' : 'staying',
    );
    if (going.length === 0) return dependents;
    for (const { key, uid } of going) {
      goneUids.add(uid);
      dependents.push({ from: key, to: keyAfter(key) });
    }
    candidates = staying;
  }
}

/** Reads the objects that have owners, in these namespaces. `undefined` among them stands for a cluster-scoped owner, and selects all. */
async function ownedObjects(
  namespaces: ReadonlySet<string | undefined>,
  { moment, known, registryPrefixes, encryption }: Search,
): Promise<(ObjectLifecycle & { key: Buffer })[]> {
  const owned: (ObjectLifecycle & { key: Buffer })[] = [];
  for (const root of registryPrefixes.map(normalPrefix)) {
    for await (const { key } of moment.keys(prefixRange(Buffer.from(`${root}/`)))) {
      const name = nameOfKey(key);
      const location = known.has(name) ? undefined : locateIn(name, registryPrefixes);
      if (location === undefined || location.kind === 'Event') continue;
      if (!namespaces.has(undefined) && !namespaces.has(location.namespace)) continue;
      const { value } = (await moment.get(key))!;
      const lifecycle = readLifecycle(encryption?.open(key, value) ?? value);
      if (lifecycle === undefined || lifecycle.isBeingDeleted || lifecycle.ownerUids.length === 0) continue;
      owned.push({ ...lifecycle, key: Buffer.from(key) });
    }
  }
  return owned;
}
