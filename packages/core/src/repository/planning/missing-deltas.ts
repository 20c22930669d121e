/**
 * Finds the times whose state only deltas could show, and whose deltas have expired or cannot be read. The state that such a time selects
 * may be days older than the requested one.
 */
import { Warning } from '../../base/warnings.ts';
import { PAUSE_MS_MIN, type CapturedTime } from '../../formats/delta/pause-records.ts';
import { seenMsOf, reachedMsOf } from '../full-times.ts';
import type { FullEntry, Inventory, TimelineInventory } from '../inventory.ts';
import { hasDelta } from './recorded-pause.ts';

/** A revision, and a time by which the cluster had reached it. */
interface State {
  timeline: number;
  revision: number;
  timeMs: number;
}

/** The known states on both sides of the requested `timeMs`. */
export interface MissingDeltas {
  timeMs: number;
  before: State;
  after: State;
}

/**
 * Checks a time between two states of one timeline.
 * @param seen The timestamps that could be read from the deltas around that time.
 */
export function missingInTimeline(
  timeline: TimelineInventory,
  seen: readonly CapturedTime[],
  around: MissingDeltas,
): MissingDeltas | undefined {
  const { timeMs, before, after } = around;
  const following = before.revision + 1;
  // A later full snapshot of the same revision shows that the cluster was idle until then.
  const idleFulls = timeline.fulls.filter(({ revision }) => revision === before.revision);
  const unchangedUntilMs = Math.max(before.timeMs, ...idleFulls.map((full) => seenMsOf(full) ?? 0));
  if (timeMs - unchangedUntilMs <= PAUSE_MS_MIN) return undefined;
  const isMissing = hasDelta(timeline, following)
    ? // The name of a delta has the time of its last revision, so a delta of one revision need not be read.
      after.revision > following && !seen.some(({ revision }) => revision >= following)
    : hadDeltasAfter(timeline, before.revision);
  return isMissing ? { ...around, before: { ...before, timeMs: unchangedUntilMs } } : undefined;
}

/** Returns whether the full snapshots on either side show that a daemon captured the changes after a revision. */
function hadDeltasAfter(timeline: TimelineInventory, revision: number): boolean {
  const next = timeline.fulls.find((full) => full.revision > revision);
  // Versions up to 0.11 ended a pause with such a snapshot, and did not record when the pause began. Their pauses only get a warning.
  if (next?.manifest.cause === 'gap' && next.manifest.pause === undefined && hasDelta(timeline, revision)) return false;
  return [timeline.fulls.findLast((full) => full.revision <= revision), next].some(isAmongDeltas);
}

/** Imported snapshots, and those of a cluster whose deltas are disabled, have no `capturedBy`. */
function isAmongDeltas(full: FullEntry | undefined): boolean {
  const { cause, capturedBy, oneOff } = full?.manifest ?? {};
  return cause === 'compact' || (capturedBy !== undefined && oneOff !== true);
}

/**
 * Checks a time after the last restorable state of an earlier timeline. Retention keeps such a state longer than the backups that followed
 * it, which are the rest of that timeline, and the beginning of the next.
 * @param only Set if the user chose the timeline, so that the start of a later one does not matter.
 */
export function missingAfterTimeline(
  { timelines }: Inventory,
  before: State,
  { timeMs, only }: { timeMs: number; only: boolean },
): MissingDeltas | undefined {
  const later = timelines.filter(({ timeline }) => timeline > before.timeline);
  const next = later.flatMap(({ fulls }) => fulls)[0];
  if (next === undefined || timeMs - before.timeMs <= PAUSE_MS_MIN) return undefined;
  const isMissing = later.some(({ record }) => {
    if (record === undefined) return false;
    const wentOn = record.previousTimeline === before.timeline && (record.previousRevision ?? 0) > before.revision;
    return wentOn || (!only && timeMs - Date.parse(record.startedAt) > PAUSE_MS_MIN);
  });
  const after = { timeline: next.timeline, revision: next.revision, timeMs: reachedMsOf(next) };
  return isMissing ? { timeMs, before, after } : undefined;
}

export function missingDeltasWarning({ timeMs, before, after }: MissingDeltas): Warning {
  return new Warning('timeWithoutDeltas', {
    time: new Date(timeMs).toISOString(),
    from: new Date(before.timeMs).toISOString(),
    to: new Date(after.timeMs).toISOString(),
    timeline: before.timeline,
    before: before.revision,
    afterTimeline: after.timeline,
    after: after.revision,
  });
}
