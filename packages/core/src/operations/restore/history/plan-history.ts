import { fileBytesExpected, fileBytesMax } from './file-size.ts';
import { readHistoryLimits, type HistoryLimits, type HistoryOptions } from './history-limits.ts';
import { DeltaSizes } from './measure-deltas.ts';

/** How a restore builds its database, and the limits on the history that it keeps. */
export interface HistoryPlan {
  limits: HistoryLimits;
  sizes: DeltaSizes;
  /** True if the deltas are appended to a copy of the full snapshot. If false, a new, compacted database file is written. */
  isAppended: boolean;
}

/**
 * Decides whether a restore appends the deltas to the full snapshot or writes a compacted file. It appends if the result fits the size
 * limit.
 * @throws EtcdOpsError USAGE, STORE_FAILED, CANCELLED.
 */
export async function planHistory(options: HistoryOptions): Promise<HistoryPlan> {
  const sizes = new DeltaSizes(options);
  // With the default history setting (`cluster`), the sizes of the deltas are always needed. So start reading them while the size limits
  // are being read.
  const needsSizes = (options.keepHistory?.kind ?? 'cluster') === 'cluster';
  const [limits] = await Promise.all([readHistoryLimits(options), needsSizes && sizes.atMost()]);
  const { plainBytes } = options.plan.full.manifest;
  const fits = (deltaBytes: number): boolean => plainBytes + fileBytesMax(deltaBytes) <= limits.appendedBytesMax;
  const isAppended =
    limits.appendedBytesMax === Infinity || (fits(0) && (fits(await sizes.atMost()) || fits(await sizes.exactly())));
  return { limits, sizes, isAppended };
}

/** Returns the expected size of the restored database if the deltas are appended to the full snapshot, and no history is dropped. */
export async function appendedBytesOf({ sizes }: HistoryPlan, { plan }: HistoryOptions): Promise<number> {
  return plan.full.manifest.plainBytes + fileBytesExpected(await sizes.exactly());
}
