import { fileBytesExpected, fileBytesMax } from './file-size.ts';
import { readHistoryLimits, type HistoryLimits, type HistoryOptions } from './history-limits.ts';
import { DeltaSizes } from './measure-deltas.ts';

/** Which way a restore takes. */
export interface HistoryPlan {
  limits: HistoryLimits;
  sizes: DeltaSizes;
  /** The deltas are appended to the full. Otherwise a new file is written, without the rows that a compaction drops. */
  isAppended: boolean;
}

/** @throws EtcdOpsError USAGE, STORE_FAILED, CANCELLED. */
export async function planHistory(options: HistoryOptions): Promise<HistoryPlan> {
  const limits = await readHistoryLimits(options);
  const sizes = new DeltaSizes(options);
  const { plainBytes } = options.plan.full.manifest;
  const fits = (deltaBytes: number): boolean => plainBytes + fileBytesMax(deltaBytes) <= limits.appendedBytesMax;
  const isAppended =
    limits.appendedBytesMax === Infinity || (fits(0) && (fits(await sizes.atMost()) || fits(await sizes.exactly())));
  return { limits, sizes, isAppended };
}

/** Expected size of the file with all history. */
export async function appendedBytesOf({ sizes }: HistoryPlan, { plan }: HistoryOptions): Promise<number> {
  return plan.full.manifest.plainBytes + fileBytesExpected(await sizes.exactly());
}
