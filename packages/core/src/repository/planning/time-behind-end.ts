import { capturedLater, describeLater } from './captured-later.ts';
import { rangesOf } from './coverage.ts';
import type { Inventory, TimelineInventory } from '../inventory.ts';
import { missingAfterTimeline, missingDeltasWarning } from './missing-deltas.ts';
import { timeNotRestorable } from './not-restorable.ts';
import type { ResolvedTime } from './time-points.ts';
import { Warning } from '../../base/warnings.ts';

/**
 * Checks a requested restore time that resolved to the newest restorable revision of a timeline. Returns a warning if the time is later
 * than the most recent capture, because etcd may have changed in between.
 * @param timelines The timelines that were searched for the time. If `only` is set, newer timelines are ignored.
 * @throws EtcdOpsError TIME_NOT_RESTORABLE if the store holds later revisions that cannot be restored, because the requested state may be
 * among them.
 */
export function describeTimeBehindEnd(
  inventory: Inventory,
  timelines: readonly TimelineInventory[],
  resolved: ResolvedTime,
  { timeMs, only }: { timeMs: number; only: boolean },
): Warning[] {
  const { timeline, revision } = resolved;
  const end = rangesOf(timelines.find((found) => found.timeline === timeline)!).at(-1)!;
  if (revision < end.to) return [];
  const time = new Date(timeMs).toISOString();
  const later = capturedLater(inventory, { timeline, revision }, { only, timeMs });
  if (later !== undefined) {
    const why = `The state at ${time} cannot be restored: ${describeLater(later)}`;
    throw timeNotRestorable(
      `${why}. The last restorable state before that time is revision ${revision} of timeline ${timeline}`,
      timelines,
      time,
    );
  }
  const lastMs = end.toTimeMs ?? resolved.observedMs;
  const missing = missingAfterTimeline(inventory, { timeline, revision, timeMs: lastMs }, { timeMs, only });
  if (missing !== undefined) return [missingDeltasWarning(missing)];
  if (timeMs <= lastMs || resolved.fellBackFrom !== undefined) return [];
  return [new Warning('timeAfterLastCapture', { time, last: new Date(lastMs).toISOString() })];
}
