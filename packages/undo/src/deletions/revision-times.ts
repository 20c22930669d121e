import {
  firstIndex,
  isEtcdOpsError,
  openStoredDelta,
  reachedMsOf,
  type DeltaEntry,
  type ObjectStore,
  type ObservedTime,
  type OpenDeltaOptions,
  type Revision,
  type TimelineInventory,
} from '@etcd-ops/core';
import type { RevisionTime } from './deletion-types.ts';

/**
 * Keys that are removed within this time of each other belong to one deletion. A script or tool deletes keys faster than this, and a user
 * who types separate commands is slower.
 */
export const DELETION_GAP_MS = 2_500;
/** If this many revisions are received together after a pause, the watch is assumed to have been catching up. */
const CAUGHT_UP_MIN = 20;

/** Returns the time of a revision, or undefined if the revision may be much older than its recorded time. */
export function closeMs(time: RevisionTime | undefined): number | undefined {
  const isKnown = time !== undefined && (time.isClose || time.ms - (time.earliestMs ?? 0) <= DELETION_GAP_MS);
  return isKnown ? time.ms : undefined;
}

/**
 * Reads data from a delta, and returns an empty list if the delta is damaged or missing. No error is thrown in those cases, because a
 * restore may be possible without that delta.
 */
async function unlessDamaged<Item>(read: () => Promise<readonly Item[]>): Promise<readonly Item[]> {
  try {
    return await read();
  } catch (error) {
    if (isEtcdOpsError(error) && ['DELTA_DAMAGED', 'OBJECT_DAMAGED', 'STORE_NOT_FOUND'].includes(error.code)) return [];
    throw error;
  }
}

/**
 * Returns when the backup's watch received a revision. `times` must hold the last known time before the delta that contains the revision,
 * followed by the times recorded in that delta.
 */
export function timeAmong(times: readonly ObservedTime[], revision: Revision): RevisionTime | undefined {
  // Finds the first recorded time that covers the revision. Entry 0 is from before the delta, so it is skipped.
  const index = firstIndex(times.length, (at) => at > 0 && times[at]!.revision >= revision);
  const [before, observed] = [times[index - 1], times[index]];
  if (before === undefined || observed === undefined) return undefined;
  // If many revisions arrived together after a pause, the watch may have been catching up. Those revisions may have been written long
  // before their recorded time. If only a few revisions arrived together, they may simply be the start of a fast series of writes.
  const count = observed.revision - before.revision;
  const isClose = count === 1 || observed.observedMs - before.observedMs <= DELETION_GAP_MS;
  return {
    ms: observed.observedMs,
    isClose,
    earliestMs: isClose || count < CAUGHT_UP_MIN ? observed.observedMs : before.observedMs,
  };
}

/**
 * Looks up when revisions were written. etcd records no times, so these are the times at which the backup's watch received them. `isClose`
 * in a result says that this was probably soon after the write. The times of the last delta read are cached.
 */
export class RevisionTimes {
  readonly #store: ObjectStore;
  readonly #timeline: TimelineInventory;
  readonly #options: OpenDeltaOptions;
  #last: { delta: DeltaEntry; times: readonly ObservedTime[] } | undefined;

  constructor(store: ObjectStore, timeline: TimelineInventory, options: OpenDeltaOptions) {
    this.#store = store;
    this.#timeline = timeline;
    this.#options = options;
  }

  async of(revision: Revision): Promise<RevisionTime | undefined> {
    return timeAmong(await this.#timesAround(revision), revision) ?? this.#timeOfFull(revision);
  }

  /** Returns the timestamps in the delta that contains this revision, preceded by the last known timestamp before that delta. */
  async #timesAround(revision: Revision): Promise<readonly ObservedTime[]> {
    const containsRevision = ({ first, last }: DeltaEntry): boolean => first <= revision && revision <= last;
    if (this.#last !== undefined && containsRevision(this.#last.delta)) return this.#last.times;
    const { deltas } = this.#timeline;
    const delta = deltas.findLast(containsRevision);
    if (delta === undefined) return [];
    const recorded = await unlessDamaged(async () =>
      (await openStoredDelta(this.#store, delta, this.#options)).times(),
    );
    const observedMs = deltas.findLast(({ last }) => last < delta.first)?.lastObservedMs ?? 0;
    this.#last = { delta, times: [{ revision: delta.first - 1, observedMs }, ...recorded] };
    return this.#last.times;
  }

  /** Returns the time of the first full snapshot that includes the revision. The write may have been much earlier. */
  #timeOfFull(revision: Revision): RevisionTime | undefined {
    const full = this.#timeline.fulls.find((one) => one.revision >= revision);
    const ms = full === undefined ? 0 : reachedMsOf(full);
    return ms > 0 ? { ms, isClose: false } : undefined;
  }
}
