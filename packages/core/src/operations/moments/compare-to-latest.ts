import { rangesOf } from '../../repository/planning/coverage.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { planRestore, type RestorePlan, type RestoreTarget } from '../../repository/planning/plan-restore.ts';
import type { KeyChange } from './changes.ts';
import { compareStates, type CompareStatesOptions, type Comparison } from './compare-states.ts';
import { sideBySide } from './side-by-side.ts';

export interface CompareToLatestOptions extends CompareStatesOptions {
  before: RestorePlan;
  after: RestorePlan;
  /** The earlier state as the user specified it, such as a revision or a time. `before` is its restore plan. */
  from: RestoreTarget;
}

/**
 * Lists all keys that changed between an earlier state and the latest state. A restore usually starts a new timeline, which may be missing
 * the last writes before that restore. So the final state of each intermediate timeline is compared too. A key that changed in several
 * timelines is listed once, with its change in the newest of them.
 */
export async function compareToLatest(options: CompareToLatestOptions): Promise<Comparison> {
  const { inventory, before, after, from } = options;
  const compared = await compareStates(options);
  const originalPlan =
    from.kind === 'revision' && from.timeline === undefined ? planInOriginalTimeline(inventory, before) : before;
  const endedTimelines = inventory.timelines.filter(
    ({ timeline, fulls }) => timeline >= originalPlan.timeline && timeline < after.timeline && fulls.length > 0,
  );
  if (endedTimelines.length === 0) return compared;
  let { changes } = compared;
  const earlierMoments = new Map<number, Comparison['moments']>();
  for (const { timeline } of endedTimelines.toReversed()) {
    const finalState = planRestore(inventory, { kind: 'latest', timeline }, { allowOlder: true });
    const inEndedTimeline = await compareStates({
      ...options,
      // A timeline that is older than `before`'s can be compared only with the revision in its original timeline.
      before: timeline < before.timeline ? originalPlan : before,
      after: finalState,
    });
    earlierMoments.set(timeline, inEndedTimeline.moments);
    changes = mergeChanges(changes, inEndedTimeline.changes, timeline);
  }
  return { ...compared, changes, earlierMoments };
}

/**
 * Plans the restore of the same revision in the timeline that originally wrote it. If the user names no timeline, a revision resolves to
 * the newest timeline that has it. But that timeline may only have inherited the revision through a restore.
 */
function planInOriginalTimeline(inventory: Inventory, plan: RestorePlan): RestorePlan {
  const { revision } = plan;
  const timelines = inventory.timelines.filter(({ timeline, fulls }) => timeline <= plan.timeline && fulls.length > 0);
  const [current, earlier] = timelines.toReversed();
  // The timeline wrote the revision itself if it is the first one, or if the revision is after its first full snapshot.
  if (earlier === undefined || revision > current!.fulls[0]!.revision) return plan;
  if (!rangesOf(earlier).some(({ from, to }) => from <= revision && revision <= to)) return plan;
  return planInOriginalTimeline(
    inventory,
    planRestore(inventory, { kind: 'revision', revision, timeline: earlier.timeline }),
  );
}

/** Merges two lists of changes in key order. The later change of a key wins, and an earlier one is labelled with its timeline. */
async function* mergeChanges(
  later: Comparison['changes'],
  earlier: Comparison['changes'],
  timeline: number,
): AsyncGenerator<KeyChange, void, undefined> {
  for await (const { left, right } of sideBySide(later, earlier)) yield left ?? { ...right!, timeline };
}
