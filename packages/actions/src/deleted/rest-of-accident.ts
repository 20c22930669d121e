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
  if (!hasObjects || repository.isImitated === true) return located === undefined ? [] : [located];
  const known = located === undefined ? await locateAccidents(found, repository, context) : [located];
  const isAfterBackups = newestOfEach(found).some(({ revision }) => revision >= history.newest);
  const mayBeIncomplete = isAfterBackups || (known[0] !== undefined && (await mayHaveMoreParts(known[0], history)));
  if (!mayBeIncomplete || context.cluster === undefined) return known;
  const removed = new Set(known.flatMap((one) => removalsIn(one).map(({ removal }) => removal.key)));
  const needed = new Set(
    outsideReferences(keys).flatMap(({ key, isOptional }) => (isOptional || removed.has(key) ? [] : [key])),
  );
  const live = await context.cluster.store.read([...needed].map((key) => Buffer.from(key, 'latin1')));
  if (live.size === needed.size) return known;
  const { revision } = await context.cluster.head();
  if (revision <= history.newest || !(await backupsReach(revision, found, context))) return known;
  return await locateAccidents(found, (await context.backups.repository(true))!, context);
}

export function removalsIn({ accident }: LocatedDeletion): LocatedDeletion['deletion']['removals'] {
  return accident.flatMap(({ removals }) => removals);
}

function newestOfEach({ byTarget }: FoundDeletions): Deletion[] {
  return [...byTarget.values()].map(({ newest }) => newest).toSorted((left, right) => right.revision - left.revision);
}

async function locateAccidents(
  found: FoundDeletions,
  { store, inventory, identities }: FoundDeletions['repository'],
  { signal }: SearchContext,
): Promise<LocatedDeletion[]> {
  const { history, selected } = found;
  const located: LocatedDeletion[] = [];
  let searches = 0;
  for (const { revision } of newestOfEach(found)) {
    if (located.some((one) => removalsIn(one).some(({ removal }) => removal.began === revision + 1))) continue;
    const timeline = inventory.timelines.find((one) => one.timeline === history.timelineOf(revision));
    if (timeline === undefined || searches++ >= ACCIDENTS_MAX) continue;
    const options = { timeline, identities, signal, registryPrefixes: selected.registryPrefixes };
    const one = await findDeletionAt(store, inventory, revision + 1, options);
    if (one !== undefined) located.push(one);
  }
  return located;
}

/**
 * Describes the groups of related deletions for an undelete's result. If the request covers only a part of a group, `left` is the number of
 * keys that stay deleted.
 */
export function describeAccidents(
  located: readonly LocatedDeletion[],
  keys: readonly DecodedKey[],
  { deletion = '' }: UndeleteRequest,
): NonNullable<UndeleteResult['accidents']> {
  const readKeys = new Set(keys.map(({ key }) => key.toString('latin1')));
  // An id of a single deletion, and the empty id of a request without `deletion`, both add undefined to this set.
  const namedAccidents = new Set(deletion.split(',').map((id) => partOfAccidentId(id.trim().toLowerCase())));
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
      return accident.length > 1 || isCutOff ? [{ ...facts, ...(isCutOff && { isCutOff }) }] : [];
    }
    const ownRemovals = new Set(one.deletion.removals);
    const other = stillDeleted.find((removal) => !ownRemovals.has(removal));
    if (other === undefined) return [];
    return [{ ...facts, left: { keys: stillDeleted.length, firstKey: latin1KeyText(other.root.key) } }];
  });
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
  return keys.map((one) => (isProvisioned(one) ? { ...one, role: 'context' } : one));
}
