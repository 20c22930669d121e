import type { ErrorCode } from '../../base/error-codes.ts';
import { isEtcdOpsError } from '../../base/errors.ts';
import { planRestoreFrom, requireOneHistory } from '../../repository/histories/plan-one-history.ts';
import type { DeltaEntry, Inventory } from '../../repository/inventory.ts';
import { planRestore, without, type RestorePlan, type RestoreTarget } from '../../repository/planning/plan-restore.ts';
import { recordDamage } from '../../repository/proofs/record-damage.ts';
import { holdPlan } from '../retention/hold-plan.ts';
import { DamagedObjectError } from '../../base/damaged-object.ts';
import type { WantedReceipt } from '../../formats/datadir/receipt.ts';
import { restore } from './restore.ts';
import type { BuiltReport, RestoreOptions, RestoreReport } from './restore-options.ts';
import { Warning } from '../../base/warnings.ts';

export interface RestorePlannedOptions extends Omit<RestoreOptions, 'leaseDeltas' | 'leaseObjects' | 'receipt'> {
  /** The listing of the repository from which the restore plan was made. */
  inventory: Inventory;
  /** True if the user requested exactly the plan's full snapshot, so that no other backup may be used instead. */
  isFixed: boolean;
  /** The receipt to write, as in `restore`. Here, the receipt is built from a `RestoreAroundReport`, which has additional fields. */
  receipt?: WantedReceipt<Omit<RestoreAroundReport, 'phaseMs'>> | undefined;
}

export interface RestoreAroundOptions extends Omit<RestorePlannedOptions, 'plan' | 'isFixed'> {
  /** The point in time to restore: a revision, a time, a snapshot or the latest state. */
  restoreTo: RestoreTarget;
  /** If true, `latest` means the newest restorable state, even if the listing shows that later revisions were captured. */
  allowOlder?: boolean | undefined;
}

export interface DamageFound {
  key: string;
  problem: string;
}

export type RestoreAroundReport = RestoreReport & {
  plan: RestorePlan;
  /** The objects that were found to be damaged during the restore, and were skipped. */
  damaged: DamageFound[];
};

/** The maximum number of attempts. Each one may download a full snapshot again. */
const ATTEMPTS_MAX = 20;
/** The error codes with which the planner reports that no backups can restore the target. */
const PLAN_CODES: readonly ErrorCode[] = [
  'NO_BACKUP',
  'OBJECT_DAMAGED',
  'MANIFEST_DAMAGED',
  'REVISION_NOT_RESTORABLE',
  'TIME_NOT_RESTORABLE',
  'STORE_NOT_FOUND',
];

/** Plans and runs the restore of a point in time, for a caller that has no plan yet. */
export async function restoreAround(options: RestoreAroundOptions): Promise<RestoreAroundReport> {
  const { restoreTo, allowOlder, ...rest } = options;
  const { store, inventory, identities, signal } = options;
  const plan = await planRestoreFrom(store, inventory, restoreTo, { identities, signal, allowOlder });
  return await restorePlanned({ ...rest, plan, isFixed: restoreTo.kind === 'snapshot' });
}

/**
 * Runs a planned restore, and keeps a hold on the plan's objects while it runs.
 *
 * In two cases, other objects are used instead of the planned ones. `holdPlan` replaces an object that was marked for deletion after the
 * plan was made, and `planWithout` replaces a damaged object. Neither changes which state is restored, or the revision bump, because only
 * the operator may choose an older state.
 *
 * @throws DamagedObjectError if an object is damaged and no other backups can restore the revision. Its remedy names the newest revision
 * that can still be restored. Other errors are as for `restore`.
 */
export async function restorePlanned(options: RestorePlannedOptions): Promise<RestoreAroundReport> {
  const { inventory: listed, isFixed, receipt, ...rest } = options;
  const inventory = without(listed, options.plan.history?.excluded ?? new Set());
  const { store, signal } = options;
  const exclude = new Set<string>();
  const damaged: DamageFound[] = [];
  let { plan } = options;
  // Each attempt that finds a damaged object excludes it, and plans again.
  for (;;) {
    await using held = await holdPlan(store, inventory, { plan, purpose: 'restore', exclude, isFixed, signal });
    const heldPlan = held.plan;
    plan = heldPlan;
    // If the restore now starts from a different full snapshot, check the new plan's deltas for diverged histories. So far, only the
    // revisions of the original plan have been checked.
    if (heldPlan.full.key !== options.plan.full.key) await requireOneHistory(store, inventory, heldPlan, options);
    const completeReport = <Report extends BuiltReport>(report: Report) => {
      const warnings = damaged.map(({ key, problem }) => new Warning('damagedNotUsed', { key, problem }));
      return { ...report, warnings: [...warnings, ...report.warnings], plan: heldPlan, damaged };
    };
    try {
      const receiptOption = receipt && {
        receipt: { id: receipt.id, resultOf: (built: BuiltReport) => receipt.resultOf(completeReport(built)) },
      };
      const hints = leaseHintsFor(heldPlan, inventory, exclude);
      return completeReport(await restore({ ...rest, inventory, plan: heldPlan, ...hints, ...receiptOption }));
    } catch (error) {
      // Give up on any other error, on an object that was already excluded, and after the last attempt.
      if (
        !(error instanceof DamagedObjectError) ||
        exclude.has(error.objectKey) ||
        damaged.length + 1 >= ATTEMPTS_MAX
      ) {
        throw error;
      }
      exclude.add(error.objectKey);
      damaged.push({ key: error.objectKey, problem: error.rule });
      // Record the damage in the repository. A missing object needs no record, because the next listing of the repository shows that it is
      // missing.
      if (error.code !== 'STORE_NOT_FOUND') {
        await recordDamage(store, inventory, [{ key: error.objectKey, reason: error.rule }], signal);
      }
      plan = planWithout({ inventory, isFixed }, exclude, plan, error);
    }
  }
}

/** Plans the same restore again, without the damaged objects. A snapshot that the user requested by name is not replaced. */
function planWithout(
  { inventory, isFixed }: Pick<RestorePlannedOptions, 'inventory' | 'isFixed'>,
  exclude: ReadonlySet<string>,
  { revision, timeline }: RestorePlan,
  damage: DamagedObjectError,
): RestorePlan {
  if (isFixed) throw damage;
  try {
    return planRestore(inventory, { kind: 'revision', revision, timeline }, { exclude });
  } catch (error) {
    // The revision was restorable until a backup turned out to be damaged. So report the damage, which is the cause of this planning error.
    if (isEtcdOpsError(error) && PLAN_CODES.includes(error.code)) {
      throw withAlternative(damage, inventory, exclude, timeline);
    }
    throw error;
  }
}

/** Returns the same error, with a remedy that names the newest state that can still be restored. */
function withAlternative(
  damage: DamagedObjectError,
  inventory: Inventory,
  exclude: ReadonlySet<string>,
  timeline: number,
): DamagedObjectError {
  try {
    return damage.withNewest(planRestore(inventory, { kind: 'latest', timeline }, { exclude, allowOlder: true }));
  } catch {
    return damage;
  }
}

/**
 * Returns other backups of the restored timeline, which the restore plan does not use. They may contain the TTLs of the restored leases.
 * The backups nearest to the restored revision come first.
 */
function leaseHintsFor(
  plan: RestorePlan,
  inventory: Inventory,
  exclude: ReadonlySet<string>,
): Pick<RestoreOptions, 'leaseDeltas' | 'leaseObjects'> {
  const planned = new Set([...plan.deltas, ...(plan.leases ?? [])].map(({ key }) => key));
  const timeline = inventory.timelines.find((candidate) => candidate.timeline === plan.timeline);
  const isOther = ({ key }: { key: string }): boolean => !planned.has(key) && !exclude.has(key);
  const nearestFirst = (left: Span, right: Span): number =>
    distance(left, plan.revision) - distance(right, plan.revision);
  const leases = (timeline?.leases ?? []).filter(isOther).toSorted((left, right) => {
    return Math.abs(left.revision - plan.revision) - Math.abs(right.revision - plan.revision);
  });
  return {
    leaseDeltas: (timeline?.deltas ?? []).filter(isOther).toSorted(nearestFirst),
    leaseObjects: leases,
  };
}

type Span = Pick<DeltaEntry, 'first' | 'last'>;

function distance({ first, last }: Span, revision: number): number {
  return revision < first ? first - revision : Math.max(0, revision - last);
}
