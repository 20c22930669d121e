import type { Inventory } from '../../repository/inventory.ts';
import { newestFullOf } from '../../repository/newest-full.ts';
import type { PinRecord } from '../../repository/retention-records.ts';

/** etcd-ops automatically pins a cluster's last state before each restore. This many of the newest such pins are always kept. */
const FORK_PINS_KEPT = 10;
export const FORK_PIN_AGE_MS_MIN = 30 * 86_400_000;

/**
 * Returns the keys of the automatic pins that can be removed. Whenever a cluster is restored or replaced, etcd-ops pins the last state of
 * its old timeline. The pin's field `endedBy` has the number of the new timeline. A cluster that is restored every day as a drill would
 * accumulate such pins.
 *
 * Recent pins are kept. A pin is also kept if its state has more than twice as many keys as the newest backup. The cluster may then have
 * lost its data, and the pinned state may be the last useful one. Ages are measured from the newest backup, so no pin expires while the
 * cluster is down. Pins that users created are never returned.
 */
export function supersededPins({ timelines, retention }: Inventory): string[] {
  const fulls = timelines.flatMap((timeline) => timeline.fulls);
  const newest = newestFullOf({ timelines });
  if (newest === undefined) return [];
  const isNeeded = (pin: PinRecord): boolean => {
    const { keys } = fulls.find(({ key }) => key === pin.full)?.manifest ?? {};
    const isYoung = newest.createdAtMs - Date.parse(pin.createdAt) < FORK_PIN_AGE_MS_MIN;
    return isYoung || keys === undefined || (newest.manifest.keys ?? 0) < keys / 2;
  };
  return (retention?.pins ?? [])
    .filter(({ record }) => record.endedBy !== undefined)
    .toSorted((left, right) => right.record.endedBy! - left.record.endedBy!)
    .slice(FORK_PINS_KEPT)
    .filter(({ record }) => !isNeeded(record))
    .map(({ key }) => key);
}
