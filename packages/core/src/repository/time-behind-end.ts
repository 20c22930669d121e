import { capturedLater, describeLater } from './captured-later.ts';
import { rangesOf } from './coverage.ts';
import type { Inventory, TimelineInventory } from './inventory.ts';
import { timeNotRestorable } from './not-restorable.ts';
import type { ResolvedTime } from './time-points.ts';
import { Warning } from '../base/warnings.ts';

/**
 * Returns a warning if the requested restore time is later than the last capture. `timelines` are those that were searched for the time.
 * @throws EtcdOpsError TIME_NOT_RESTORABLE when the listing shows rows after that end: the state at that time may be among them.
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
    const why = `The state of ${time} cannot be restored: ${describeLater(later)}`;
    throw timeNotRestorable(
      `${why}. Ask for revision ${revision} of timeline ${timeline}, the last before`,
      timelines,
      time,
    );
  }
  const lastMs = end.toTimeMs ?? resolved.observedMs;
  if (timeMs <= lastMs || resolved.fellBackFrom !== undefined) return [];
  return [new Warning('timeAfterLastCapture', { time, last: new Date(lastMs).toISOString() })];
}
