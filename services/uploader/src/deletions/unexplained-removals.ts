import { locateObject } from '@etcd-ops/kubernetes/objects';
import { isContainer, isForeign, isRoutineObject, type KeyEvent, type KnownRegistries } from '@etcd-ops/undo/deletions';

/** The deletion of one Kubernetes object, or of the plain keys that one revision deleted. A plain key is any key that is not an object. */
export interface Removal {
  /** The key prefix by which similar removals are grouped. For an object, it is that of its kind. */
  folder: string;
  events: KeyEvent[];
  isObject: boolean;
}

export interface KubernetesContext {
  /** The key prefixes of Kubernetes API servers, such as `/registry`. */
  registries: KnownRegistries;
  /** The keys of the namespaces and CRDs that were already being deleted before the delta. */
  terminating: readonly string[];
}

/** Returns the removals whose cause the events of a delta do not show. */
export function findUnexplained(
  events: readonly KeyEvent[],
  { registries, terminating }: KubernetesContext,
): Removal[] {
  const terminatingKeys = new Set(terminating);
  const written = new Set<string>();
  const found: Removal[] = [];
  for (const event of events) {
    const { key, write } = event;
    const isTombstone = write === undefined;
    // An earlier write in this delta shows the key's lease and owner, so the key need not be read.
    const isExplained = written.has(key) || terminatingKeys.has(key);
    if (isTombstone) written.delete(key);
    else written.add(key);
    const registry = registries.of(key);
    const location = registry === undefined ? undefined : locateObject(key, registry);
    // There are three cases: a plain key, a namespace or CRD, and any other Kubernetes object.
    if (location === undefined || isForeign(location)) {
      if (isTombstone) addPlainKey(found, event);
    } else if (isContainer(location)) {
      // A write to a namespace or a CRD counts too, because only the first write with a deletionTimestamp begins its deletion.
      if (!isExplained) found.push({ folder: key, events: [event], isObject: true });
      if (isTombstone) terminatingKeys.delete(key);
      else if (write.lifecycle !== undefined) terminatingKeys.add(key);
    } else if (isTombstone && !isExplained && !isRoutineObject(location, false)) {
      // A deleted namespace explains its objects. Those of a deleted CRD are still read, because their uids identify what they owned.
      const isInDeletedNamespace = terminatingKeys.has(`${registry}/namespaces/${location.namespace}`);
      if (!isInDeletedNamespace) found.push({ folder: location.kindPrefix, events: [event], isObject: true });
    }
  }
  return found;
}

/** Adds a tombstone to the last removal if the same revision deleted it, and otherwise starts a new removal. */
function addPlainKey(found: Removal[], tombstone: KeyEvent): void {
  const last = found.at(-1);
  if (last?.isObject === false && last.events[0]!.revision === tombstone.revision) last.events.push(tombstone);
  else found.push({ folder: folderOf(tombstone.key), events: [tombstone], isObject: false });
}

/** Returns up to two leading folders of a plain key: `/a/b/` for `/a/b/c/d`, `/a/` for `/a/b`, and `/` for `/a`. */
function folderOf(key: string): string {
  const first = key.indexOf('/', 1);
  const end = first === -1 ? key.indexOf('/') : Math.max(first, key.indexOf('/', first + 1));
  return key.slice(0, end + 1);
}
