import type { Moment } from '@etcd-ops/core';
import { definitionKeyOf, factsOf, isBeingDeleted, locateIn, type StoredObject } from '@etcd-ops/kubernetes/objects';
import { gatherEvidence } from '../undelete/gather-evidence.ts';
import { isOwnLease } from '../undelete/own-leases.ts';
import { planUndelete } from '../undelete/plan-undelete.ts';
import { openValue, decodeKey, type SavedObject, type DecodedKey } from '../undelete/decode-key.ts';
import type { ReadableStore } from '../undelete/target-store.ts';
import { nameOfKey, type LiveKey, type SavedKey } from '../undelete/undelete-types.ts';
import { byNeed } from '../undelete/write-order.ts';
import { compareVersions } from './compare-versions.ts';
import { containersOf, followCascades } from './follow-cascades.ts';
import { hasOwnStatus } from './object-content.ts';
import { deletionValue, judgeNewObjects, type NewObject, type RemovalOptions } from './plan-removals.ts';
import type { Guarded, PlannedWrites, Removal, RollbackStep, RollbackSteps } from './rollback-types.ts';
import { claimsLostByScaling } from './scaled-claims.ts';
import { untouchedReason } from './untouched-keys.ts';

export interface RollbackInput {
  /**
   * The selected keys at the target point in time, and the objects related to them. Objects that were being deleted are included as they
   * were then.
   */
  saved: readonly DecodedKey[];
  /** The selected keys in the running cluster, indexed by `nameOfKey`. */
  selected: ReadonlyMap<string, LiveKey>;
  moment: Pick<Moment, 'get'>;
  store: ReadableStore;
  /** `keep` lists what must not be deleted, such as `claims`. `isNamed` is true if the user specified particular kinds or keys. */
  options: RemovalOptions & { keep: readonly Guarded[]; isNamed: boolean };
  nowMs: number;
  /** Replaces the default planning of creations and reverts. It is used if the objects are not written directly to etcd. */
  planWrites?: (saved: readonly SavedObject[], removedUids: ReadonlySet<string>) => Promise<PlannedWrites>;
}

/**
 * Plans the creations, reverts and deletions that return the selected keys to a past revision in the backups. `saved` is a key as it was
 * then, and `today` is its live state. Creations and reverts pass all safety checks of undelete. Writes nothing.
 */
export async function planRollback(input: RollbackInput): Promise<RollbackSteps> {
  return await new RollbackPlanner(input).plan();
}

class RollbackPlanner {
  readonly #input: RollbackInput;
  readonly #plan: RollbackSteps = {
    steps: [],
    removals: [],
    present: [],
    leftOut: [],
    claims: [],
    terminatingNamespaces: [],
  };

  constructor(input: RollbackInput) {
    this.#input = input;
  }

  async plan(): Promise<RollbackSteps> {
    const { selected, options } = this.#input;
    // Do not restore an object that was already being deleted at the target point in time.
    const saved = this.#input.saved.filter(({ stored }) => stored === undefined || !isBeingDeleted(stored));
    const [oldObjects, newObjects]: [SavedObject[], NewObject[]] = [[], []];
    // The keys that existed at the target point in time. A plain key has no `location`, and is planned at once.
    for (const one of saved) {
      const today = selected.get(nameOfKey(one.key));
      if (this.#excludeIfUntouchable(one, today?.value.equals(one.value) === true)) continue;
      if (one.location === undefined) this.#planOldKey(one, today);
      else oldObjects.push(one);
    }
    // The keys that have been created since.
    const existed = new Set(saved.map(({ key }) => nameOfKey(key)));
    for (const [name, today] of selected) {
      if (existed.has(name)) continue;
      const one = decodeKey(
        { ...today, key: Buffer.from(name, 'latin1') },
        options.registryPrefixes,
        options.encryption,
      );
      if (this.#excludeIfUntouchable(one, /* isEqual */ false)) continue;
      if (one.location === undefined) this.#planNewKey(one.key, today);
      else newObjects.push({ ...one, today });
    }
    // Sort the writes by key, so that keys with a common prefix share a transaction. Clients that read a small prefix then see it change
    // atomically.
    this.#plan.steps.sort((left, right) => Buffer.compare(left.key, right.key));
    if (oldObjects.length + newObjects.length > 0) await this.#planObjects(oldObjects, newObjects);
    return this.#plan;
  }

  /**
   * Returns whether a rollback must leave this key alone, and records it in the plan. `isEqual` says whether its value is unchanged. A key
   * with a `role` was not selected by the user, and is not reported as left out.
   */
  #excludeIfUntouchable({ key, location, role }: DecodedKey, isEqual: boolean): boolean {
    const reason = untouchedReason(nameOfKey(key), location, this.#input.options.isNamed && role === undefined);
    if (reason === undefined) return false;
    if (isEqual) this.#plan.present.push(key);
    else if (role === undefined) this.#plan.leftOut.push({ key, object: location, reason });
    return true;
  }

  #planOldKey({ key, value, lease }: SavedKey, today: LiveKey | undefined): void {
    const hasLease = [lease, today?.lease ?? 0n].map((one) => one !== 0n);
    // A key is unchanged if it has the same value, and has a lease either in both states or in neither.
    if (today?.value.equals(value) === true && hasLease[0] === hasLease[1]) this.#plan.present.push(key);
    else if (!this.#excludeIfLeased(key, lease, today?.lease)) {
      this.#plan.steps.push({
        ...deletionStep(key, today),
        action: today === undefined ? 'create' : 'revert',
        value,
        lease,
      });
    }
  }

  #planNewKey(key: Buffer, today: LiveKey): void {
    if (this.#excludeIfLeased(key, 0n, today.lease)) return;
    this.#plan.removals.push({ key, object: undefined, today });
    this.#plan.steps.push(deletionStep(key, today));
  }

  /**
   * Excludes a key from the rollback if the key's past or current lease makes a change unsafe. Returns whether the key was excluded. The
   * lease of an existing key is always active, because etcd deletes the key when its lease ends. If the rollback changed a key with an
   * active lease, the lease's holder would continue to act as the leader or lock holder, while a second program could acquire the key.
   */
  #excludeIfLeased(key: Buffer, pastLease: bigint, liveLease = 0n): boolean {
    const { leasedKeys } = this.#input.options;
    // Unless the user has chosen how to treat leased keys, only a key with a new lease that etcd-ops did not grant is excluded.
    const hasOtherLease =
      leasedKeys === undefined && liveLease !== 0n && liveLease !== pastLease && !isOwnLease(liveLease);
    const isExcluded = hasOtherLease || (leasedKeys === 'leave-out' && (pastLease !== 0n || liveLease !== 0n));
    if (isExcluded) this.#plan.leftOut.push({ key, object: undefined, reason: hasOtherLease ? 'held' : 'lease' });
    return isExcluded;
  }

  async #planObjects(saved: readonly SavedObject[], newObjects: readonly NewObject[]): Promise<void> {
    const { options, nowMs, planWrites } = this.#input;
    const judged = judgeNewObjects(newObjects, options);
    const removed = new Set(judged.removals.map(({ key }) => nameOfKey(key)));
    const removedUids = new Set(
      newObjects.flatMap(({ key, stored }) =>
        removed.has(nameOfKey(key)) && 'object' in stored ? [factsOf(stored.object).uid] : [],
      ),
    );
    // Plans the creations and reverts. `findings` are the plan's remaining fields, such as `claims`.
    const {
      steps: wanted,
      present,
      leftOut,
      ...findings
    } = await (planWrites?.(saved, removedUids) ?? this.#planWrites(saved, removedUids));
    const { writes, scaledAway } = await this.#guardScaling(wanted);
    const plan = this.#plan;
    Object.assign(plan, findings);
    plan.present = plan.present.concat(present);
    plan.leftOut = plan.leftOut.concat(leftOut, judged.leftOut);
    const removals = await this.#withCascades(judged.removals, new Set(writes.map(({ key }) => nameOfKey(key))));
    // The deletions come in a stage after all writes. Objects that Kubernetes deletes itself, or is already deleting, need no step.
    const stage = (writes.at(-1)?.stage ?? -1) + 1;
    const deletions = removals
      .filter(({ goesWith, isPending }) => goesWith === undefined && isPending !== true)
      // Delete workloads first, so that their controllers do not recreate the deleted PersistentVolumeClaims.
      .toSorted((left, right) => byNeed(right, left))
      .map((one) => ({
        ...deletionStep(one.key, one.today),
        object: one.object,
        value: deletionValue(one, options.encryption, nowMs),
        stage,
      }));
    plan.steps = plan.steps.concat(writes, deletions);
    // The claims that are lost by scaling down are listed too, so that the user confirms them.
    const listed = new Set(removals.map(({ key }) => nameOfKey(key)));
    plan.removals = plan.removals.concat(
      removals,
      scaledAway.filter(({ key }) => !listed.has(nameOfKey(key))),
    );
  }

  /** Plans the creations and reverts as an undelete that overwrites, but compares existing objects with `compareVersions`. */
  async #planWrites(saved: readonly SavedObject[], removedUids: ReadonlySet<string>): Promise<PlannedWrites> {
    const { store, moment, options } = this.#input;
    const { live, evidence } = await gatherEvidence(saved, { ...options, store, moment });
    const definitions = new Map<string, StoredObject | undefined>();
    // Returns whether the object's status is reverted too. The decoded CRDs are cached in `definitions`.
    const withStatus = ({ location }: Pick<SavedObject, 'location'>): boolean => {
      const key = definitionKeyOf(location) ?? '';
      const value = live.get(key)?.value;
      if (!definitions.has(key)) definitions.set(key, value && openValue(key, value, options.encryption).stored);
      return hasOwnStatus(location, definitions.get(key));
    };
    const plan = planUndelete({
      saved,
      live,
      evidence,
      options: { ...options, overwrite: true },
      compare: (one, today, given) =>
        compareVersions(one, today, { options: given, removedUids, withStatus: withStatus(one) }),
    });
    const steps = plan.steps.map((step): RollbackStep => ({
      ...step,
      today: step.action === 'create' ? undefined : live.get(nameOfKey(step.key)),
      withStatus: withStatus({ location: step.object! }),
    }));
    return { ...plan, steps };
  }

  /**
   * Finds the PersistentVolumeClaims that Kubernetes would delete because the rollback scales down a StatefulSet. If the request says to
   * keep claims, that StatefulSet is not reverted.
   */
  async #guardScaling(wanted: readonly RollbackStep[]): Promise<{ writes: RollbackStep[]; scaledAway: Removal[] }> {
    const { store, options } = this.#input;
    const [writes, scaledAway]: [RollbackStep[], Removal[]] = [[], []];
    for (const step of wanted) {
      const claims = await claimsLostByScaling(step, store, options);
      if (claims.length > 0 && options.keep.includes('claims')) {
        this.#plan.leftOut.push({
          key: step.key,
          object: step.object,
          reason: 'kept',
          detail: nameOfKey(claims[0]!.key),
        });
      } else {
        writes.push(step);
        scaledAway.push(...claims);
      }
    }
    return { writes, scaledAway };
  }

  /**
   * Extends the list of planned deletions with the objects that Kubernetes would delete as a result. A planned deletion is dropped if it
   * would cause Kubernetes to delete an object that must be kept.
   */
  async #withCascades(wanted: readonly Removal[], reverted: ReadonlySet<string>): Promise<Removal[]> {
    const { store, options } = this.#input;
    const { registryPrefixes } = options;
    const isKept = ({ guard, isPending }: Removal): boolean =>
      guard !== undefined && isPending !== true && options.keep.includes(guard);
    const cascades = await followCascades(wanted, { ...options, store, reverted });
    // Maps each key that must not be deleted to the kept object that would be deleted with it, or to undefined if it is kept itself.
    const spared = new Map<string, string | undefined>(
      wanted.filter(isKept).map(({ key }) => [nameOfKey(key), undefined]),
    );
    for (const { key, causes } of cascades.filter(isKept)) {
      for (const cause of causes) spared.set(cause, nameOfKey(key));
    }
    for (const { key, object } of wanted.filter(isKept)) {
      for (const container of containersOf(object!, registryPrefixes)) spared.set(container, nameOfKey(key));
    }
    // Drops the spared keys from the plan.
    const removals = new Map<string, Removal>();
    for (const one of wanted) {
      const name = nameOfKey(one.key);
      if (!spared.has(name)) removals.set(name, one);
      else this.#plan.leftOut.push({ key: one.key, object: one.object, reason: 'kept', detail: spared.get(name) });
    }
    // An object whose namespace or CRD is deleted too goes with that one.
    for (const [name, one] of removals) {
      const container = containersOf(locateIn(name, registryPrefixes)!, registryPrefixes).find((key) =>
        removals.has(key),
      );
      if (container === undefined) continue;
      // Kubernetes deletes this object itself and runs its finalizers, so it does not matter whether etcd-ops can read those finalizers.
      removals.set(name, {
        ...one,
        guard: one.guard === 'encrypted' ? undefined : one.guard,
        goesWith: Buffer.from(container, 'latin1'),
      });
    }
    // Adds the cascading deletions whose cause is still in the plan.
    for (const { causes, ...one } of cascades) {
      const cause = [...causes].find((key) => removals.has(key));
      if (cause === undefined || removals.has(nameOfKey(one.key))) continue;
      removals.set(nameOfKey(one.key), { ...one, goesWith: Buffer.from(cause, 'latin1') });
    }
    return [...removals.values()];
  }
}

/** Returns the rollback step that deletes a key. */
function deletionStep(key: Buffer, today: LiveKey | undefined): RollbackStep {
  return {
    action: 'delete',
    key,
    value: undefined,
    today,
    expectedModRevision: today?.modRevision ?? 0,
    lease: 0n,
    stage: 0,
    object: undefined,
    isOrphaned: false,
  };
}
