import {
  definitionKeyOf,
  isBeingDeleted,
  locateIn,
  versionsOf,
  type ObjectLocation,
  type StoredObject,
} from '@etcd-ops/kubernetes/objects';
import { namespaceOf } from './blocked-namespace.ts';
import type { ClusterEvidence } from './cluster-evidence.ts';
import { openValue, type SavedObject } from './decode-key.ts';
import { nameOfKey, type LiveKey, type LeftOutCause, type UndeleteOptions } from './undelete-types.ts';

export function isNamespaceOrCrd({ location: { kind } }: { location: ObjectLocation }): boolean {
  return kind === 'Namespace' || kind === 'CustomResourceDefinition';
}

/** What the planning of an undelete needs to know about an object's CustomResourceDefinition. */
export interface Definition {
  /** The API versions that the CRD defines, or `unknown` if the CRD is encrypted. */
  versions: readonly string[] | 'unknown' | undefined;
  /** True if the CRD is itself restored by this plan. */
  isNew: boolean;
}

/**
 * Tracks which namespaces and CRDs exist or will be restored by an undelete, because other objects cannot exist without them. The class is
 * named for the way in which they contain those objects, and has nothing to do with the containers of a pod.
 */
export class Containers {
  readonly #live: ReadonlyMap<string, LiveKey>;
  /**
   * The namespaces, identified by name. Their etcd keys are not used, because OpenShift stores the objects of a namespace under several
   * prefixes.
   */
  readonly #namespaces = new Set<string>();
  readonly #terminating = new Set<string>();
  readonly #definitions = new Map<string, Definition | 'terminating'>();
  /** If true, terminating namespaces are left out of the plan. If false, the undelete waits until they are gone and then restores them. */
  readonly #skipsTerminating: boolean;

  constructor(
    live: ReadonlyMap<string, LiveKey>,
    { registryPrefixes, encryption }: UndeleteOptions,
    { skipsTerminating }: { skipsTerminating: boolean },
  ) {
    this.#live = live;
    this.#skipsTerminating = skipsTerminating;
    for (const [key, { value }] of live) {
      const location = locateIn(key, registryPrefixes);
      if (location === undefined || !isNamespaceOrCrd({ location })) continue;
      const { stored } = openValue(key, value, encryption);
      const isTerminating = isBeingDeleted(stored);
      if (location.kind === 'Namespace') (isTerminating ? this.#terminating : this.#namespaces).add(location.name);
      else this.#definitions.set(key, isTerminating ? 'terminating' : readDefinition(stored, /* isNew */ false));
    }
  }

  /**
   * Returns the state of an object's key in the running cluster. A key in a terminating namespace counts as absent, because it will be
   * deleted before the undelete writes anything.
   */
  outlastingKey({ key, location }: SavedObject): LiveKey | undefined {
    const namespace = namespaceOf(location);
    return namespace !== undefined && this.#terminating.has(namespace) ? undefined : this.#live.get(nameOfKey(key));
  }

  /** Records that the undelete will write this object. */
  add({ saved: { key, location }, stored }: { saved: SavedObject; stored: StoredObject }): void {
    if (location.kind === 'Namespace') this.#namespaces.add(location.name);
    if (location.kind === 'CustomResourceDefinition') {
      this.#definitions.set(nameOfKey(key), readDefinition(stored, /* isNew */ true));
    }
  }

  /** Checks that an object's namespace and CRD exist or will be restored. Returns the facts about its CRD, or why it must be left out. */
  checkContainers({ location }: SavedObject, { extensionGroups }: ClusterEvidence): Definition | LeftOutCause {
    const { namespace, plural, group } = location;
    if (this.#skipsTerminating && location.kind === 'Namespace' && this.#terminating.has(location.name)) {
      return { reason: 'terminating' };
    }
    if (namespace !== undefined && !this.#namespaces.has(namespace)) {
      return this.#terminating.has(namespace)
        ? { reason: 'terminating', detail: `namespace ${namespace}` }
        : { reason: 'no-namespace', detail: namespace };
    }
    const key = definitionKeyOf(location);
    const definition = key === undefined ? undefined : this.#definitions.get(key);
    if (definition === 'terminating') return { reason: 'terminating', detail: `${plural}.${group}` };
    if (definition !== undefined) return definition;
    // Built-in kinds, and kinds that an extension API server serves, need no CRD.
    if (key === undefined || extensionGroups.has(group)) return { versions: undefined, isNew: false };
    return { reason: 'no-definition', detail: `${plural}.${group}` };
  }

  terminatingNamespaces(): string[] {
    return [...this.#terminating];
  }
}

function readDefinition(definition: StoredObject, isNew: boolean): Definition {
  return { versions: versionsOf(definition) ?? 'unknown', isNew };
}
