import { LargestFirst } from './largest-first.ts';
import type { KeyRange, Moment, StoredMoment } from './moment.ts';
import { addUsage, PrefixGroups, usageItems, usageOf, type PrefixUsage, type UsageItem } from './usage.ts';

export interface UsageReportOptions {
  range?: KeyRange | undefined;
  /** The number of path segments in a prefix. */
  depth: number;
  /** Maximum number of prefixes and of busiest keys; 0: all. */
  limit: number;
}

export type UsageTotals = Omit<PrefixUsage, 'prefix'>;

export interface UsageReport {
  total: UsageTotals;
  /** Largest first. */
  prefixes: PrefixUsage[];
  /** Number of all prefixes, including those beyond the limit. */
  prefixCount: number;
  /** The keys with the most revisions. */
  busiest: UsageItem[];
}

/** Reports which keys use the space in a database, and how much they have grown since an earlier point in time of the same history. */
export async function reportUsage(
  moment: StoredMoment,
  before: Moment | undefined,
  { range = {}, depth, limit }: UsageReportOptions,
): Promise<UsageReport> {
  const busiest = new LargestFirst<UsageItem>(limit, ({ revisions }) => revisions);
  const largest = new LargestFirst<PrefixUsage>(limit, ({ bytes, liveBytesBefore }) =>
    Math.max(bytes, liveBytesBefore),
  );
  const total: UsageTotals = { keys: 0, liveBytes: 0, revisions: 0, bytes: 0, keysBefore: 0, liveBytesBefore: 0 };
  const groups = new PrefixGroups(depth);
  const add = (item: UsageItem): void => {
    if (item.revisions > 1) busiest.add(item);
    for (const group of groups.add(item)) largest.add(group);
    addUsage(total, item);
  };
  if (before === undefined) await moment.visitRows(range, (rows) => add(usageOf(rows)));
  else for await (const item of usageItems(moment, before, range)) add(item);
  for (const group of groups.rest()) largest.add(group);
  return { total, prefixes: largest.list(), prefixCount: largest.count, busiest: busiest.list() };
}
