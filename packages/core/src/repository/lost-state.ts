import { EMPTY_REVISION } from '../formats/rows/revision.ts';
import { restorableRanges } from './planning/coverage.ts';
import type { FullManifest } from './full-manifest.ts';
import { isOfCluster } from './full-of-cluster.ts';
import type { FullEntry, Inventory, TimelineInventory } from './inventory.ts';
import { newestFullOf } from './newest-full.ts';
import { endOf } from './planning/lineage.ts';
import { forkOriginOf, lastRestoredState, type RestoredState } from './origins.ts';
import type { PinRecord } from './retention-records.ts';

/** A data loss in the cluster that an operator should know about before retention deletes the backups of the old state. */
export interface LostState {
  /** `keys` means that more than half of the keys, or their history, are gone. `cluster` means that a different cluster responds. */
  what: 'keys' | 'cluster';
  /**
   * `before` is the cluster's state before the loss: the pinned end of the old timeline, or else the last full snapshot before the loss.
   * `now` is the newest full snapshot. The key counts come from full snapshots.
   */
  before: { timeline: number; revision: number; clusterId: string; keys?: number; time: string };
  now: { timeline: number; revision: number; clusterId: string; keys?: number; time: string };
  /**
   * The pin on the backup from before the loss. Removing the pin ends the alarm. A pin exists only if the loss started a new timeline, and
   * is written with the next delta. Without a pin, the retention policy decides how long that backup is kept.
   */
  pin?: string;
  /** Set if etcd restarted without its earlier data, and has not been restored since. */
  isOpen?: true;
}

/** The minimum number of keys for a loss to be reported. With fewer keys, a few expired leases would look like data loss. */
const LOST_KEYS_MIN = 3;
/**
 * The maximum number of raft entries that a new cluster writes to record its members and version. A restored cluster is normally recognised
 * because its raft index is below its revision. That test does not work if the revision is at most this number.
 */
const START_ENTRIES_MAX = 32;

interface KeyCounts {
  keys?: number | undefined;
  leasedKeys?: number | undefined;
}

/** Returns whether most etcd keys disappeared between two counts. Keys that expired with their leases do not count as lost. */
export function areMostKeysLost(before: KeyCounts, now: KeyCounts): boolean {
  if (before.keys === undefined || now.keys === undefined) return false;
  const unleasedKeys = (counts: KeyCounts): number => counts.keys! - (counts.leasedKeys ?? 0);
  return (
    isMostlyLost(before.keys, now.keys) &&
    (before.leasedKeys === undefined || isMostlyLost(unleasedKeys(before), unleasedKeys(now)))
  );
}

function isMostlyLost(before: number, now: number): boolean {
  return before - now >= LOST_KEYS_MIN && now < before / 2;
}

/** Returns whether two cluster ids belong to different clusters. An imported snapshot file has the id 0, which means unknown. */
export function isOtherCluster(before: string | undefined, now: string): boolean {
  return before !== undefined && before !== '0' && now !== '0' && before !== now;
}

/**
 * Detects from the backups that a cluster suddenly lost most of its keys, or was replaced by a different cluster. A cluster that was
 * restored from these backups does not count as different, whatever its id. If it was restored to the last backed-up state, it has lost
 * nothing.
 *
 * The loss is reported until the keys are back, or until the backups from before the loss are given up. If the loss started a new timeline,
 * the user gives them up with `unpin`. Otherwise, the retention policy eventually deletes them. If etcd restarted without its history,
 * newly written keys do not count as the keys being back. Full snapshots from etcd-ops 0.1 record no key count.
 */
export function lostStates(inventory: Inventory): LostState[] {
  const allFulls = inventory.timelines.flatMap(({ fulls }) => fulls);
  const newest = newestFullOf(inventory);
  if (newest === undefined) return [];
  const pinned: TimelineEnd[] = (inventory.retention?.pins ?? []).map(({ record }) => record);
  // The newest timeline that did not begin with an empty etcd. If it or a later one has ended, etcd is still without its data.
  const lastWithHistory = inventory.timelines.findLast((one) => one.fulls.length > 0 && !beganEmpty(one, inventory))!;
  // Losses that ended a timeline: compare the last state of each ended timeline with the newest full snapshot.
  const forkLosses = [...pinned, ...unpinnedEnds(inventory, newest, pinned)].flatMap((end): LostState[] => {
    const before = allFulls.find(({ key }) => key === end.full);
    // Only the pins that mark the end of a timeline have `endedBy`.
    if (end.endedBy === undefined || before === undefined || newest.timeline < end.endedBy) return [];
    // An etcd that was never written to had nothing to lose.
    if (end.revision <= EMPTY_REVISION) return [];
    const origin = restoreAfter(inventory, end, newest);
    // The cluster was restored to exactly the end of that timeline, or beyond it.
    const isLossless = origin?.isLossless && origin.timeline === end.timeline && origin.revision >= end.revision;
    const what =
      !isLossless && areMostKeysLost(before.manifest, newest.manifest)
        ? 'keys'
        : origin === undefined && isOtherCluster(before.manifest.clusterId, newest.manifest.clusterId)
          ? 'cluster'
          : undefined;
    const { timeline, revision } = end;
    const isOpen = timeline >= lastWithHistory.timeline;
    if (what === undefined && !isOpen) return [];
    // Skip a loss that a restore has repaired. Otherwise it would be reported again together with the next loss, with the advice to restore
    // an outdated state.
    const between = allFulls.filter((full) => full.timeline > timeline && full.timeline < newest.timeline);
    if (
      !isOpen &&
      between.some(({ manifest }) => wasRestored(manifest) && !areMostKeysLost(before.manifest, manifest))
    ) {
      return [];
    }
    const endMs = restorableRanges(inventory).find(
      (range) => range.timeline === timeline && range.to === revision,
    )?.toTimeMs;
    const time = endMs === undefined ? before.manifest.createdAt : new Date(endMs).toISOString();
    const pin = end.id === undefined ? {} : { pin: end.id };
    const states = { before: { ...stateOfFull(before), revision, time }, now: stateOfFull(newest) };
    return [{ what: what ?? 'keys', ...states, ...pin, ...(isOpen && { isOpen }) }];
  });
  // A loss within the newest timeline.
  const drop = suddenDrop(inventory.timelines.find(({ timeline }) => timeline === newest.timeline)?.fulls ?? []);
  return drop === undefined
    ? forkLosses
    : [...forkLosses, { what: 'keys', before: stateOfFull(drop), now: stateOfFull(newest) }];
}

/**
 * Returns the unresolved cases in which etcd restarted without its data. They are sorted by the length of the lost history, longest first.
 * A restore or the `unpin` command resolves a case.
 */
export function openLosses(inventory: Inventory): LostState[] {
  const open = lostStates(inventory).filter(({ isOpen }) => isOpen);
  // Report each timeline once.
  const byTimeline = new Map(open.map((loss) => [loss.before.timeline, loss]));
  return [...byTimeline.values()].toSorted((left, right) => right.before.revision - left.before.revision);
}

/**
 * Returns whether etcd was empty when a timeline began, and has not been restored since. Key counts are unreliable for this check: clients
 * refill an empty etcd, and the old keys may exist only in deltas. The check therefore prefers the raft index, and uses key counts only for
 * snapshots that do not record it.
 */
function beganEmpty(begun: TimelineInventory, { timelines }: Inventory): boolean {
  const ended = timelines.findLast(({ timeline, fulls }) => timeline < begun.timeline && fulls.length > 0);
  const first = begun.fulls.find(isOfCluster)?.manifest;
  if (ended === undefined || first === undefined) return false;
  // Look for signs of a restore in all snapshots of this timeline, and not only in the first. A restore may have happened later without
  // starting a new timeline, if it kept the cluster id and bumped the revision.
  if (begun.fulls.some((full) => isOfCluster(full) && wasRestored(full.manifest))) return false;
  const { raftIndex, revision, compactRevision, origins, encryption, cause } = first;
  const origin = forkOriginOf(begun);
  const startRevision = begun.record?.startedAtRevision ?? revision;
  const endRevision = endOf(ended);
  // The search for an origin has run, and could read all data. If it found none, the cluster was not restored from these backups.
  const wasOriginSearched = origins !== undefined && encryption === undefined && cause === 'fork';
  if (raftIndex === undefined) {
    return origin === undefined && (wasOriginSearched || areMostKeysLost(ended.fulls.at(-1)!.manifest, first));
  }
  // A short shared history is no evidence of a restore, because a client that fills an empty etcd may repeat the first writes of the old
  // history.
  if (origin !== undefined) {
    return origin.timeline === ended.timeline && 2 * startRevision + START_ENTRIES_MAX < endRevision;
  }
  // Without the decryption key, the shared history can be determined reliably only for a snapshot that was never compacted.
  return wasOriginSearched || compactRevision === -1 || 2 * startRevision < endRevision;
}

/**
 * Returns whether the snapshot's cluster was restored, which is the case if its raft index is below its revision. Each revision needs a
 * raft entry, so this can happen only after a restore has started a new raft log.
 */
function wasRestored({ raftIndex, revision }: FullManifest): boolean {
  // A new etcd is at revision 1 before any write, hence the `+ 1`.
  return raftIndex !== undefined && raftIndex + 1 < revision;
}

/**
 * Returns the backup from which the cluster was restored after a timeline ended. The cluster may have been restored several times since
 * then. The most recent restore is preferred, if its backup belongs to the ended timeline or an earlier one. Otherwise the backup that
 * started the next timeline is returned.
 */
function restoreAfter({ timelines }: Inventory, end: TimelineEnd, newest: FullEntry): RestoredState | undefined {
  const restoredInto = (wanted: number | undefined): RestoredState | undefined => {
    const found = timelines.find(({ timeline }) => timeline === wanted);
    return found && lastRestoredState(found);
  };
  let state = restoredInto(newest.timeline);
  // Follow the restores back until one comes from the ended timeline or an earlier one.
  while (state !== undefined && state.timeline > end.timeline) state = restoredInto(state.timeline);
  return state ?? restoredInto(end.endedBy);
}

/** The last state of a timeline that has ended, and the id of its pin. */
type TimelineEnd = Pick<PinRecord, 'timeline' | 'revision' | 'full' | 'endedBy'> & { id?: string };

/**
 * Returns the final states of ended timelines that are not pinned yet. The pin is written together with the record of the next timeline.
 * That can happen one delta period after the next timeline's first full snapshot.
 */
function unpinnedEnds(inventory: Inventory, newest: FullEntry, pinned: readonly TimelineEnd[]): TimelineEnd[] {
  const endedBy = newest.timeline;
  const begun = inventory.timelines.find(({ timeline }) => timeline === endedBy)!;
  // If the new timeline has its record or a delta, the pin has been written, and may since have been removed on purpose.
  if (begun.record !== undefined || begun.deltas.length > 0 || pinned.some((pin) => pin.endedBy === endedBy)) return [];
  const last = restorableRanges(inventory).findLast(({ timeline }) => timeline < endedBy);
  const ended = inventory.timelines.find(({ timeline }) => timeline === last?.timeline);
  const full = ended?.fulls.at(-1);
  // Skip a timeline that has no `timeline.json`. Backups of other tools never have that file.
  if (last === undefined || full === undefined || ended?.record === undefined) return [];
  return [{ timeline: last.timeline, revision: last.to, full: full.key, endedBy }];
}

/** Looks for a sudden, lasting loss of most etcd keys within one timeline. Returns the last full snapshot before that loss. */
function suddenDrop(fulls: readonly FullEntry[]): FullEntry | undefined {
  const counted = fulls.filter(({ manifest }) => manifest.keys !== undefined);
  const newest = counted.at(-1);
  return counted.findLast((full, index) => {
    const next = counted[index + 1];
    // If the cluster was restored without loss, the deltas contain the deletion, and the mass deletion alarm has already reported it.
    const isRepair = next?.manifest.origins?.some(({ isLossless, startsAt }) => isLossless && startsAt > full.revision);
    return (
      isRepair !== true &&
      areMostKeysLost(full.manifest, next?.manifest ?? {}) &&
      areMostKeysLost(full.manifest, newest?.manifest ?? {})
    );
  });
}

function stateOfFull({ timeline, revision, manifest }: FullEntry): LostState['before'] {
  const { clusterId, keys, createdAt: time } = manifest;
  return { timeline, revision, clusterId, ...(keys === undefined ? {} : { keys }), time };
}
