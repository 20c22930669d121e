import type { ErrorCode } from '../../base/error-codes.ts';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { requireOneHistory } from '../../repository/planning/diverged-deltas.ts';
import type { DeltaEntry, Inventory } from '../../repository/inventory.ts';
import { planRestore, type RestorePlan, type RestoreTarget } from '../../repository/planning/plan-restore.ts';
import { recordDamage } from '../../repository/proofs/record-damage.ts';
import { planRestoreFrom } from '../../repository/planning/resolve-time.ts';
import { holdPlan } from '../retention/hold-plan.ts';
import { DamagedObjectError } from '../../base/damaged-object.ts';
import type { WantedReceipt } from '../../formats/datadir/receipt.ts';
import { restore } from './restore.ts';
import type { BuiltReport, RestoreOptions, RestoreReport } from './restore-options.ts';
import { planSafeBump, type SafeBump } from './safe-bump.ts';
import { Warning } from '../../base/warnings.ts';

export interface RestorePlannedOptions extends Omit<RestoreOptions, 'leaseDeltas' | 'leaseObjects' | 'receipt'> {
  /** The listing of the repository from which the restore plan was made. */
  inventory: Inventory;
  /** True if the user requested exactly the plan's full snapshot, so that no other backup may be used instead. */
  isFixed: boolean;
  /** A revision bump that was computed to exceed every revision that clients can have seen. It cannot be combined with `bumpRevision`. */
  safeBump?: SafeBump | undefined;
  /** The receipt to write, as in `restore`. Here, the receipt is built from a `RestoreAroundReport`, which has additional fields. */
  receipt?: WantedReceipt<Omit<RestoreAroundReport, 'phaseMs'>> | undefined;
}

export interface RestoreAroundOptions extends Omit<RestorePlannedOptions, 'plan' | 'isFixed' | 'safeBump'> {
  /** The point in time to restore: a revision, a time, a snapshot or the latest state. */
  restoreTo: RestoreTarget;
  /** If true, `latest` means the newest restorable state, even if the listing shows that later revisions were captured. */
  allowOlder?: boolean | undefined;
  /** Bumps the revision above any that a watch client of the old cluster can have seen. It cannot be combined with `bumpRevision`. */
  safeBump?: boolean | WantedSafeBump | undefined;
}

export interface WantedSafeBump {
  lagMsMin?: number;
  nowMs?: number;
}

export interface DamageFound {
  key: string;
  problem: string;
}

export type RestoreAroundReport = RestoreReport & {
  plan: RestorePlan;
  /** The objects that were found to be damaged during the restore, and were skipped. */
  damaged: DamageFound[];
  /** The bump chosen for `safeBump`, and why. */
  safeBump?: SafeBump;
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
  const { restoreTo, allowOlder, safeBump: wanted, ...rest } = options;
  const { store, inventory, identities, signal } = options;
  const plan = await planRestoreFrom(store, inventory, restoreTo, { identities, signal, allowOlder });
  const safeBump = bumpFor(wanted, inventory, plan.revision);
  return await restorePlanned({ ...rest, plan, isFixed: restoreTo.kind === 'snapshot', safeBump });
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
  const { inventory, isFixed, safeBump, receipt, ...rest } = options;
  if (safeBump !== undefined && rest.bumpRevision !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'Specify either a fixed revision bump or an automatic safe bump, but not both',
        zh: '指定 revision 提升量与自动计算安全的提升量只能二选一',
      },
    });
  }
  if (safeBump !== undefined) refusePartialBump(safeBump, options);
  const bump = safeBump === undefined ? {} : { bumpRevision: safeBump.by };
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
      const chosen = safeBump === undefined ? {} : { safeBump };
      return { ...report, ...chosen, warnings: [...warnings, ...report.warnings], plan: heldPlan, damaged };
    };
    try {
      const receiptOption = receipt && {
        receipt: { id: receipt.id, resultOf: (built: BuiltReport) => receipt.resultOf(completeReport(built)) },
      };
      const hints = leaseHintsFor(heldPlan, inventory, exclude);
      return completeReport(await restore({ ...rest, ...bump, inventory, plan: heldPlan, ...hints, ...receiptOption }));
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
      plan = planWithout(options, exclude, plan, error);
    }
  }
}

/** Computes the safe bump if one is wanted. `true` asks for one with the default settings. */
function bumpFor(
  wanted: RestoreAroundOptions['safeBump'],
  inventory: Inventory,
  revision: number,
): SafeBump | undefined {
  if (wanted === undefined || wanted === false) return undefined;
  const { lagMsMin, nowMs = Date.now() }: WantedSafeBump = wanted === true ? {} : wanted;
  return planSafeBump(inventory, { revision, nowMs, lagMsMin });
}

/**
 * Throws if a safe (automatically computed) revision bump is requested for only some of the members. The computed bump grows with the
 * current time. Members that are restored separately would therefore get different revisions, and would stay inconsistent.
 */
export function refusePartialBump(
  { by }: SafeBump,
  { dataDirs, initialCluster }: Pick<RestoreOptions, 'dataDirs' | 'initialCluster'>,
): void {
  if (dataDirs.length >= initialCluster.length) return;
  throw new EtcdOpsError('MEMBER_ALONE', {
    message: {
      en: `The safe revision bump depends on the current time, so members that are restored separately would get different revisions. This restore covers only ${dataDirs.length} of ${initialCluster.length} members`,
      zh: `安全的 revision 提升量取决于当前时间，分别恢复的成员会得到不同的 revision，而本次只恢复 ${initialCluster.length} 个成员中的 ${dataDirs.length} 个`,
    },
    remedy: (say) => ({
      en: `Restore all members at once, or bump the revision of every member by the same amount. At present, it is safe to bump by ${by} revisions and mark the revisions as compacted (${say.option('bump-revision', by)} ${say.option('mark-compacted')}).`,
      zh: `请一次恢复所有成员，或为它们指定相同的提升量：目前 --bump-revision ${by} --mark-compacted 是安全的。`,
    }),
    facts: { path: dataDirs[0]?.dataDir },
  });
}

/** Plans the same restore again, without the damaged objects. A snapshot that the user requested by name is not replaced. */
function planWithout(
  { inventory, isFixed }: RestorePlannedOptions,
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
