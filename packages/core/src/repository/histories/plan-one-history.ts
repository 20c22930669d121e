// A restore never chooses between diverged histories, and never mixes them. It is refused if backups differ at or before its revision,
// unless the user has named a history, or a later full snapshot shows which one etcd continued.
import { EtcdOpsError, isEtcdOpsError, orError } from '../../base/errors.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { resolvePin } from '../find-pin.ts';
import type { Inventory, TimelineInventory } from '../inventory.ts';
import { without, type PlanOptions, type RestorePlan, type RestoreTarget } from '../planning/plan-restore.ts';
import { planWithTimes } from '../planning/resolve-time.ts';
import { lastRevisionOf, timeOf, type Backup } from './backup-signs.ts';
import { backupsAround } from './backups-around.ts';
import { DivergedTimeline } from './diverged-timeline.ts';
import { historiesDiffer } from './histories-differ.ts';
import { splitHistories, type History, type SplitOptions } from './split-histories.ts';
import { findState, stateName } from './state-name.ts';

type Options = PlanOptions & SplitOptions;
type PlannedChain = Pick<RestorePlan, 'full' | 'deltas' | 'timeline' | 'revision'>;
type Listing = Pick<Inventory, 'cluster' | 'writers' | 'timelines' | 'doubts'>;

/**
 * Works like `planRestore`, but resolves a time as precisely as the deltas allow, and uses the backups of only one history.
 * @throws EtcdOpsError PROOF_FAILED, which names the state of each history; as `planRestore`; STORE_..., CANCELLED.
 */
export async function planRestoreFrom(
  store: ObjectStore,
  inventory: Inventory,
  target: RestoreTarget,
  options: Options = {},
): Promise<RestorePlan> {
  const state = target.kind === 'snapshot' ? findState(inventory, target.key) : undefined;
  if (state !== undefined) {
    const { revision, backup } = state;
    if (backup === undefined) throw stateGone(revision);
    const diverged = await DivergedTimeline.read(store, inventory, timelineOf(inventory, backup.timeline), options);
    const named = diverged.histories.filter((history) => diverged.has(history, backup));
    const inTimeline = { kind: 'revision', revision, timeline: backup.timeline } as const;
    return await planAmong(store, inventory, { diverged, open: named, target: inTimeline }, options);
  }
  const plan = await planWithTimes(store, inventory, target, options);
  // A full snapshot that the user names by its file is one history by itself.
  if (target.kind === 'snapshot' && resolvePin(inventory, target) === target) return plan;
  const reach = target.kind === 'time' ? reachOfTime(timelineOf(inventory, plan.timeline), plan, target.timeMs) : 0;
  const diverged = await findDiverged(store, inventory, { ...plan, revision: Math.max(plan.revision, reach) }, options);
  if (diverged === undefined) return plan;
  const { revision, timeline } = plan;
  if (target.kind === 'latest' || target.kind === 'time') {
    const open = diverged.stillOpen(target.kind === 'time' ? target : {});
    return await planAmong(store, inventory, { diverged, open, target }, options);
  }
  const open = diverged.stillOpen({ revision });
  const chosen = await planAmong(
    store,
    inventory,
    { diverged, open, target: { kind: 'revision', revision, timeline } },
    options,
  );
  // The first plan is kept if it is sound, because it may use the very snapshot that a pin protects.
  const isSound = [plan.full, ...plan.deltas].every(({ key }) => chosen.history?.excluded.has(key) !== true);
  return isSound ? { ...plan, ...(chosen.history && { history: chosen.history }) } : chosen;
}

/**
 * Returns the histories of a plan's timeline, or undefined if the backups around the plan agree.
 * @throws EtcdOpsError STORE_..., DISK_FAILED, CANCELLED.
 */
export async function findDiverged(
  store: ObjectStore,
  inventory: Listing,
  { full, deltas, timeline: number, revision }: PlannedChain,
  options: SplitOptions,
): Promise<DivergedTimeline | undefined> {
  const timeline = timelineOf(inventory, number);
  const doubted = new Set(inventory.doubts?.map(({ key }) => key));
  // Backups that failed a verification are no rivals of a plan that needs none of them.
  if ([full, ...deltas].some(({ key }) => doubted.has(key))) doubted.clear();
  const isRival = ({ key }: Backup): boolean => !doubted.has(key);
  const trusted = { fulls: timeline.fulls.filter(isRival), deltas: timeline.deltas.filter(isRival) };
  const nearby = await splitHistories(store, backupsAround(trusted, full, revision), options);
  if (nearby.length === 1) return undefined;
  const diverged = await DivergedTimeline.read(store, inventory, timeline, options);
  return diverged.histories.length === 1 ? undefined : diverged;
}

/**
 * Refuses a chain whose objects were chosen without `planRestoreFrom`, unless they belong to the only history that has its revision.
 * @throws EtcdOpsError PROOF_FAILED, STORE_..., DISK_FAILED, CANCELLED.
 */
export async function requireOneHistory(
  store: ObjectStore,
  inventory: Listing,
  chain: PlannedChain,
  options: SplitOptions,
): Promise<void> {
  const { full, deltas, revision } = chain;
  const diverged = await findDiverged(store, inventory, chain, options);
  if (diverged === undefined || DivergedTimeline.firstDifference(diverged.histories) > revision) return;
  const open = diverged.stillOpen({ revision });
  const isWithin = (history: History): boolean => [full, ...deltas].every((backup) => diverged.has(history, backup));
  if (DivergedTimeline.firstDifference(open) > revision && open.some(isWithin)) return;
  const offers = diverged.histories.map((history) => ({ history, revision: Math.min(revision, history.lastRevision) }));
  throw historiesDiffer(diverged, offers);
}

/** Plans the target in each of the `open` histories, and returns the plan if they all lead to the same state. */
async function planAmong(
  store: ObjectStore,
  inventory: Inventory,
  { diverged, open, target }: { diverged: DivergedTimeline; open: readonly History[]; target: RestoreTarget },
  options: Options,
): Promise<RestorePlan> {
  const planIn = async (history: History, wanted: RestoreTarget): Promise<RestorePlan> => {
    const excluded = diverged.keysOutside(history);
    const plan = await planWithTimes(store, without(inventory, excluded), wanted, options);
    if (plan.timeline !== diverged.timeline || excluded.size === 0) return plan;
    const { revision } = plan;
    const rivals = diverged.stillOpen({ revision }).filter((other) => history.differsAt.get(other)! <= revision);
    const own = diverged.ownBackups(history)[0]!;
    const name = rivals.length > 0 && { stateName: stateName(revision, own) };
    return { ...plan, history: { id: own.key, excluded, ...name } };
  };
  if (open.length === 1) return await planIn(open[0]!, target);
  const outcomes: { history: History; plan: RestorePlan | EtcdOpsError }[] = [];
  for (const history of open) {
    // A history that ends before the requested revision offers its last state.
    const wanted =
      target.kind === 'revision' ? { ...target, revision: Math.min(target.revision, history.lastRevision) } : target;
    const plan = await orError(() => planIn(history, wanted));
    if (isEtcdOpsError(plan) && !/_NOT_RESTORABLE$|^NO_BACKUP$/.test(plan.code)) throw plan;
    outcomes.push({ history, plan });
  }
  const plans = outcomes.flatMap(({ plan }) => (isEtcdOpsError(plan) ? [] : [plan]));
  if (plans.length === 0) throw outcomes[0]!.plan as EtcdOpsError;
  const highest = target.kind === 'revision' ? target.revision : Math.max(...plans.map(({ revision }) => revision));
  if (highest < DivergedTimeline.firstDifference(open)) return plans.find(({ revision }) => revision === highest)!;
  throw historiesDiffer(
    diverged,
    outcomes.map(({ history, plan }) => ({ history, revision: isEtcdOpsError(plan) ? undefined : plan.revision })),
  );
}

/** Returns the highest revision that a time could select in any history. A late upload can hide the times of the revisions above it. */
function reachOfTime({ fulls, deltas }: TimelineInventory, { revision }: RestorePlan, timeMs: number): number {
  const reached = [...fulls, ...deltas].filter((backup) => timeOf(backup) > 0 && timeOf(backup) <= timeMs);
  return reached.reduce((highest, backup) => Math.max(highest, lastRevisionOf(backup)), revision + 1);
}

function timelineOf({ timelines }: Pick<Inventory, 'timelines'>, number: number): TimelineInventory {
  return timelines.find(({ timeline }) => timeline === number)!;
}

function stateGone(revision: number): EtcdOpsError {
  return new EtcdOpsError('STORE_NOT_FOUND', {
    message: {
      en: 'The backup file that identifies this history is not in the repository',
      zh: '仓库中没有用来标识这段历史的备份文件',
    },
    remedy: (say) => ({
      en: `Give ${say.option('revision', revision)} instead. If several histories have that revision, the error names them.`,
      zh: `请改用 ${say.option('revision', revision)}。如果多段历史都有该 revision，错误信息会列出它们。`,
    }),
  });
}
