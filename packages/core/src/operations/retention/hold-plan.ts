import type { Inventory } from '../../repository/inventory.ts';
import { planRestore, type RestorePlan } from '../../repository/planning/plan-restore.ts';
import { markedKeys, readRetentionRecords } from '../../repository/read-retention-records.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { holdObjects, type Hold } from './hold.ts';
import { distinctWarnings } from '../../base/warnings.ts';

export interface HeldPlan extends Omit<Hold, 'key'> {
  readonly plan: RestorePlan;
}

export interface HoldPlanOptions {
  plan: RestorePlan;
  /** Why the backups are being protected from garbage collection, such as `restore`. It is shown to users. */
  purpose: string;
  /** The keys of the objects that the plan must not use. */
  exclude: ReadonlySet<string>;
  /** True if the user requested exactly the plan's full snapshot, so that no other backups may be used instead. */
  isFixed: boolean;
  signal?: AbortSignal | undefined;
}

/**
 * Writes a hold on the backups that a restore will read. Dispose of the result after reading. Some of the backups may have been marked for
 * deletion since the store was listed. In that case, this function plans a restore of the same revision from other backups.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function holdPlan(
  store: ObjectStore,
  inventory: Inventory,
  { plan, purpose, exclude, isFixed, signal }: HoldPlanOptions,
): Promise<HeldPlan> {
  const { cluster, timeline, revision, full } = plan;
  const hold = await holdObjects(store, { cluster, purpose, chain: { timeline, full: full.key, to: revision } });
  // V8 does not accept a bound function as a disposer.
  const release = async (): Promise<void> => await hold[Symbol.asyncDispose]();
  const held = (found: RestorePlan): HeldPlan => ({
    plan: found,
    problem: hold.problem,
    [Symbol.asyncDispose]: release,
  });
  if (hold.problem !== undefined || isFixed) return held(plan);
  try {
    const fresh = await readRetentionRecords(store, cluster, { kinds: ['mark'], signal });
    const marked = new Set(fresh.marks.flatMap(markedKeys));
    if (![full, ...plan.deltas].some(({ key }) => marked.has(key))) return held(plan);
    const retention = { ...(inventory.retention ?? fresh), marks: fresh.marks };
    const again = planRestore({ ...inventory, retention }, { kind: 'revision', revision, timeline }, { exclude });
    // The new plan restores the same revision from other objects, so the warnings about the requested point in time still apply.
    return held({ ...again, warnings: distinctWarnings(plan.warnings, again.warnings) });
  } catch (error) {
    await release();
    throw error;
  }
}
