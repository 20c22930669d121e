import type { Origin, Revision } from '@etcd-ops/core';
import { locateIn, type ObjectLocation } from '@etcd-ops/kubernetes/objects';
import { VOLUME_KINDS } from '../undelete/compare-live.ts';
import type { ChangeSummary, KeyEvent, KeyWrite } from './change-summary.ts';
import type { Removal } from './deletion-types.ts';
import type { CausedRemoval } from './group-removals.ts';
import { creationsOf } from './key-creations.ts';
import type { KnownRegistries } from './known-registries.ts';
import { isRoutineObject, isTransient, Lives } from './read-removals.ts';
import { RemovalCauses } from './removal-causes.ts';

export interface SummaryRemoval extends CausedRemoval {
  /** The key prefix of the API server that stored the object, or undefined if the key is not a Kubernetes object. */
  registry: string | undefined;
  /** The first revision after the removal at which the key was created again, or at which its pending deletion was cancelled. */
  recreated: Revision | undefined;
}

const UNKNOWN_WRITE: KeyWrite = { created: 0, lease: 0n };

/**
 * Replays summaries, and returns each removal of a key with its root cause.
 * @param restores Restores that bumped the revision. Each has undone the changes between its `revision` and its `startsAt`.
 */
export function removalsOf(
  summaries: readonly Pick<ChangeSummary, 'first' | 'events' | 'creations'>[],
  registries: KnownRegistries,
  restores: readonly Origin[] = [],
): SummaryRemoval[] {
  const events = summaries.flatMap((summary) => summary.events).toSorted(byRevision);
  const creations = creationsOf(
    events.map(({ key }) => key),
    summaries,
  );
  // Each registry is replayed separately. The plain keys form one more group.
  return [...Map.groupBy(events, ({ key }) => registries.of(key))].flatMap(([registry, own]) => {
    const prefixes = registry === undefined ? [] : [registry];
    const { removals, cancelled } = followLives(own, prefixes);
    for (const removal of removals) fillInUnknowns(removal, creations.get(removal.key) ?? []);
    const causes = new RemovalCauses(removals, prefixes);
    return removals.map((removal) => ({
      removal,
      root: causes.chainOf(removal).at(-1) ?? removal,
      registry,
      recreated: cancelled.get(removal) ?? recreationOf(removal, creations.get(removal.key) ?? [], restores),
    }));
  });
}

/** Returns the revision at which a removed key existed again, either through a restore or through a later creation that still stands. */
function recreationOf(
  removal: Removal,
  creations: readonly Revision[],
  restores: readonly Origin[],
): Revision | undefined {
  const restoreThatUndid = (at: Revision): Origin | undefined =>
    restores.find(({ revision, startsAt }) => revision < at && at < startsAt);
  const undoingRestore = restoreThatUndid(removal.began);
  if (undoingRestore !== undefined && removal.created <= undoingRestore.revision) return undoingRestore.startsAt;
  return creations.find(
    (revision) => revision > (removal.ended ?? Infinity) && restoreThatUndid(revision) === undefined,
  );
}

/** Sorts events by revision. Within a revision a mark comes first, so that it wins over another record of the same write. */
function byRevision(left: KeyEvent, right: KeyEvent): number {
  return left.revision - right.revision || Number(isMark(right)) - Number(isMark(left));
}

/**
 * Returns whether a write sets its object's deletionTimestamp. In an encrypted Namespace, the timestamp cannot be read, and is inferred
 * from later changes. The same write may therefore be recorded differently in two summaries.
 */
function isMark({ write }: KeyEvent): boolean {
  return write?.lifecycle?.isBeingDeleted === true;
}

/**
 * Tracks each key from its writes to its tombstone. `cancelled` has the PersistentVolumeClaims and PersistentVolumes whose
 * deletionTimestamp was removed again.
 */
function followLives(
  events: readonly KeyEvent[],
  registryPrefixes: readonly string[],
): { removals: Removal[]; cancelled: Map<Removal, Revision> } {
  const cancelled = new Map<Removal, Revision>();
  const lives = new Lives(registryPrefixes, 0);
  const lastEventByKey = new Map<string, KeyEvent>();
  const write = (key: string, revision: Revision, { created, lease, lifecycle }: KeyWrite): void =>
    lives.write(key, revision, () => ({
      created,
      lease,
      isMarked: lifecycle?.isBeingDeleted === true,
      lifecycle: () => lifecycle,
    }));
  for (const event of events) {
    const { key, revision } = event;
    const previous = lastEventByKey.get(key);
    // Skip an event that was already processed. Summaries may overlap, so the same event can occur twice.
    if (previous?.revision === revision) continue;
    // An unreadable write is skipped, so that it does not seem to remove a deletionTimestamp.
    if (previous !== undefined && isMark(previous) && event.write !== undefined && !event.write.lifecycle) continue;
    lastEventByKey.set(key, event);
    const isMarkRemoved = previous !== undefined && isMark(previous) && event.write !== undefined && !isMark(event);
    if (isMarkRemoved && VOLUME_KINDS.has(locateIn(key, registryPrefixes)?.kind ?? '')) {
      cancelled.set(lives.cancel(key), revision);
    }
    if (event.write !== undefined) write(key, revision, event.write);
    else {
      // A placeholder write is added, because without any write an object would be treated as a plain key.
      if (previous?.write === undefined && registryPrefixes.length > 0) write(key, 0, UNKNOWN_WRITE);
      lives.remove(key, revision);
    }
  }
  return { removals: lives.removals(), cancelled };
}

/** Fills in the creation revision of a removed key whose earlier writes are unknown, and guesses whether its removal was routine. */
function fillInUnknowns(removal: Removal, creations: readonly Revision[]): void {
  const { object, began } = removal;
  removal.created ||= creations.findLast((revision) => revision < began) ?? 0;
  // Only an object without a uid, whose value was never read, needs a guess.
  if (object === undefined || object.uid !== undefined || object.isRoutine) return;
  if (isForeign(object.location)) removal.object = undefined;
  // The object's owners are unknown, so guess: nearly all Pods and ReplicaSets have a controller, whereas Jobs are often created by users.
  else object.isRoutine = isRoutineObject(object.location, object.location.plural !== 'jobs');
}

/** Returns whether a key under the API server's prefix was written by a program other than the Kubernetes API server. */
export function isForeign(location: ObjectLocation): boolean {
  return location.kind === undefined && location.group === '' && !isTransient(location);
}
