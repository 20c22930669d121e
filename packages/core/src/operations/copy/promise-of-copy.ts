import { restorableRanges } from '../../repository/planning/coverage.ts';
import type { PromiseRecord } from '../../repository/promise-record.ts';
import { lostSpans, promiseOf } from '../../repository/planning/promised.ts';
import { subtract } from '../../repository/planning/spans.ts';
import { mergeTimelines } from './beyond-policy.ts';
import type { CopyPlan, CopySides } from './copy-plan.ts';

/**
 * Returns the record that says which revisions should be restorable from the target after a copy. Returns undefined if no new record is
 * needed. If a revision in the recorded range cannot be restored, it is later reported as a gap. Lost backups should be reported, so the
 * range includes backups that either store has lost. It excludes backups that the source's retention policy deleted, or that the copy
 * skipped. This function has no side effects.
 */
export function promiseOfCopy({ source, target }: CopySides, { timelines }: CopyPlan): PromiseRecord | undefined {
  const after = { ...target.inventory, timelines: mergeTimelines(timelines, target.inventory.timelines) };
  const missing = lostSpans(after);
  const leftOut = subtract(missing, [...lostSpans(source.inventory), ...lostSpans(target.inventory)]);
  const [theirs, ours] = [target, source].map(({ inventory }) => inventory.promise?.record);
  if (leftOut.length === 0 && (theirs !== undefined || ours === undefined)) return undefined;
  return promiseOf(after, [...restorableRanges(after), ...subtract(missing, leftOut)], (theirs ?? ours)?.fulls ?? []);
}
