import type { ObjectInfo } from '../../storage/common/object-store.ts';
import { parseObjectKey } from '../keys/object-key.ts';

const BACKUP_KINDS = ['cluster', 'timeline', 'full', 'manifest', 'delta'];

export interface ListingChange {
  /** The keys of the objects that were deleted or replaced. */
  gone: string[];
  /** Whether a backup or a mark has disappeared. If so, objects outside the compared range of keys were probably deleted too. */
  hasRemovals: boolean;
  /** Whether a verification has failed, or the backups have changed other than by new deltas that continue or merge existing ones. */
  isUnusual: boolean;
}

/** Compares two listings of the same range of one folder. */
export function compareListings(before: readonly ObjectInfo[], now: readonly ObjectInfo[]): ListingChange {
  // Start with all current objects, and remove the unchanged ones. A replaced object counts as both gone and added.
  const added = new Map(now.map((object) => [object.key, object]));
  const gone: string[] = [];
  for (const { key, bytes, modifiedAtMs } of before) {
    const found = added.get(key);
    if (found?.bytes === bytes && found.modifiedAtMs === modifiedAtMs) added.delete(key);
    else gone.push(key);
  }
  const [goneKinds, addedKinds] = [kindsOf(gone), kindsOf([...added.keys()])];
  const hasLoss = BACKUP_KINDS.some((kind) => goneKinds.has(kind));
  // New deltas are routine if they fit in. Any other new backup is unusual. Deltas have their own folder, so the two never mix.
  const hasOddAddition = addedKinds.has('delta')
    ? !areDeltasExpected(added, now)
    : BACKUP_KINDS.some((kind) => addedKinds.has(kind));
  const hasFailedProof = addedKinds.has('proof') && [...added.keys()].some((key) => key.endsWith('-failed.json'));
  return {
    gone,
    hasRemovals: hasLoss || goneKinds.has('mark'),
    isUnusual: hasLoss || hasOddAddition || hasFailedProof,
  };
}

function kindsOf(keys: readonly string[]): Set<string | undefined> {
  return new Set(keys.map((key) => parseObjectKey(key)?.kind));
}

/**
 * Returns whether all added deltas are expected. A delta is expected if it continues the existing deltas, or if it appears to merge several
 * of them. A merged delta begins where one smaller delta begins, and ends where another ends.
 */
function areDeltasExpected(added: ReadonlyMap<string, unknown>, all: readonly ObjectInfo[]): boolean {
  const deltas = all.flatMap(({ key }) => {
    const name = parseObjectKey(key);
    return name?.kind === 'delta' ? { key, first: name.first, last: name.last } : [];
  });
  // The listing is sorted by `first`, so the last entry for each `last` has the highest `first`.
  const highestFirstByLast = new Map(deltas.map(({ first, last }) => [last, first]));
  let coveredTo = -1;
  return deltas.every(({ key, first, last }, index) => {
    const continues = first === coveredTo + 1;
    const merges = (deltas[index - 1]?.first ?? first) === first && highestFirstByLast.get(last)! > first;
    coveredTo = Math.max(coveredTo, last);
    return !added.has(key) || continues || merges;
  });
}
