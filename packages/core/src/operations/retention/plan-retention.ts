import type { DeltaEntry, FullEntry, Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { manifestKey } from '../../repository/keys/object-key.ts';
import { supersededDeltas } from '../../repository/planning/overlaps.ts';
import { without } from '../../repository/planning/plan-restore.ts';
import { unusableObjects } from '../../repository/proofs/proof-doubts.ts';
import { decideDeltas } from './decide-deltas.ts';
import { decideLeases } from './decide-leases.ts';
import { keptChains } from './kept-chains.ts';
import type { RetentionPolicy } from './policy.ts';
import type { RetentionCode, RetentionDecision, ObjectDecision, RetentionPlan } from './retention-decision.ts';
import type { RetentionOptions } from './retention-options.ts';

/**
 * Decides which objects may be deleted, without side effects. The following are kept regardless of the retention rules:
 * - the newest chain, and the most recently verified chain;
 * - the backups that pins and the point-in-time recovery window need;
 * - the newest files of each host;
 * - locked objects and damaged objects.
 *
 * The plan is stable: after it is executed, a new plan for the same time deletes nothing more.
 */
export function planRetention(inventory: Inventory, policy: RetentionPolicy, options: RetentionOptions): RetentionPlan {
  if (policy.rules.some(({ kind }) => kind === 'always')) return keepAll(inventory);
  const decided = decideObjects(inventory, policy, options);
  // Plan again without the objects to be deleted, until the plan stops changing. If clocks were wrong, an object may have been kept only
  // because of the timestamp of an object that is being deleted.
  for (let left = inventory, removable = removableKeys(decided, options); removable.length > 0;) {
    left = without(left, new Set(removable));
    const again = decideObjects(left, policy, options);
    removable = removableKeys(again, options);
    for (const key of removable) decided.set(key, again.get(key)!);
  }
  const plan: RetentionPlan = { keep: [], remove: [] };
  const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
  const deltas = inventory.timelines.flatMap((timeline) => timeline.deltas);
  // Adds a kept object to `plan.keep` as a side effect.
  const keepOrReturnRemoval = ({ key }: { key: string }): RetentionDecision[] => {
    const { decision, remove } = decided.get(key)!;
    if (remove) return [decision];
    plan.keep.push(decision);
    return [];
  };
  const isMergeInput = ({ key }: DeltaEntry): boolean => decided.get(key)!.decision.code === 'superseded';
  const mergeInputs = deltas
    .filter(isMergeInput)
    .sort((left, right) => left.last - right.last || right.first - left.first);
  // This is the order in which `removeObjects` must delete: full snapshots, merged deltas oldest first, then other deltas newest first.
  plan.remove = [
    ...fulls.flatMap(keepOrReturnRemoval),
    ...mergeInputs.flatMap(keepOrReturnRemoval),
    ...deltas
      .filter((delta) => !isMergeInput(delta))
      .flatMap(keepOrReturnRemoval)
      .toReversed(),
  ];
  // Lease objects are decided last, because they depend on which full snapshots and deltas are kept.
  const isKept = ({ key }: { key: string }): boolean => !decided.get(key)!.remove;
  for (const { decision, remove } of inventory.timelines.flatMap((one) => decideLeases(one, { ...options, isKept }))) {
    (remove ? plan.remove : plan.keep).push(decision);
  }
  decideOrphansAndDamaged(inventory, options, plan);
  return keepLockedObjects(plan, options.locked);
}

/** Returns the keys of the objects to remove, without those under an object lock. */
function removableKeys(decided: ReadonlyMap<string, ObjectDecision>, { locked }: RetentionOptions): string[] {
  const isRemovable = ({ decision, remove }: ObjectDecision): boolean =>
    remove && !decision.keys.some((key) => locked?.has(key) === true);
  return [...decided].filter(([, one]) => isRemovable(one)).map(([key]) => key);
}

/** Decides for every full snapshot and delta whether it is kept. The result is indexed by object key. */
function decideObjects(
  withMergeInputs: Inventory,
  policy: RetentionPolicy,
  options: RetentionOptions,
): Map<string, ObjectDecision> {
  const decided = new Map<string, ObjectDecision>();
  // Treat the small deltas that were merged into a larger delta as already deleted, so that a plan after their deletion gives the same
  // result.
  const replaced = supersededKeys(withMergeInputs, options);
  for (const { key, bytes } of allDeltas(withMergeInputs.timelines)) {
    if (!replaced.has(key)) continue;
    const reason = 'a larger delta holds the same revisions';
    decided.set(key, { decision: { keys: [key], kind: 'delta', bytes, code: 'superseded', reason }, remove: true });
  }
  const inventory = without(withMergeInputs, replaced);
  const kept = keptChains(inventory, policy, options);
  for (const timeline of inventory.timelines) {
    const keptOfTimeline = kept.get(timeline.timeline)!;
    for (const full of timeline.fulls) {
      const { code, reason } = keptOfTimeline.fulls.get(full.key) ?? {
        code: 'beyond-policy',
        reason: 'no rule of the policy keeps it',
      };
      decided.set(full.key, { decision: decideFull(full, code, reason), remove: code === 'beyond-policy' });
    }
    for (const one of decideDeltas(timeline, keptOfTimeline, options)) decided.set(one.decision.keys[0]!, one);
  }
  return decided;
}

/**
 * Returns the small deltas that can be deleted because they were merged into a larger delta. The merged delta must be older than the grace
 * period, must not be dated in the future, and must not have failed a verification. The wait keeps the small deltas
 * available in case the merged delta is damaged.
 */
function supersededKeys(inventory: Inventory, { nowMs, orphanGraceMs }: RetentionOptions): Set<string> {
  const unusable = unusableObjects(inventory);
  const mayReplace = ({ key, modifiedAtMs, lastObservedMs }: DeltaEntry): boolean =>
    nowMs - modifiedAtMs >= orphanGraceMs && lastObservedMs <= nowMs && !unusable.has(key);
  return new Set(inventory.timelines.flatMap(({ deltas }) => [...supersededDeltas(deltas, mayReplace)]));
}

/** The reason for deleting an orphan, by the part that is missing. */
const ORPHANS = {
  manifest: 'a full without manifest',
  data: 'a manifest without its full',
  full: 'files of a host without their full',
};

/** Decides whether to delete incomplete full snapshots, host files whose snapshot is gone, and damaged objects. */
function decideOrphansAndDamaged(inventory: Inventory, options: RetentionOptions, plan: RetentionPlan): void {
  const stray = (inventory.strayHostFiles ?? []).map((entry) => ({ ...entry, missing: 'full' as const }));
  for (const entry of [...inventory.incomplete, ...stray]) {
    // The age is negative for an object that was written after `nowMs` by the store's clock.
    const isOld = options.nowMs - entry.modifiedAtMs >= options.orphanGraceMs;
    const what = ORPHANS[entry.missing];
    const facts = { keys: [entry.key], kind: 'orphan', bytes: entry.bytes } as const;
    if (isOld) {
      plan.remove.push({ ...facts, keys: [entry.key], code: 'orphan', reason: what });
    } else {
      plan.keep.push({ ...facts, keys: [entry.key], code: 'young', reason: `${what}, perhaps being written` });
    }
  }
  for (const { key, reason } of inventory.damaged) {
    const why = `${reason}: left for an operator to decide`;
    plan.keep.push({ keys: [key], kind: 'damaged', bytes: 0, code: 'damaged', reason: why });
  }
}

/** Keeps the objects that are under an object lock. The store would refuse to delete them, or would only hide them. */
export function keepLockedObjects(plan: RetentionPlan, locked: ReadonlyMap<string, string> | undefined): RetentionPlan {
  if (locked === undefined || locked.size === 0) return plan;
  const lockOf = ({ keys }: RetentionDecision): string | undefined =>
    keys.map((key) => locked.get(key)).find((lock) => lock !== undefined);
  const keptByLock = plan.remove.flatMap((decision): RetentionDecision[] => {
    const lock = lockOf(decision);
    return lock === undefined ? [] : [{ ...decision, code: 'locked', reason: `${lock}; ${decision.reason}` }];
  });
  return {
    keep: [...plan.keep, ...keptByLock],
    remove: plan.remove.filter((decision) => lockOf(decision) === undefined),
  };
}

function keepAll(inventory: Inventory): RetentionPlan {
  const facts = { code: 'rule', reason: 'the policy keeps everything' } as const;
  const keepOne = (kind: RetentionDecision['kind'], key: string, bytes: number): RetentionDecision => ({
    ...facts,
    keys: [key],
    kind,
    bytes,
  });
  const keep = [
    ...inventory.timelines.flatMap(({ fulls }) => fulls.map((full) => decideFull(full, facts.code, facts.reason))),
    ...allDeltas(inventory.timelines).map(({ key, bytes }) => keepOne('delta', key, bytes)),
    ...inventory.timelines.flatMap(({ leases = [] }) => leases.map(({ key, bytes }) => keepOne('leases', key, bytes))),
    ...[...inventory.incomplete, ...(inventory.strayHostFiles ?? [])].map(({ key, bytes }) =>
      keepOne('orphan', key, bytes),
    ),
    ...inventory.damaged.map(({ key }) => keepOne('damaged', key, 0)),
  ];
  return { keep, remove: [] };
}

function allDeltas(timelines: readonly TimelineInventory[]): DeltaEntry[] {
  return timelines.flatMap(({ deltas }) => deltas);
}

/** Builds the decision for a full snapshot. It covers the manifest, the host files and the data, in the order of their deletion. */
export function decideFull(full: FullEntry, code: RetentionCode, reason: string): RetentionDecision {
  const files = full.hostFiles ?? [];
  const bytes = files.reduce((sum, one) => sum + one.bytes, full.bytes);
  // The host files are deleted before their full snapshot, so that they never exist without the snapshot.
  return { keys: [manifestKey(full.key), ...files.map(({ key }) => key), full.key], kind: 'full', bytes, code, reason };
}
