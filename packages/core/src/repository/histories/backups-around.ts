import type { DeltaEntry, FullEntry, TimelineInventory } from '../inventory.ts';
import { lowestRevision } from '../planning/coverage.ts';
import { findRivals, repeatedDeltas } from '../planning/overlaps.ts';
import { isLowerButLater, isRestoredBetween } from './backup-signs.ts';

/**
 * Selects the few backups that would show a second history in a restore from `base` up to the revision `to`. If no backups overlap,
 * comparing them reads one delta for the base, and one for the next full snapshot.
 */
export function backupsAround(
  { fulls, deltas: listed }: Pick<TimelineInventory, 'fulls' | 'deltas'>,
  base: FullEntry,
  to: number,
): Pick<TimelineInventory, 'fulls' | 'deltas'> {
  // Only the whole timeline shows that the inputs of a merged delta exist.
  const repeated = repeatedDeltas(listed);
  const deltas = listed.filter((delta) => !repeated.has(delta));
  const next = fulls.find(({ revision }) => revision > to);
  const chosenFulls = new Set(fulls.filter(({ revision }) => base.revision <= revision && revision <= to)).add(base);
  for (const [index, full] of fulls.entries()) {
    if (isLowerButLater(full, base)) chosenFulls.add(full);
    // A later snapshot also has the changes back to its compact revision.
    if (full.revision <= to || lowestRevision(full) > to) continue;
    const previous = fulls[index - 1];
    if (previous !== undefined && isRestoredBetween(previous, full)) chosenFulls.add(previous).add(full);
    else if (full.revision === next?.revision) chosenFulls.add(full);
  }
  // The base may itself be a late upload, which its own writer's deltas confirm. Its rivals then lie between it and the snapshot before,
  // or were captured after it.
  const previousRevision = fulls.findLast(({ revision }) => revision < base.revision)?.revision ?? 0;
  const from = Math.min(base.revision, to);
  const rivals = findRivals(listed).filter(
    (pair) =>
      pair.every(({ last }) => last >= Math.min(previousRevision, to)) ||
      pair.some((delta) => isLowerButLater(delta, base)),
  );
  const chosenDeltas = new Set(rivals.filter(([, later]) => later.first <= to).flat());
  const revisions = [...chosenFulls].map(({ revision }) => revision);
  // A snapshot that no delta reaches is compared with the last delta before it, unless the restore only builds on that snapshot.
  for (const revision of revisions.filter((one) => one > to)) {
    const before = deltas.findLast(({ first }) => first <= revision);
    if (before !== undefined) chosenDeltas.add(before);
  }
  const isChosen = (delta: DeltaEntry): boolean =>
    chosenDeltas.has(delta) ||
    (delta.last >= from && delta.first <= to) ||
    isLowerButLater(delta, base) ||
    revisions.some((revision) => delta.first <= revision && revision <= delta.last);
  return { fulls: fulls.filter((full) => chosenFulls.has(full)), deltas: deltas.filter(isChosen) };
}
