import { LargestFirst, usageItems, usageOf, type Moment, type StoredMoment, type UsageItem } from '@etcd-ops/core';
import type { Usage, UsageAmounts } from '../schemas/usage.ts';
import type { LevelPart, UsageLevel } from './usage-level.ts';

type Sum = Pick<UsageItem, 'keys' | 'liveBytes' | 'keysBefore' | 'liveBytesBefore'>;
interface Measured {
  part: LevelPart;
  sum: Sum;
}

/**
 * Counts keys and bytes for one level of the console's usage map, which shows what takes up space in etcd. Returns the `limit` largest
 * entries, each of which is a folder, kind, namespace or single key. If an earlier state of the cluster is given in `before`, the entries
 * are ranked by their change in size.
 */
export async function measureUsage(
  moment: StoredMoment,
  before: Moment | undefined,
  { level, limit }: { level: UsageLevel; limit: number },
): Promise<Usage> {
  return await sumUpUsage({ level, limit, compares: before !== undefined }, async (count) => {
    if (before === undefined) await moment.visitRows(level.range, (rows) => count(usageOf(rows)));
    else for await (const item of usageItems(moment, before, level.range)) count(item);
  });
}

/** Sums up the keys that `visit` passes to `count` in ascending order. `compares` ranks the entries by their change in size. */
export async function sumUpUsage(
  { level, limit, compares }: { level: UsageLevel; limit: number; compares: boolean },
  visit: (count: (item: Sum & { key: Buffer }) => void) => Promise<void>,
): Promise<Usage> {
  const total = emptySum();
  const largest = new LargestFirst<Measured>(limit, ({ sum: { liveBytes, liveBytesBefore } }) =>
    compares ? Math.abs(liveBytes - liveBytesBefore) : liveBytes,
  );
  // The totals of the entries that may still get more keys. A single key needs no total, and is ranked at once.
  const openSums = new Map<LevelPart, Sum>();
  const rankOpenSums = (): void => {
    for (const [part, sum] of openSums) if (sum.keys + sum.keysBefore > 0) largest.add({ part, sum });
    openSums.clear();
  };
  const countItem = (item: Sum & { key: Buffer }): void => {
    const part = level.partOf(item.key);
    if (part === undefined) return;
    addTo(total, item);
    if (part.isKey) {
      if (item.keys + item.keysBefore > 0) largest.add({ part, sum: item });
      return;
    }
    // There may be millions of folders. To save memory, a folder's total is ranked and dropped as soon as the next folder begins.
    // That is possible only if the keys of each entry are consecutive (`isInOrder`), unlike those of a namespace.
    if (level.isInOrder && !openSums.has(part)) rankOpenSums();
    const sum = openSums.get(part) ?? emptySum();
    addTo(sum, item);
    openSums.set(part, sum);
  };
  await visit(countItem);
  rankOpenSums();
  const shown = largest.list();
  const amounts = (sum: Sum): UsageAmounts => amountsOf(sum, compares);
  return {
    path: level.path,
    total: amounts(total),
    parts: shown.map(({ part, sum }) => ({ ...part.describe(), ...amounts(sum) })),
    more: largest.count - shown.length,
    isEstimated: false,
  };
}

function emptySum(): Sum {
  return { keys: 0, liveBytes: 0, keysBefore: 0, liveBytesBefore: 0 };
}

function addTo(sum: Sum, item: Sum): void {
  sum.keys += item.keys;
  sum.liveBytes += item.liveBytes;
  sum.keysBefore += item.keysBefore;
  sum.liveBytesBefore += item.liveBytesBefore;
}

function amountsOf(sum: Sum, withBefore: boolean): UsageAmounts {
  const { keys, liveBytes: bytes, keysBefore, liveBytesBefore: bytesBefore } = sum;
  return { keys, bytes, ...(withBefore ? { keysBefore, bytesBefore } : {}) };
}
