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

/** What to import of a foreign repository: the objects for one restore target, or everything in one timeline. */
export type AdoptScope = RestoreTarget | { kind: 'timeline'; timeline?: number | undefined };

/** To adopt an object is to convert it from a foreign repository (written by the Go etcd-ops or gardener) to our native format. */
export interface AdoptOptions extends AdoptTarget {
  source: ObjectStore;
  repository: ForeignRepository;
  scope: AdoptScope;
  onObject?: (done: number, total: number) => void;
}

export interface Adopted {
  /** Inventory of the native repository in `AdoptTarget.store`: checked objects, with exact revisions and complete rows. */
  inventory: Inventory;
  /** The scope as a target for that inventory. */
  target: RestoreTarget;
  /** Returns the foreign object that a native one was made from. Reports use it, because users do not know the native key. */
  foreignKeyOf(nativeKey: string): string;
  /** Damaged foreign objects that were bypassed. */
  damaged: { key: string; problem: string }[];
}

/**
 * Imports from a foreign repository only the objects that the scope needs. Bypasses a damaged object when others give the same revision, as
 * `restoreAround` does. The caller decides whether `latest` may be older than what was captured.
 * @throws EtcdOpsError as `planRestore`; DamagedObjectError when no other objects give the revision; STORE_..., CANCELLED.
 */
export async function adoptForRestore(options: AdoptOptions): Promise<Adopted> {
  const { repository, scope, store, cluster, signal } = options;
  const adopter = new Adopter(options);
  const damaged: Adopted['damaged'] = [];
  const exclude = new Set<string>();
  let wanted = scope;
  for (;;) {
    const keys = keysFor(without(repository.inventory, exclude), wanted);
    try {
      await adopter.adopt(keys);
      break;
    } catch (error) {
      if (!(error instanceof DamagedObjectError) || scope.kind === 'snapshot') throw error;
      wanted = resolveLatest(repository.inventory, wanted);
      exclude.add(error.objectKey);
      damaged.push({ key: error.objectKey, problem: error.rule });
      requireStillRestorable(without(repository.inventory, exclude), wanted, error);
    }
  }
  const inventory = await readInventory(store, cluster, { signal });
  const foreignKeyOf = (nativeKey: string): string => adopter.foreignKeyOf(nativeKey);
  return { inventory, target: nativeTarget(scope, wanted, adopter), foreignKeyOf, damaged };
}

/** Resolves `latest` to a revision from the object names, so that damage never silently gives an older state. */
function resolveLatest(inventory: Inventory, scope: AdoptScope): AdoptScope {
  if (scope.kind !== 'latest') return scope;
  const { revision, timeline } = planRestore(inventory, scope, { allowOlder: true });
  return { kind: 'revision', revision, timeline };
}

function requireStillRestorable(inventory: Inventory, scope: AdoptScope, damage: DamagedObjectError): void {
  if (scope.kind === 'timeline') return;
  try {
    keysFor(inventory, scope);
  } catch {
    throw withNewest(inventory, damage);
  }
}

function withNewest(inventory: Inventory, damage: DamagedObjectError): DamagedObjectError {
  try {
    return damage.withNewest(planRestore(inventory, { kind: 'latest' }, { allowOlder: true }));
  } catch {
    return damage;
  }
}

/** Keys of the objects that a target needs, chosen by their names. */
function keysFor(inventory: Inventory, scope: AdoptScope): Set<string> {
  switch (scope.kind) {
    case 'timeline': {
      const { fulls, deltas } = timelinesFor(inventory, scope.timeline)[0]!;
      return new Set([...fulls, ...deltas].map(({ key }) => key));
    }
    case 'latest':
    case 'snapshot':
      return keysOf(planRestore(inventory, scope, { allowOlder: true }));
    case 'revision':
      return keysForRevision(inventory, scope);
    case 'time':
      return keysForTime(inventory, scope);
  }
}

function keysOf({ full, deltas }: RestorePlan): Set<string> {
  return new Set([full, ...deltas].map(({ key }) => key));
}

/** Names do not show how far back the history of a full reaches: where no delta has the revision, the next full above may. */
function keysForRevision(inventory: Inventory, target: Extract<RestoreTarget, { kind: 'revision' }>): Set<string> {
  try {
    return keysOf(planRestore(inventory, target));
  } catch (error) {
    if (!isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE')) throw error;
    const timelines = timelinesFor(inventory, target.timeline);
    const above = timelines.flatMap(({ fulls }) =>
      fulls.filter(({ revision }) => revision >= target.revision).slice(0, 1),
    );
    if (above.length === 0) throw error;
    return new Set(above.map(({ key }) => key));
  }
}

/**
 * The moment lies within the period of a delta, and names do not show which of its revisions came before the moment. Selects what gives the
 * state before that delta, and the delta itself.
 */
function keysForTime(inventory: Inventory, target: Extract<RestoreTarget, { kind: 'time' }>): Set<string> {
  const keys = new Set<string>();
  let refusal: unknown;
  try {
    for (const key of keysOf(planRestore(inventory, target))) keys.add(key);
  } catch (error) {
    if (!isEtcdOpsError(error, 'TIME_NOT_RESTORABLE')) throw error;
    refusal = error;
  }
  for (const { timeline, fulls, deltas } of timelinesFor(inventory, target.timeline)) {
    const next = deltas.find(({ lastObservedMs }) => lastObservedMs > target.timeMs);
    if (next === undefined) continue;
    // Excludes the fulls that would replace this delta, because its rows are needed.
    const exclude = new Set(fulls.filter(({ revision }) => revision >= next.first).map(({ key }) => key));
    try {
      const after = planRestore(inventory, { kind: 'revision', revision: next.last, timeline }, { exclude });
      for (const key of keysOf(after)) keys.add(key);
    } catch (error) {
      if (!isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE') && !isEtcdOpsError(error, 'NO_BACKUP')) throw error;
    }
  }
  if (keys.size === 0) throw refusal;
  return keys;
}

function nativeTarget(scope: AdoptScope, wanted: AdoptScope, adopter: Adopter): RestoreTarget {
  if (scope.kind === 'timeline') {
    return { kind: 'latest', ...(scope.timeline === undefined ? {} : { timeline: scope.timeline }) };
  }
  if (scope.kind === 'snapshot') return { kind: 'snapshot', key: adopter.nativeKeyOf(scope.key) };
  return wanted.kind === 'timeline' ? scope : wanted;
}

class Adopter {
  readonly #options: AdoptOptions;
  readonly #objects: Map<string, ForeignObject>;
  readonly #adopted = new Map<string, string>();

  constructor(options: AdoptOptions) {
    this.#options = options;
    this.#objects = new Map(options.repository.objects.map((object) => [object.key, object]));
  }

  async adopt(keys: ReadonlySet<string>): Promise<void> {
    const { source, onObject, signal } = this.#options;
    let done = 0;
    for (const key of keys) {
      if (signal?.aborted === true) throw new EtcdOpsError('CANCELLED', { message: 'Reading the backups was cancelled' });
      const object = this.#objects.get(key)!;
      if (!this.#adopted.has(key)) {
        const createdAtMs = object.createdSeconds * 1000;
        const native =
          object.kind === 'full'
            ? (await adoptFull(source, { ...object, createdAtMs }, this.#options)).key
            : (await adoptDelta(source, object, this.#options)).keys.at(-1)!;
        this.#adopted.set(key, native);
      }
      onObject?.(++done, keys.size);
    }
  }

  foreignKeyOf(native: string): string {
    return [...this.#adopted].find(([, key]) => key === native)?.[0] ?? native;
  }

  nativeKeyOf(foreign: string): string {
    const found = [...this.#adopted].find(([key]) => key === foreign || key.endsWith(`/${foreign}`));
    return found![1];
  }
}
