import type { KeyValue, Revision } from '@etcd-ops/core';
import {
  hasDeletionTimestamp,
  isDefaultAccount,
  isUninstalling,
  locateIn,
  readLifecycle,
  readStoredObject,
  releaseRecordOf,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';
import type { PlanShare } from '../undelete/plan-memory.ts';
import type { DeletionScope, HistoryRow, HistorySegment, Removal, RemovedObject, VisitRow } from './deletion-types.ts';
import { readObjectLife, type ObjectLife } from './object-life.ts';

/** Built-in resources that Kubernetes creates and deletes automatically, and that own no other objects. */
const TRANSIENT = new Set(['events', 'leases', 'leasecandidates', 'masterleases', 'peerserverleases']);
/** Resources that controllers create and delete automatically for a Service. */
const DERIVED = new Set(['endpoints', 'endpointslices', 'ipaddresses']);
/** Resources that their controllers routinely replace. */
const REPLACED = new Set(['pods', 'replicasets', 'controllerrevisions', 'jobs']);
/** Resources that Kubernetes deletes in bulk even though they have no owner, for example after a timeout or when a node is drained. */
const CLEANED_UP = new Set(['jobs', 'certificatesigningrequests', 'volumeattachments', 'podcertificaterequests']);

/** The memory that a search takes for each removal of a plain key, and of a Kubernetes object. */
const REMOVAL_BYTES = { plain: 550, object: 1_200 };
/** A request that will be refused keeps only this many keys, which are enough to find where their deletion began. */
export const SAMPLE_KEYS = 2_000;
const NO_VALUE = Buffer.alloc(0);

interface ReadOptions {
  /** Reserves the memory of the returned removals. If it runs out, only some of the oldest removals are returned. */
  memory: PlanShare;
  /**
   * The search reads backwards, and has already found removals at later revisions. These are the keys of objects whose deletion may have
   * caused those removals. They are tracked even if no selected key is deleted in the revisions that are being read.
   */
  causes: ReadonlySet<string>;
  /**
   * Callbacks for the puts and deletions in the searched key range. `onChange` receives the changes within the segment. `onLife` is called
   * only in the optional second pass, which reads each deleted key's history since its creation. It therefore also receives changes from
   * before the segment.
   */
  onChange?: VisitRow | undefined;
  onLife?: VisitRow | undefined;
}

/**
 * Finds the selected keys that were deleted in a segment. It also returns the removals of objects that may have caused those deletions or
 * been caused by them. A first pass finds the deleted keys. If there are any, a second pass reads the history of each key from its creation
 * to its tombstone, which needs the full snapshot.
 */
export async function readRemovals(
  segment: HistorySegment,
  scope: DeletionScope,
  { causes, memory, onChange, onLife }: ReadOptions,
): Promise<Removal[]> {
  const { range, registryPrefixes, targetOf } = scope;
  const tombstones: Removal[] = [];
  // If the user specified each key, and none is a Kubernetes object, the tombstones are enough and the second pass is skipped.
  const needsLives = !scope.isNamed || registryPrefixes.length > 0;
  // The first pass. `others` are deleted objects outside the selection, which may be causes or dependents.
  let selected = new Set<string>();
  const others = new Map<string, ObjectLocation>();
  const isInRegistry = (key: string): boolean => registryPrefixes.some((prefix) => key.startsWith(`${prefix}/`));
  const isMarked = (row: HistoryRow): boolean => hasDeletionTimestamp(decrypted(row, scope).put().value);
  const memoryOf = (key: string): number => 2 * key.length + REMOVAL_BYTES[isInRegistry(key) ? 'object' : 'plain'];
  using passes = memory.part();
  let lastKept = segment.after;
  await segment.changes(range, (row) => {
    onChange?.(row);
    const { key, revision, isTombstone } = row;
    // Collect the tombstones, and the writes that set a deletionTimestamp. For the keys in `causes`, collect every write, because
    // encryption may hide their deletionTimestamp.
    if (!isTombstone && !(isInRegistry(key) && (causes.has(key) || isMarked(row)))) return;
    const isSelected = targetOf(key) !== undefined;
    const location = isSelected ? undefined : locateIn(key, registryPrefixes);
    if (!isSelected && (location === undefined || isTransient(location))) return;
    const isCounted = !isTombstone && (selected.has(key) || others.has(key));
    if (isCounted || !(isSelected ? memory : passes).take(memoryOf(key))) return;
    lastKept = revision;
    if (location !== undefined) others.set(key, location);
    else if (needsLives) selected.add(key);
    else tombstones.push({ key, began: revision, ended: revision, created: 0, written: 0, lease: 0n });
  });
  if (memory.isOver) selected = new Set([...selected].slice(0, SAMPLE_KEYS));
  // The second pass.
  if (selected.size === 0 && causes.size === 0) return tombstones;
  const keys = withRelated(selected, others, registryPrefixes);
  for (const key of causes) keys.add(key);
  const lives = new Lives(registryPrefixes, segment.after);
  const last = memory.isOver ? lastKept : segment.to;
  // `lives` holds one value of each object until its tombstone.
  const valueBytes = new Map<string, number>();
  const withReservedValue = (row: HistoryRow): HistoryRow => {
    if (row.isTombstone || !isInRegistry(row.key)) return row;
    const put = row.put();
    const growth = put.value.length - (valueBytes.get(row.key) ?? 0);
    if (growth > 0) valueBytes.set(row.key, put.value.length);
    const fits = passes.take(Math.max(0, growth));
    return { ...row, put: () => (fits ? put : { ...put, value: NO_VALUE }) };
  };
  await segment.lives(range, keys, (row) => {
    onLife?.(row);
    if (keys.has(row.key) && row.revision <= last) lives.add(withReservedValue(decrypted(row, scope)));
  });
  passes[Symbol.dispose]();
  return lives.removals().filter(({ key }) => selected.has(key) || memory.take(memoryOf(key)));
}

function decrypted(row: HistoryRow, { encryption }: DeletionScope): HistoryRow {
  if (encryption === undefined) return row;
  const put = (): KeyValue => {
    const pair = row.put();
    return { ...pair, value: encryption.open(pair.key, pair.value) ?? pair.value };
  };
  return { revision: row.revision, key: row.key, isTombstone: row.isTombstone, put };
}

/**
 * Adds the keys whose deletion may be related to that of the selected objects. These are the objects' namespaces and CRDs, and all other
 * deleted objects that are cluster-scoped or in the same namespaces.
 */
function withRelated(
  selected: ReadonlySet<string>,
  others: ReadonlyMap<string, ObjectLocation>,
  registryPrefixes: readonly string[],
): Set<string> {
  const keys = new Set(selected);
  const namespaces = new Set<string | undefined>();
  for (const key of selected) {
    const location = locateIn(key, registryPrefixes);
    if (location === undefined) continue;
    namespaces.add(location.namespace);
    for (const container of containerKeys(location, registryPrefixes)) keys.add(container);
  }
  for (const [key, { namespace }] of others) {
    if (namespace === undefined || namespaces.has(namespace) || namespaces.has(undefined)) keys.add(key);
  }
  return keys;
}

/** Returns the possible keys of the object's namespace and of its CustomResourceDefinition. Deleting either one deletes the object. */
export function containerKeys(
  { namespace, kind, plural, group }: ObjectLocation,
  registryPrefixes: readonly string[],
): string[] {
  return registryPrefixes.flatMap((prefix) => [
    ...(namespace === undefined ? [] : [`${prefix}/namespaces/${namespace}`]),
    // Only built-in resources have a `kind`, so an object without one is a custom resource.
    ...(kind === undefined ? [`${prefix}/apiextensions.k8s.io/customresourcedefinitions/${plural}.${group}`] : []),
  ]);
}

export function isTransient({ plural, group, kind }: ObjectLocation): boolean {
  // A custom resource with such a name does not count. It has a group and no `kind`.
  return (kind !== undefined || group === '') && TRANSIENT.has(plural);
}

export function isCleanedUp({ plural, kind }: ObjectLocation): boolean {
  return kind !== undefined && CLEANED_UP.has(plural);
}

/** Returns whether a key would be deleted without any user action, because its lease expires or a controller removes it. */
export function isRemovedAutomatically({ key, value, lease }: KeyValue, registryPrefixes: readonly string[]): boolean {
  const location = locateIn(Buffer.from(key).toString('latin1'), registryPrefixes);
  if (location === undefined) return lease !== 0n;
  const { hasController = false, isBeingDeleted = false } = readLifecycle(value) ?? {};
  return isBeingDeleted || isRoutineObject(location, hasController);
}

/** Returns whether controllers routinely remove such an object. */
export function isRoutineObject(location: ObjectLocation, hasController: boolean): boolean {
  const { kind, plural } = location;
  return (
    isTransient(location) || (kind !== undefined && (DERIVED.has(plural) || (hasController && REPLACED.has(plural))))
  );
}

interface Life {
  created: Revision;
  written: Revision;
  /** The revision that set the deletionTimestamp, or Helm's status `uninstalling`. */
  marked: Revision | undefined;
  lease: bigint;
  location: ObjectLocation | undefined;
  /** For a Kubernetes object, reads the owners and related metadata from its last value before the deletion began. */
  lifecycle: LifeWrite['lifecycle'] | undefined;
}

/** The information from one write that is needed to track its key. */
interface LifeWrite {
  created: Revision;
  lease: bigint;
  /** True if the written object has a deletionTimestamp, or Helm's status `uninstalling`. */
  isMarked: boolean;
  lifecycle: () => ObjectLife | undefined;
}

/** Tracks each key from its creation to its tombstone, and collects the removals. */
export class Lives {
  readonly #registryPrefixes: readonly string[];
  readonly #after: Revision;
  readonly #lives = new Map<string, Life>();
  readonly #removals: Removal[] = [];
  /**
   * Two revisions for each Namespace object. `last` is its latest write. `beforeEmptied` is its last write before the namespace's default
   * service account was deleted.
   */
  readonly #namespaceWrites = new Map<string, { last: Revision; beforeEmptied?: Revision }>();

  constructor(registryPrefixes: readonly string[], after: Revision) {
    this.#registryPrefixes = registryPrefixes;
    this.#after = after;
  }

  add(row: HistoryRow): void {
    if (row.isTombstone) return this.remove(row.key, row.revision);
    this.write(row.key, row.revision, (location) => {
      const { createRevision: created, lease, value } = row.put();
      const valueCopy = location && Buffer.from(value);
      const isMarked = location !== undefined && hasMark(location, value);
      return { created, lease, isMarked, lifecycle: () => valueCopy && readObjectLife(valueCopy) };
    });
  }

  /** Records a tombstone. One at or before `after` only ends the key's life, because it belongs to an earlier segment. */
  remove(key: string, revision: Revision): void {
    const known = this.#lives.get(key);
    this.#lives.delete(key);
    if (revision > this.#after) this.#addRemoval(key, known, revision);
  }

  /** Records a put. `read` gets the key's location, which is undefined for a plain key, and returns the details of the write. */
  write(key: string, revision: Revision, read: (location: ObjectLocation | undefined) => LifeWrite): void {
    const known = this.#lives.get(key);
    const location = known === undefined ? locateIn(key, this.#registryPrefixes) : known.location;
    const { created, lease, isMarked, lifecycle } = read(location);
    const life = known ?? { created, written: 0, marked: undefined, lease, location, lifecycle: undefined };
    this.#lives.set(key, life);
    if (location?.kind === 'Namespace') {
      // If the namespace has just been created, what was recorded for an earlier namespace of this name is dropped.
      this.#namespaceWrites.set(location.name, {
        ...(known && this.#namespaceWrites.get(location.name)),
        last: revision,
      });
    }
    // The first write with a mark begins the removal. Later writes, such as those of finalizers, change nothing.
    if (location !== undefined && isMarked) {
      life.marked ??= revision;
      life.lifecycle ??= lifecycle;
      return;
    }
    // This write has no deletionTimestamp, so any pending deletion was cancelled. Only an undelete can remove a deletionTimestamp.
    life.marked = undefined;
    life.written = revision;
    life.lease = lease;
    if (location !== undefined) life.lifecycle = lifecycle;
  }

  /** Records and returns the removal of an object whose pending deletion was cancelled, so that the deletion is still listed. */
  cancel(key: string): Removal {
    this.#addRemoval(key, this.#lives.get(key), undefined);
    this.#lives.delete(key);
    return this.#removals.at(-1)!;
  }

  /** Returns all removals, including those of objects that still wait for finalizers. Call it after all changes have been added. */
  removals(): Removal[] {
    for (const [key, life] of this.#lives) if (life.marked !== undefined) this.#addRemoval(key, life, undefined);
    return this.#removals;
  }

  #addRemoval(key: string, life: Life | undefined, ended: Revision | undefined): void {
    const { created = 0, written = 0, lease = 0n, marked } = life ?? {};
    const object = life && removedObject(life);
    const { kind, name = '', namespace = '' } = object?.location ?? {};
    // The deletion of the default service account shows that its namespace is being emptied.
    if (isDefaultAccount(object?.location)) {
      const writes = this.#namespaceWrites.get(namespace);
      if (writes !== undefined) writes.beforeEmptied = writes.last;
    }
    // The deletionTimestamp of an encrypted namespace cannot be read. Assume that it was set by the last write before the namespace was
    // emptied.
    const isEncryptedNamespace = kind === 'Namespace' && object?.uid === undefined;
    const guessedBegan = isEncryptedNamespace ? this.#namespaceWrites.get(name)?.beforeEmptied : undefined;
    const began = marked ?? (guessedBegan !== undefined && guessedBegan > created ? guessedBegan : ended!);
    this.#removals.push({ key, began, ended, created, written: written < began ? written : 0, lease, object });
  }
}

function hasMark(location: ObjectLocation, value: Uint8Array): boolean {
  if (hasDeletionTimestamp(value)) return true;
  return releaseRecordOf(location) !== undefined && isUninstalling(readStoredObject(value));
}

function removedObject({ location, lifecycle }: Life): RemovedObject | undefined {
  if (location === undefined || lifecycle === undefined) return undefined;
  const { uid, ownerUids = [], hasController = false, releaseName, isHook, isDisposable = false } = lifecycle() ?? {};
  const object = { location, uid, ownerUids, isRoutine: isDisposable || isRoutineObject(location, hasController) };
  const record = releaseRecordOf(location);
  if (record !== undefined) return { ...object, release: record.release };
  // An object without a uid is encrypted, so its release is unknown.
  if (releaseName === undefined) return { ...object, fitsAnyRelease: uid === undefined };
  return { ...object, release: `${location.namespace}/${releaseName}`, fitsAnyRelease: isHook };
}
