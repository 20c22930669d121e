import type { DeletionAlarm, DeletionWatch } from '@etcd-ops/bus';
import { factsOf, nodeSettingNames, type ObjectLocation } from '@etcd-ops/kubernetes/objects';
import {
  createdAmong,
  hashOfKey,
  isCleanedUp,
  isRoutineObject,
  type ChangeSummary,
  type ListedDeletion,
} from '@etcd-ops/undo/deletions';
import { isMadeWithNamespace, WORKLOADS } from '@etcd-ops/undo/undelete';
import type { TrackedAlarm } from './accident.ts';
import { readDisks, joinDisks, readDiskStates } from './alarm-disks.ts';
import type { ClusterReads } from './cluster-reads.ts';
import type { IgnoredNames } from './ignored-names.ts';
import { AWAITED_MAX } from './join-accidents.ts';
import { isLiveObject, readObjects } from './read-objects.ts';

/**
 * The kinds of deleted objects that must exist again before an alarm is resolved, if encryption hides the objects' owners. Objects of these
 * kinds seldom have an owner, so an undelete restores them.
 */
const USUALLY_UNOWNED_KINDS = new Set<string | undefined>([...WORKLOADS, 'Secret', 'ConfigMap', 'Service']);

/**
 * Adds the objects that were deleted together with a namespace or CRD to the alarm's `awaited` list. The list contains hashes of the keys
 * that must exist again before the alarm is resolved (`backAt`). A recreated namespace alone does not resolve the alarm. A GitOps tool may
 * recreate the namespace, but it restores only the objects that are in Git.
 */
export async function awaitContent(
  alarms: readonly TrackedAlarm[],
  deletions: readonly ListedDeletion[],
  { cluster, ignored }: { cluster: ClusterReads; ignored: IgnoredNames },
): Promise<TrackedAlarm[]> {
  const updated = [...alarms];
  for (const deletion of deletions.filter(({ isRoutine }) => !isRoutine)) {
    const index = updated.findLastIndex((one) => isAlarmOfDeletion(one, deletion));
    if (index === -1) continue;
    const tracked = updated[index]!;
    // `ended` is the revision at which the key was removed. It is undefined while the object is still terminating.
    const removed = deletion.removals.flatMap(({ removal: { key, object, ended } }) =>
      object === undefined || ignored.has(key, object.location) ? [] : { key, ended, location: object.location },
    );
    const claims = removed.flatMap(({ key, location }) => (location.kind === 'PersistentVolumeClaim' ? key : []));
    // Secrets are the objects most often missing from Git, so they have priority if the list cannot hold all objects.
    const candidates = removed
      .filter(({ ended, location }) => ended !== undefined && mustBeRestored(location))
      .toSorted((left, right) => Number(right.location.kind === 'Secret') - Number(left.location.kind === 'Secret'))
      .slice(0, Math.max(0, AWAITED_MAX - tracked.awaited.length));
    const disks = joinDisks(tracked.disks, await readDisks(cluster, claims, deletion.revision));
    const objectsBeforeDeletion = await readObjects(
      cluster,
      candidates.map(({ key }) => key),
      deletion.revision,
    );
    // An object with an owner is recreated by its controller, so the alarm does not wait for it.
    const unownedObjects = candidates.filter(({ location }, position) => {
      const object = objectsBeforeDeletion[position];
      return object === 'unknown'
        ? USUALLY_UNOWNED_KINDS.has(location.kind)
        : isLiveObject(object) && factsOf(object!).owners.length === 0;
    });
    updated[index] = {
      ...tracked,
      ...disks,
      awaited: [...new Set([...tracked.awaited, ...unownedObjects.map(({ key }) => hashOfKey(key))])],
    };
  }
  return updated;
}

function isAlarmOfDeletion(
  { alarm, last, awaited }: TrackedAlarm,
  { id, timeline, firstKey }: ListedDeletion,
): boolean {
  // Do not add objects to an alarm that combines several deletions. The command that the alarm suggests restores only one key prefix.
  if (alarm.backAt !== undefined || alarm.timeline !== timeline || alarm.isSum === true) return false;
  return alarm.id === id || last?.id === id || awaited.includes(hashOfKey(firstKey));
}

/** An alarm does not wait for objects that controllers create and delete automatically. */
function mustBeRestored(location: ObjectLocation): boolean {
  return (
    !isRoutineObject(location, true) &&
    !isCleanedUp(location) &&
    !isMadeWithNamespace(location) &&
    location.kind !== 'PersistentVolume' &&
    location.kind !== 'APIService'
  );
}

/** Removes the keys that a delta has recreated from each alarm's `awaited` list, and resolves the alarms whose keys all exist again. */
export function noteUndeleted(
  alarms: DeletionWatch['alarms'],
  { changes, timeline, observedMs }: { changes: ChangeSummary; timeline: number; observedMs: number },
): DeletionWatch['alarms'] {
  // As a quick first check, compare the delta with the keys of all alarms in one pass. An alarm is kept for a day, and very few deltas in
  // that time recreate any of its keys.
  const allAwaited = alarms.flatMap(({ awaited }) => awaited);
  const created = createdAmong(allAwaited, changes, 0);
  if (created.size === 0) return alarms;
  const events = changes.events
    .concat(changes.queueTombstones ?? [])
    .toSorted((left, right) => left.revision - right.revision);
  const lastRemovalByHash = new Map(
    events.flatMap(({ key, revision, write }) => (write ? [] : [[hashOfKey(key), revision] as const])),
  );
  return alarms.map((one) => {
    if (one.awaited.length === 0 || one.alarm.timeline > timeline) return one;
    // Ignore the deletion's revision if a new timeline has begun since then. Revisions may be lower after a restore.
    const deletedAfter = one.alarm.timeline === timeline ? one.alarm.revision : 0;
    // A key counts only if it was created after its last removal in this delta.
    const isBack = (hash: string): boolean =>
      created.has(hash) && createdAmong([hash], changes, lastRemovalByHash.get(hash) ?? deletedAfter).size > 0;
    return withKeysBack(one, isBack, observedMs);
  });
}

/** Removes recreated keys from an alarm's `awaited` list. An empty list resolves the alarm, unless it also tracks disks or nodes. */
export function withKeysBack(tracked: TrackedAlarm, isBack: (hash: string) => boolean, atMs: number): TrackedAlarm {
  const awaited = tracked.awaited.filter((hash) => !isBack(hash));
  const { alarm, disks = [], nodes = [] } = tracked;
  // Disks and nodes are counted only once all awaited keys exist again.
  const missing = awaited.length || disks.length + nodes.length;
  if (missing === 0) return { ...tracked, awaited, alarm: asEnded(alarm, atMs) };
  return awaited.length === tracked.awaited.length ? tracked : { ...tracked, awaited, alarm: { ...alarm, missing } };
}

/**
 * Checks in the cluster whether the volumes and nodes of an open deletion alarm have been recovered. It is not enough that their keys exist
 * again. A recreated PersistentVolumeClaim may have a different volume, and a recreated node may be missing labels.
 */
export async function checkDisksAndNodes(
  tracked: TrackedAlarm,
  cluster: ClusterReads,
  atMs: number,
): Promise<TrackedAlarm> {
  const { awaited, disks = [], nodes = [] } = tracked;
  if (tracked.alarm.backAt !== undefined || disks.length + nodes.length === 0) return tracked;
  const states = await readDiskStates(cluster, disks);
  // Revision 0 reads the current state.
  const currentNodes = await readObjects(
    cluster,
    nodes.map(({ key }) => key),
    0,
  );
  const incompleteNodes = nodes.filter(({ settings }, index) => {
    const node = currentNodes[index];
    return typeof node !== 'object' || settings.some((name) => !nodeSettingNames(node).includes(name));
  });
  // List the volumes that are or were at risk. If a volume's state cannot be read, its recorded entry stays as it is.
  const volumes = disks.flatMap(({ claim, volume: name }, index) => {
    const [recordedVolume, state] = [tracked.alarm.volumes?.find((one) => one.name === name), states[index]];
    if (state === undefined || (recordedVolume === undefined && state.now === 'safe' && state.policy === undefined)) {
      return recordedVolume ?? [];
    }
    // If the reclaim policy was never seen, infer it from what has happened to the volume.
    const { now, policy = recordedVolume?.policy ?? (now === 'lost' ? 'Delete' : 'Retain') } = state;
    // The alarm names a claim as `<namespace>/<name>`.
    return { name, claim: claim.split('/').slice(-2).join('/'), policy, ...(now && { now }) };
  });
  const unrestored = [
    ...incompleteNodes.map(({ key }) => key),
    ...disks.flatMap(({ claim }, index) => (states[index]?.isBack === true ? [] : claim)),
  ];
  const missing = new Set([...awaited, ...unrestored.map(hashOfKey)]).size;
  const alarm = { ...tracked.alarm, ...(volumes.length > 0 && { volumes }) };
  if (missing === 0) return { ...tracked, alarm: asEnded(alarm, atMs) };
  // The count is shown only once some of the keys are back, so it is updated here but never added.
  return { ...tracked, alarm: alarm.missing === undefined ? alarm : { ...alarm, missing } };
}

function asEnded({ missing: _missing, ...alarm }: DeletionAlarm, atMs: number): DeletionAlarm {
  return { ...alarm, backAt: new Date(atMs).toISOString() };
}

/** Returns the ids of the deletions whose alarms were open in `before` and are resolved in `after`. */
export function endedSince(before: TrackedAlarm[], after: TrackedAlarm[]): string[] {
  const ended = (alarms: TrackedAlarm[]): string[] =>
    alarms.flatMap(({ alarm }) => (alarm.backAt === undefined ? [] : alarm.id));
  return ended(after).filter((id) => !ended(before).includes(id));
}
