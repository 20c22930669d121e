import type { FullEntry, Inventory, TimelineInventory } from '../inventory.ts';
import { findRivals, rivalsAt } from '../planning/overlaps.ts';
import { isKeyOfWriter } from '../writers/writer-record.ts';
import { isLowerButLater, isRestoredBetween } from './backup-signs.ts';

/**
 * Returns the full snapshots that may be late uploads of a discarded history, and so cannot replace the backups before them. Retention
 * may have no private key, so this is judged by names and manifests alone.
 */
export function contestedFulls(
  { fulls, deltas }: Pick<TimelineInventory, 'fulls' | 'deltas'>,
  writers: Inventory['writers'] = [],
): Set<FullEntry> {
  const rivals = findRivals(deltas);
  const lastWriter = writers.toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs).at(-1);
  // These deltas may be all that the successor has written so far.
  const newest = fulls.at(-1);
  const behind = deltas.filter((delta) => newest !== undefined && isLowerButLater(delta, newest));
  return new Set(
    fulls.filter((full, index) => {
      const [previous, next] = [fulls[index - 1], fulls[index + 1]];
      // After a restore without a revision bump, the deltas that follow a snapshot may come from the restored etcd.
      const isContinuedByOther =
        next !== undefined &&
        isRestoredBetween(full, next) &&
        deltas.some(({ first, last }) => first <= next.revision && next.revision <= last);
      // Until the current writer has taken a snapshot, nothing shows which history its deltas continue.
      const { capturedBy } = full.manifest;
      const isOfFormerWriter =
        lastWriter !== undefined && capturedBy !== undefined && !isKeyOfWriter(lastWriter.key, capturedBy);
      return (
        isContinuedByOther ||
        rivalsAt(rivals, full.revision).length > 0 ||
        (previous !== undefined && isLowerButLater(previous, full)) ||
        behind.some((delta) => isLowerButLater(delta, full)) ||
        (next === undefined && isOfFormerWriter)
      );
    }),
  );
}
