import {
  definitionKeyOf,
  DEFINITIONS_PATH,
  factsOf,
  isBeingDeleted,
  locateIn,
  normalPrefix,
  type ObjectLocation,
  type OwnerReference,
} from '@etcd-ops/kubernetes/objects';
import { findOwnerKeys } from '../undelete/gather-evidence.ts';
import { openValue, rootOf } from '../undelete/decode-key.ts';
import type { ReadableStore } from '../undelete/target-store.ts';
import { nameOfKey, type LiveKey, type UndeleteOptions } from '../undelete/undelete-types.ts';
import { guardOf } from './plan-removals.ts';
import type { Removal } from './rollback-types.ts';

const CLAIMS_PATH = 'persistentvolumeclaims';
const GUARDED_PATHS = [CLAIMS_PATH, 'persistentvolumes', 'namespaces', DEFINITIONS_PATH];

/** An object that Kubernetes would delete as a result of the rollback's deletions, and whose deletion the user must confirm. */
export interface Cascade extends Removal {
  /** The keys whose deletion by the rollback causes this deletion, in the format of `nameOfKey`. */
  causes: ReadonlySet<string>;
}

interface Scope extends Pick<UndeleteOptions, 'registryPrefixes' | 'encryption'> {
  store: ReadableStore;
  /** The keys (as `nameOfKey` returns them) of the objects whose old ownerReferences are restored before anything is deleted. */
  reverted: ReadonlySet<string>;
}

/** Returns the keys of an object's namespace and CRD. Deleting either one deletes the object. */
export function containersOf(location: ObjectLocation, registryPrefixes: readonly string[]): string[] {
  const root = rootOf(location, registryPrefixes.map(normalPrefix));
  const namespace = location.namespace === undefined ? undefined : `${root}/namespaces/${location.namespace}`;
  return [namespace, definitionKeyOf(location)].filter((key) => key !== undefined);
}

/**
 * Finds the PersistentVolumeClaims, PersistentVolumes, namespaces and CRDs that Kubernetes would delete as a result of a rollback's
 * `removals`. The user must confirm these cascading deletions. For example, deleting a custom resource deletes its StatefulSet, and then
 * the StatefulSet's claims. To avoid reading unrelated objects, the search starts at the objects of those four kinds, and follows their
 * owner references upwards.
 */
export async function followCascades(removals: readonly Removal[], scope: Scope): Promise<Cascade[]> {
  const { store, registryPrefixes, encryption } = scope;
  const search = new CauseSearch(removals, scope);
  const cascades: Cascade[] = [];
  for (const prefix of prefixesToSearch(removals, registryPrefixes.map(normalPrefix))) {
    for await (const page of store.scan(Buffer.from(prefix, 'latin1'))) {
      for (const [name, today] of page) {
        const object = locateIn(name, registryPrefixes);
        if (object === undefined || isBeingDeleted(openValue(name, today.value, encryption).stored)) continue;
        // An object without causes survives the rollback. `goesWith` names one of the causes for the user.
        const causes = await search.causesAbove(name, today, new Set([name]));
        const [firstCause] = causes;
        if (firstCause === undefined) continue;
        const [key, goesWith] = [Buffer.from(name, 'latin1'), Buffer.from(firstCause, 'latin1')];
        cascades.push({ key, object, today, guard: guardOf(object), goesWith, causes: new Set(causes) });
      }
    }
  }
  return cascades;
}

/**
 * Returns the key prefixes under which Kubernetes may delete dependents of the removed objects. A namespaced object can own only objects in
 * its own namespace.
 */
function prefixesToSearch(removals: readonly Removal[], roots: readonly string[]): string[] {
  const objects = removals.flatMap(({ object }) => object ?? []);
  return [...Map.groupBy(objects, (object) => rootOf(object, roots))].flatMap(([root, objectsInRoot]) => {
    const namespaces = new Set(objectsInRoot.map(({ namespace }) => namespace));
    // A cluster-scoped object can own anything.
    if (namespaces.has(undefined)) return GUARDED_PATHS.map((path) => `${root}/${path}/`);
    return [...namespaces].map((namespace) => `${root}/${CLAIMS_PATH}/${namespace}/`);
  });
}

/** Follows the owner references of live objects upwards, to the objects that the rollback deletes. */
class CauseSearch {
  readonly #removed: ReadonlySet<string>;
  readonly #scope: Scope;
  readonly #pluralsByGroup = new Map<string, readonly string[]>();
  /** Caches the key and the live value of each owner by its uid. */
  readonly #owners = new Map<string, [string, LiveKey] | undefined>();

  constructor(removals: readonly Removal[], scope: Scope) {
    this.#removed = new Set(removals.map(({ key }) => nameOfKey(key)));
    this.#scope = scope;
  }

  /**
   * Returns the keys whose deletion by the rollback would make Kubernetes delete this object too. Kubernetes' garbage collector deletes an
   * object only when none of its owners is left.
   * @param path The keys visited so far. They are used to detect owners that form a cycle.
   */
  async causesAbove(name: string, today: LiveKey, path: ReadonlySet<string>): Promise<string[]> {
    const { registryPrefixes, encryption, reverted } = this.#scope;
    const location = locateIn(name, registryPrefixes)!;
    const containers = containersOf(location, registryPrefixes).filter((key) => this.#removed.has(key));
    const { stored } = openValue(name, today.value, encryption);
    const owners = 'object' in stored && !reverted.has(name) ? factsOf(stored.object).owners : [];
    const causes: string[] = [];
    for (const owner of owners) {
      const [key, value] = (await this.#findOwner(owner, location)) ?? [];
      // An owner that no longer exists does not keep the object alive.
      if (key === undefined || value === undefined) continue;
      const above = path.has(key) ? [] : await this.causesAbove(key, value, new Set([...path, key]));
      const ownerCauses = this.#removed.has(key) ? [key, ...above] : above;
      // This owner survives the rollback, so only a namespace or CRD can cause the deletion.
      if (ownerCauses.length === 0) return containers;
      causes.push(...ownerCauses);
    }
    return [...containers, ...causes];
  }

  async #findOwner(owner: OwnerReference, dependent: ObjectLocation): Promise<[string, LiveKey] | undefined> {
    if (this.#owners.has(owner.uid)) return this.#owners.get(owner.uid);
    const { store, registryPrefixes, encryption } = this.#scope;
    const root = rootOf(dependent, registryPrefixes.map(normalPrefix));
    const keys = await findOwnerKeys(owner, dependent.namespace, { root, store, pluralsByGroup: this.#pluralsByGroup });
    const found = [...(await store.read(keys.map((key) => Buffer.from(key, 'latin1'))))].find(([key, { value }]) => {
      const { stored } = openValue(key, value, encryption);
      // An encrypted object has no readable uid, so it is assumed to be the owner.
      return !('object' in stored) || factsOf(stored.object).uid === owner.uid;
    });
    this.#owners.set(owner.uid, found);
    return found;
  }
}
