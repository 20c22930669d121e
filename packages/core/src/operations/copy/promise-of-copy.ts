import { restorableRanges } from '../../repository/planning/coverage.ts';
import type { PromiseRecord } from '../../repository/promise-record.ts';
import { lostSpans, promiseOf } from '../../repository/planning/promised.ts';
import { subtract } from '../../repository/planning/spans.ts';
import { mergeTimelines } from './beyond-policy.ts';
import type { CopyPlan, CopySides } from './copy-plan.ts';

/**
 * Returns the range of restorable revisions to record in the target after a copy, or undefined if no new record is needed. A revision in
 * this range that cannot be restored is later reported as a gap. So the range includes backups that either store has lost. It excludes
 * backups that the source's retention policy deleted, or that the copy skipped. This function has no side effects.
 */
export function promiseOfCopy({ source, target }: CopySides, { timelines }: CopyPlan): PromiseRecord | undefined {
  const after = { ...target.inventory, timelines: mergeTimelines(timelines, target.inventory.timelines) };
  const missing = lostSpans(after);
  const leftOut = subtract(missing, [...lostSpans(source.inventory), ...lostSpans(target.inventory)]);
  const [theirs, ours] = [target, source].map(({ inventory }) => inventory.promise?.record);
  if (leftOut.length === 0 && (theirs !== undefined || ours === undefined)) return undefined;
  return promiseOf(after, [...restorableRanges(after), ...subtract(missing, leftOut)], (theirs ?? ours)?.fulls ?? []);
}
