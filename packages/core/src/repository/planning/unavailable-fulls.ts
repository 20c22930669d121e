// Handles full snapshots whose manifests the store refuses to return. The inventory lists these snapshots separately, because it is unknown
// whether their revisions can be restored. Such revisions are not reported as a gap, and retention keeps their deltas. An attempt to
// restore them fails with the store's error.
import { restorableRanges } from './coverage.ts';
import type { Inventory, UnavailableFull } from '../inventory.ts';
import { subtract, type Span } from './spans.ts';

/** The fields of a `RestoreTarget`. A target for the latest state has no key, revision or time. */
type Wanted = { key?: string; revision?: number; timeMs?: number; timeline?: number | undefined; kind: string };

/** Returns the revisions that could be restored only from snapshots with unreadable manifests. */
export function unknownSpans(inventory: Inventory): Span[] {
  if (inventory.unavailable === undefined) return [];
  const spans = inventory.unavailable.map((full) => spanOf(inventory, full));
  return subtract(spans, restorableRanges(inventory));
}

/** Returns the revision range around a snapshot whose manifest cannot be read. The range is bounded by the nearest readable snapshots. */
function spanOf({ timelines }: Inventory, { timeline, revision }: UnavailableFull): Span {
  const { fulls = [], deltas = [] } = timelines.find((one) => one.timeline === timeline) ?? {};
  const next = fulls.find((full) => full.revision >= revision);
  const to = next?.revision ?? deltas.reduce((end, { last }) => Math.max(end, last), revision);
  return { timeline, from: fulls.findLast((full) => full.revision < revision)?.revision ?? 1, to };
}

/** @throws EtcdOpsError of the store, if the target needs a full snapshot whose manifest cannot be read. */
export function requireAvailable(inventory: Inventory, target: Wanted): void {
  if (inventory.unavailable === undefined) return;
  const restorable = restorableRanges(inventory);
  const needed = inventory.unavailable.findLast((full) => isNeeded(inventory, restorable, full, target));
  if (needed !== undefined) throw needed.error;
}

/** Returns whether a restore of the target would have to use this unreadable snapshot. */
function isNeeded(inventory: Inventory, restorable: readonly Span[], full: UnavailableFull, target: Wanted): boolean {
  // A snapshot is named by its whole key, or by the end of it.
  if (target.key !== undefined) return `/${full.key}`.endsWith(`/${target.key}`);
  if (target.kind === 'latest' || (target.timeline ?? full.timeline) !== full.timeline) return false;
  // A target with a time has no revision, so the snapshot's own is tested. Readable backups must be unable to restore it.
  const { revision = full.revision, timeMs } = target;
  const hasRevision = ({ from, to }: Span): boolean => from <= revision && revision <= to;
  if (!subtract([spanOf(inventory, full)], restorable).some(hasRevision)) return false;
  if (timeMs === undefined) {
    // Without a requested timeline, a newer timeline that has the revision would be chosen.
    const newer = restorable.filter(({ timeline }) => timeline > full.timeline);
    return target.timeline !== undefined || !newer.some(hasRevision);
  }
  // For a time, the snapshot is needed if it was taken by then, and no readable snapshot was taken between it and that time.
  const isFromFullToTime = ({ createdAtMs }: { createdAtMs: number }): boolean =>
    full.createdAtMs <= createdAtMs && createdAtMs <= timeMs;
  return isFromFullToTime(full) && !inventory.timelines.some(({ fulls }) => fulls.some(isFromFullToTime));
}
