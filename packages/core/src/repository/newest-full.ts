import type { FullEntry, Inventory } from './inventory.ts';

/**
 * Returns the last full of the newest timeline that has one. The order is that of revisions: times would swap the states before and after
 * a clock was set back.
 */
export function newestFullOf({ timelines }: Pick<Inventory, 'timelines'>): FullEntry | undefined {
  return timelines.findLast(({ fulls }) => fulls.length > 0)?.fulls.at(-1);
}
