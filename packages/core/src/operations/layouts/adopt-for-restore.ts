import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import {
  planRestore,
  timelinesFor,
  without,
  type RestorePlan,
  type RestoreTarget,
} from '../../repository/planning/plan-restore.ts';
import { DamagedObjectError } from '../../base/damaged-object.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { adoptDelta, type AdoptTarget } from './adopt-delta.ts';
import { adoptFull } from './adopt-full.ts';
import type { ForeignObject, ForeignRepository } from './foreign-repository.ts';

/** What to import from another tool's repository: either the objects that one restore needs, or a whole timeline of the cluster. */
export type AdoptScope = RestoreTarget | { kind: 'timeline'; timeline?: number | undefined };

/** Options for converting (adopting) backups of the Go etcd-ops or of gardener's etcd-backup-restore to the format of etcd-ops. */
export interface AdoptOptions extends AdoptTarget {
  source: ObjectStore;
  repository: ForeignRepository;
  scope: AdoptScope;
  onObject?: (done: number, total: number) => void;
}

export interface Adopted {
  /**
   * The list of the converted backups in `AdoptTarget.store`. Unlike the originals, they have been verified, and their revisions are exact
   * and their contents complete.
   */
  inventory: Inventory;
  /** The restore target that corresponds to the requested `AdoptScope`, for use with the converted backups in `inventory`. */
  target: RestoreTarget;
  /** Returns a converted backup's name in the other tool's repository. Reports show it, because users do not know the converted name. */
  foreignKeyOf(nativeKey: string): string;
  /** The source objects that were skipped because they are damaged. */
  damaged: { key: string; problem: string }[];
}

/**
 * Imports backups from another tool's repository, but only the objects that the requested `AdoptScope` needs. Like `restoreAround`, it
 * skips a damaged object if other objects can restore the same revision. The caller decides whether `latest` may be older than the last
 * captured revision.
 * @throws EtcdOpsError as `planRestore`; DamagedObjectError if no other objects can restore the revision; STORE_..., CANCELLED.
 */
export async function adoptForRestore(options: AdoptOptions): Promise<Adopted> {
  const { repository, scope, store, cluster, signal } = options;
  const adopter = new Adopter(options);
  const damaged: Adopted['damaged'] = [];
  const exclude = new Set<string>();
  let fixedScope = scope;
  for (;;) {
    const keys = keysFor(without(repository.inventory, exclude), fixedScope);
    try {
      await adopter.adopt(keys);
      break;
    } catch (error) {
      // A snapshot that the user has named has no substitute.
      if (!(error instanceof DamagedObjectError) || scope.kind === 'snapshot') throw error;
      fixedScope = resolveLatest(repository.inventory, fixedScope);
      exclude.add(error.objectKey);
      damaged.push({ key: error.objectKey, problem: error.rule });
      requireStillRestorable(without(repository.inventory, exclude), fixedScope, error);
    }
  }
  const inventory = await readInventory(store, cluster, { signal });
  const foreignKeyOf = (nativeKey: string): string => adopter.foreignKeyOf(nativeKey);
  return { inventory, target: convertedTarget(scope, fixedScope, adopter), foreignKeyOf, damaged };
}

/**
 * Resolves `latest` to a fixed revision, using only the object names. Fixing the revision keeps the restore from silently falling back to
 * an older state if an object turns out to be damaged.
 */
function resolveLatest(inventory: Inventory, scope: AdoptScope): AdoptScope {
  if (scope.kind !== 'latest') return scope;
  const { revision, timeline } = planRestore(inventory, scope, { allowOlder: true });
  return { kind: 'revision', revision, timeline };
}

function requireStillRestorable(inventory: Inventory, scope: AdoptScope, damage: DamagedObjectError): void {
  // A whole timeline is imported as far as it is intact.
  if (scope.kind === 'timeline') return;
  try {
    keysFor(inventory, scope);
  } catch {
    throw withNewest(inventory, damage);
  }
}

/** Adds the newest restorable state to the error's remedy, if there is one. */
function withNewest(inventory: Inventory, damage: DamagedObjectError): DamagedObjectError {
  try {
    return damage.withNewest(planRestore(inventory, { kind: 'latest' }, { allowOlder: true }));
  } catch {
    return damage;
  }
}

/** Returns the keys of the objects that must be imported for `scope`. The objects are chosen by their names, without reading them. */
function keysFor(inventory: Inventory, scope: AdoptScope): Set<string> {
  switch (scope.kind) {
    case 'timeline': {
      const { fulls, deltas } = timelinesFor(inventory, scope.timeline)[0]!;
      return new Set([...fulls, ...deltas].map(({ key }) => key));
    }
    case 'latest':
    case 'snapshot':
      return keysOfPlan(planRestore(inventory, scope, { allowOlder: true }));
    case 'revision':
      return keysForRevision(inventory, scope);
    case 'time':
      return keysForTime(inventory, scope);
  }
}

function keysOfPlan({ full, deltas }: RestorePlan): Set<string> {
  return new Set([full, ...deltas].map(({ key }) => key));
}

/**
 * Selects the backups that are needed to restore a revision. If no delta contains the revision, the first full snapshot after that revision
 * is chosen. The snapshot may still hold the revision in its MVCC history, although the snapshot's name does not show this.
 */
function keysForRevision(inventory: Inventory, target: Extract<RestoreTarget, { kind: 'revision' }>): Set<string> {
  try {
    return keysOfPlan(planRestore(inventory, target));
  } catch (error) {
    if (!isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE')) throw error;
    const timelines = timelinesFor(inventory, target.timeline);
    const laterFulls = timelines.flatMap(({ fulls }) =>
      fulls.filter(({ revision }) => revision >= target.revision).slice(0, 1),
    );
    if (laterFulls.length === 0) throw error;
    return new Set(laterFulls.map(({ key }) => key));
  }
}

/**
 * Selects the backups that are needed to restore a point in time. The time falls within one delta, but the delta's name does not show which
 * of its revisions came before that time. So this function selects the whole delta, plus the backups that restore the state just before the
 * delta.
 */
function keysForTime(inventory: Inventory, target: Extract<RestoreTarget, { kind: 'time' }>): Set<string> {
  const keys = new Set<string>();
  let refusal: unknown;
  try {
    for (const key of keysOfPlan(planRestore(inventory, target))) keys.add(key);
  } catch (error) {
    if (!isEtcdOpsError(error, 'TIME_NOT_RESTORABLE')) throw error;
    refusal = error;
  }
  for (const { timeline, fulls, deltas } of timelinesFor(inventory, target.timeline)) {
    const spanning = deltas.find(({ lastObservedMs }) => lastObservedMs > target.timeMs);
    if (spanning === undefined) continue;
    // The changes in this delta are needed to find the exact revision. So exclude the later full snapshots, which a restore plan would
    // otherwise use instead of the delta.
    const exclude = new Set(fulls.filter(({ revision }) => revision >= spanning.first).map(({ key }) => key));
    try {
      const after = planRestore(inventory, { kind: 'revision', revision: spanning.last, timeline }, { exclude });
      for (const key of keysOfPlan(after)) keys.add(key);
    } catch (error) {
      if (!isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE') && !isEtcdOpsError(error, 'NO_BACKUP')) throw error;
    }
  }
  if (keys.size === 0) throw refusal;
  return keys;
}

/** Translates the scope to a target among the converted backups. `wanted` is the scope after `resolveLatest` may have fixed it. */
function convertedTarget(scope: AdoptScope, wanted: AdoptScope, adopter: Adopter): RestoreTarget {
  if (scope.kind === 'timeline') {
    return { kind: 'latest', ...(scope.timeline === undefined ? {} : { timeline: scope.timeline }) };
  }
  if (scope.kind === 'snapshot') return { kind: 'snapshot', key: adopter.nativeKeyOf(scope.key) };
  // `wanted` is never a timeline here. The test only narrows its type.
  return wanted.kind === 'timeline' ? scope : wanted;
}

class Adopter {
  readonly #options: AdoptOptions;
  readonly #objects: Map<string, ForeignObject>;
  /** Maps the key of each converted object in the other tool's repository to its key in ours. */
  readonly #nativeKeys = new Map<string, string>();

  constructor(options: AdoptOptions) {
    this.#options = options;
    this.#objects = new Map(options.repository.objects.map((object) => [object.key, object]));
  }

  async adopt(keys: ReadonlySet<string>): Promise<void> {
    const { source, onObject, signal } = this.#options;
    let done = 0;
    for (const key of keys) {
      if (signal?.aborted === true) {
        throw new EtcdOpsError('CANCELLED', { message: 'Reading the backups was cancelled' });
      }
      const object = this.#objects.get(key)!;
      if (!this.#nativeKeys.has(key)) {
        const createdAtMs = object.createdSeconds * 1000;
        const native =
          object.kind === 'full'
            ? (await adoptFull(source, { ...object, createdAtMs }, this.#options)).key
            : // A large delta becomes several deltas, of which the last one is recorded.
              (await adoptDelta(source, object, this.#options)).keys.at(-1)!;
        this.#nativeKeys.set(key, native);
      }
      onObject?.(++done, keys.size);
    }
  }

  foreignKeyOf(native: string): string {
    return [...this.#nativeKeys].find(([, key]) => key === native)?.[0] ?? native;
  }

  nativeKeyOf(foreign: string): string {
    const found = [...this.#nativeKeys].find(([key]) => key === foreign || key.endsWith(`/${foreign}`));
    return found![1];
  }
}
