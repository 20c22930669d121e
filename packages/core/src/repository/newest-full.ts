import type { FullEntry, Inventory } from './inventory.ts';

/**
 * Returns the last full snapshot in the newest timeline that has any. Snapshots are ordered by revision, because ordering by time goes
 * wrong after a clock has been set back.
 */
export function newestFullOf({ timelines }: Pick<Inventory, 'timelines'>): FullEntry | undefined {
  return timelines.findLast(({ fulls }) => fulls.length > 0)?.fulls.at(-1);
}
