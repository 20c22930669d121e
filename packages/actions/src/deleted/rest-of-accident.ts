import { latin1KeyText } from '@etcd-ops/core';
import {
  accidentId,
  findDeletionAt,
  partOfAccidentId,
  type Deletion,
  type LocatedDeletion,
} from '@etcd-ops/undo/deletions';
import { fieldAt, referencesOf, textIn, type Reference } from '@etcd-ops/kubernetes/objects';
import type { DecodedKey } from '@etcd-ops/undo/undelete';
import { backupsReach, type FoundDeletions, type SearchContext } from '../undelete/search-deletions.ts';
import type { UndeleteRequest } from '../undelete/undelete-request.ts';
import type { UndeleteResult } from '../undelete/undelete-result.ts';
import { mayHaveMoreParts } from './deletion-to-undo.ts';

/** Maximum number of groups of related deletions to look up, because each needs a search in the deletion summaries. */
const ACCIDENTS_MAX = 5;

/** The keys that an undelete has read so far. */
type ReadKeys = ReadonlyMap<string, DecodedKey>;

/** Returns the references from the given objects to objects outside that set, such as a Secret that a Deployment mounts. */
export function outsideReferences(keys: ReadKeys): Reference[] {
  return [...keys.values()]
    .flatMap(({ location, stored, role }) =>
      // A key with the role `context` is only read, and is not restored. An encrypted value has no `object`.
      stored !== undefined && 'object' in stored && role !== 'context' ? referencesOf(location, stored.object) : [],
    )
    .filter(({ key }) => !keys.has(key));
}

/**
 * Finds the accidents that the selected deletions belong to. An undelete uses them to report what else was deleted. If a selected object
 * refers to an object that is missing from etcd, the rest of its accident may not be backed up yet. In that case, the function waits for
 * newer backups, and searches again.
 */
export async function readAccidents(
  found: FoundDeletions,
  keys: ReadKeys,
  context: SearchContext,
): Promise<LocatedDeletion[]> {
  const { repository, history, located } = found;
  const hasObjects = [...keys.values()].some(({ location }) => location !== undefined);
  // Accidents are searched only for Kubernetes objects, and only in an etcd-ops repository (not `isImitated`).
  if (!hasObjects || repository.isImitated === true) return located === undefined ? [] : [located];
  const known = located === undefined ? await locateAccidents(found, repository, context) : [located];
  const isAfterBackups = newestOfEach(found).some(({ revision }) => revision >= history.newest);
  const mayBeIncomplete = isAfterBackups || (known[0] !== undefined && (await mayHaveMoreParts(known[0], history)));
  if (!mayBeIncomplete || context.cluster === undefined) return known;
  // Wait only if a required reference points to an object that is missing from etcd, and whose removal is not in the backups yet.
  const removed = new Set(known.flatMap((one) => removalsIn(one).map(({ removal }) => removal.key)));
  const needed = new Set(
    outsideReferences(keys).flatMap(({ key, isOptional }) => (isOptional || removed.has(key) ? [] : [key])),
  );
  const live = await context.cluster.store.read([...needed].map((key) => Buffer.from(key, 'latin1')));
  const allExist = live.size === needed.size;
  if (allExist) return known;
  const { revision } = await context.cluster.head();
  if (revision <= history.newest || !(await backupsReach(revision, found, context))) return known;
  return await locateAccidents(found, (await context.backups.repository(true))!, context);
}

export function removalsIn({ accident }: LocatedDeletion): LocatedDeletion['deletion']['removals'] {
  return accident.flatMap(({ removals }) => removals);
}

/** Returns the newest deletion of each selected target, newest first. */
function newestOfEach({ byTarget }: FoundDeletions): Deletion[] {
  return [...byTarget.values()].map(({ newest }) => newest).toSorted((left, right) => right.revision - left.revision);
}

async function locateAccidents(
  found: FoundDeletions,
  { store, inventory, identities }: FoundDeletions['repository'],
  { signal, memory }: SearchContext,
): Promise<LocatedDeletion[]> {
  const { history, selected } = found;
  const located: LocatedDeletion[] = [];
  let searches = 0;
  for (const { revision } of newestOfEach(found)) {
    // `revision` is the last one before the deletion, which begins at `revision + 1`. Skip a deletion of an accident that is already found.
    if (located.some((one) => removalsIn(one).some(({ removal }) => removal.began === revision + 1))) continue;
    const timeline = inventory.timelines.find((one) => one.timeline === history.timelineOf(revision));
    if (timeline === undefined || searches++ >= ACCIDENTS_MAX) continue;
    const options = { timeline, identities, signal, memory, registryPrefixes: selected.registryPrefixes };
    const one = await findDeletionAt(store, inventory, revision + 1, options);
    if (one !== undefined) located.push(one);
  }
  return located;
}

/** Describes the accidents for an undelete's result. If the request covers only a part of one, `left` counts the keys that stay deleted. */
export function describeAccidents(
  located: readonly LocatedDeletion[],
  keys: readonly DecodedKey[],
  { deletion = '' }: UndeleteRequest,
): NonNullable<UndeleteResult['accidents']> {
  if (located.length === 0) return [];
  const readKeys = new Set(keys.map(({ key }) => key.toString('latin1')));
  // An id of a single deletion, and the empty id of a request without `deletion`, both add undefined to this set.
  const namedAccidents = new Set(deletion.split(',').map((id) => partOfAccidentId(id.trim().toLowerCase())));
  // If all ids of the request name one accident, every located deletion belongs to that accident.
  const isWholeAccident = (one: LocatedDeletion): boolean =>
    namedAccidents.has(one.deletion.id) || (namedAccidents.size === 1 && !namedAccidents.has(undefined));
  const described = located.flatMap((one) => {
    const { accident, isCutOff } = one;
    const stillDeleted = removalsIn(one).filter(
      ({ removal: { key, object }, recreated }) =>
        !readKeys.has(key) && recreated === undefined && object?.isRoutine !== true,
    );
    const id = accidentId(accident[0].id);
    const facts = { id, parts: accident.length };
    if (isWholeAccident(one)) {
      // The whole accident is undone. It is worth mentioning only if it has several parts, or may have more that cannot be read.
      return accident.length > 1 || isCutOff ? [{ ...facts, ...(isCutOff && { isCutOff }) }] : [];
    }
    // Only a part is undone. Report the accident if one of its other deletions leaves keys deleted.
    const ownRemovals = new Set(one.deletion.removals);
    const leftElsewhere = stillDeleted.find((removal) => !ownRemovals.has(removal));
    if (leftElsewhere === undefined) return [];
    return [{ ...facts, left: { keys: stillDeleted.length, firstKey: latin1KeyText(leftElsewhere.root.key) } }];
  });
  // Several deletions can belong to the same accident, which is listed once.
  return [...new Map(described.map((one) => [one.id, one])).values()];
}

/**
 * Leaves out the PersistentVolumes that a provisioner removed after their claims were deleted. The disks of these volumes are already gone,
 * so restoring the PersistentVolume objects would only hide the data loss.
 */
export function withoutProvisionedVolumes(keys: readonly DecodedKey[]): DecodedKey[] {
  const field = ({ stored }: DecodedKey, ...path: string[]): string =>
    stored !== undefined && 'object' in stored ? textIn(fieldAt(stored.object, ...path)) : '';
  const claims = keys.filter(({ location }) => location?.kind === 'PersistentVolumeClaim');
  const claimed = new Set(claims.map((claim) => field(claim, 'spec', 'volumeName')));
  const isProvisioned = (one: DecodedKey): boolean =>
    one.location?.kind === 'PersistentVolume' &&
    claimed.has(one.location.name) &&
    field(one, 'spec', 'persistentVolumeReclaimPolicy') === 'Delete' &&
    field(one, 'metadata', 'annotations', 'pv.kubernetes.io/provisioned-by') !== '';
  // A key with the role `context` is not written.
  return keys.map((one) => (isProvisioned(one) ? { ...one, role: 'context' } : one));
}
