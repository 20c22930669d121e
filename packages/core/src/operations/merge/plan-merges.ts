import { EtcdOpsError } from '../../base/errors.ts';
import { chooseDeltas } from '../../repository/planning/choose-deltas.ts';
import { DeltaCoverage } from '../../repository/planning/coverage.ts';
import { findOverlaps, type Overlap } from '../../repository/planning/overlaps.ts';
import { foldsIn } from '../../repository/planning/planned-leases.ts';
import type { DeltaEntry, Inventory, LeaseEntry } from '../../repository/inventory.ts';

export interface MergePolicy {
  /**
   * The lengths of the time windows for merging, in ascending order. The deltas within one window are merged into a single delta. Each
   * length MUST be a multiple of the previous length.
   */
  windowsMs: readonly number[];
  /** How long to wait after a window ends before merging it, because an uploader that was offline may still upload deltas for it. */
  settleMs: number;
  /** The maximum total size of a window's deltas. A larger window is not merged, although the shorter windows within it still are. */
  bytesMax: number;
}

/** Deltas to merge into one: all revisions from `first` to `last`. */
export interface MergeJob {
  cluster: string;
  timeline: number;
  windowMs: number;
  first: number;
  last: number;
  /** The deltas to merge, in order. They may overlap. */
  inputs: DeltaEntry[];
  /** The pairs of overlapping deltas, if any. Their shared revisions must be equal, because the merged delta replaces them all. */
  overlaps?: Overlap[];
  /** The objects with lease TTLs whose records go into the merged delta. Their revisions are from `first` up to, but excluding, `last`. */
  leases: LeaseEntry[];
  /** Stored size of the deltas. */
  bytes: number;
}

/** The deltas and time windows for which a merge recently failed. */
export interface MergeDoubts {
  /** The keys of deltas to ignore. An ignored delta leaves a gap, and the deltas before and after that gap are merged separately. */
  keys: ReadonlySet<string>;
  /** The time windows to skip, identified by `windowName`. The shorter windows inside a skipped window are still merged. */
  windows: ReadonlySet<string>;
}

/** Returns a name that identifies a merge window within its cluster. */
export function windowName({ timeline, first, last }: Pick<MergeJob, 'timeline' | 'first' | 'last'>): string {
  return `${timeline}/${first}-${last}`;
}

/**
 * Chooses the deltas to merge, without side effects. The deltas of one time window are merged into one delta. No record of earlier merges
 * is needed, because a window with a single delta is already merged. Merging a window always produces the same name and bytes, even from
 * different input objects, so several processes may merge concurrently. The longest windows are planned first. Otherwise old deltas would
 * be read and merged again for each window length.
 */
export function planMerges(
  inventory: Inventory,
  policy: MergePolicy,
  nowMs: number,
  { keys, windows }: MergeDoubts = { keys: new Set(), windows: new Set() },
): MergeJob[] {
  assertPolicy(policy);
  return inventory.timelines.flatMap((timeline) => {
    const { cluster } = inventory;
    // True for a window that is skipped because its merge failed recently.
    const isLeft = ({ first, last }: Span): boolean =>
      windows.has(windowName({ timeline: timeline.timeline, first, last }));
    const mergeable = timeline.deltas.filter(({ key }) => !keys.has(key));
    const leases = (timeline.leases ?? []).filter(({ key }) => !keys.has(key));
    const jobs = splitAtGaps(mergeable).flatMap((run) =>
      planUnbroken({ cluster, ...timeline, isLeft }, run, policy, nowMs),
    );
    return jobs.map((job) => ({ ...job, leases: leases.filter((entry) => foldsIn(job, entry)) }));
  });
}

type Span = Pick<MergeJob, 'first' | 'last'>;

/** Deltas that cover the revisions from `from` on without a gap. */
interface UnbrokenDeltas {
  from: number;
  /** Sorted by last revision. */
  deltas: DeltaEntry[];
  /** When each delta was observed. The times are adjusted so that they never decrease, because the clocks of hosts may differ. */
  timesMs: number[];
}

function planUnbroken(
  { cluster, timeline, isLeft }: Pick<MergeJob, 'cluster' | 'timeline'> & { isLeft: (window: Span) => boolean },
  run: UnbrokenDeltas,
  policy: MergePolicy,
  nowMs: number,
): Omit<MergeJob, 'leases'>[] {
  const jobs: Omit<MergeJob, 'leases'>[] = [];
  for (const windowMs of policy.windowsMs.toReversed()) {
    const nearby = new NearbyDeltas(run.deltas);
    for (const { first, last } of closedWindows(run, windowMs, nowMs - policy.settleMs)) {
      const candidates = nearby.touching(first, last);
      // Skip a window that failed recently, or that lies within a longer window that is already planned.
      if (isLeft({ first, last }) || jobs.some((job) => job.first <= first && job.last >= last)) continue;
      const inputs = chooseDeltas(candidates, first - 1, last) ?? [];
      const bytes = inputs.reduce((sum, delta) => sum + delta.bytes, 0);
      if (inputs.length < 2 || bytes > policy.bytesMax) continue;
      const overlaps = findOverlaps(candidates, { from: first, to: last });
      jobs.push({ cluster, timeline, windowMs, first, last, inputs, bytes, ...(overlaps.length > 0 && { overlaps }) });
    }
  }
  return jobs.toSorted((left, right) => left.first - right.first);
}

/** Finds the deltas that overlap a range of revisions. Ranges must be requested in ascending order, which avoids scanning all deltas. */
class NearbyDeltas {
  readonly #byFirst: readonly DeltaEntry[];
  #next = 0;
  #near: DeltaEntry[] = [];

  constructor(deltas: readonly DeltaEntry[]) {
    this.#byFirst = deltas.toSorted((left, right) => left.first - right.first);
  }

  touching(first: number, last: number): readonly DeltaEntry[] {
    while (this.#next < this.#byFirst.length && this.#byFirst[this.#next]!.first <= last) {
      this.#near.push(this.#byFirst[this.#next++]!);
    }
    return (this.#near = this.#near.filter((delta) => delta.last >= first));
  }
}

/** Returns the range of revisions in each time window that has ended. */
function closedWindows(
  { from, deltas, timesMs }: UnbrokenDeltas,
  windowMs: number,
  closedByMs: number,
): { first: number; last: number }[] {
  const windows: { first: number; last: number }[] = [];
  let first = from;
  for (const [index, { last }] of deltas.entries()) {
    const window = Math.floor(timesMs[index]! / windowMs);
    const nextMs = timesMs[index + 1];
    // Only the last delta of a window ends it.
    if (nextMs !== undefined && Math.floor(nextMs / windowMs) === window) continue;
    if ((window + 1) * windowMs > closedByMs) break;
    // An earlier delta may already cover these revisions.
    if (last >= first) windows.push({ first, last });
    first = Math.max(first, last + 1);
  }
  return windows;
}

/** Splits deltas into groups that have no gap. */
function splitAtGaps(deltas: readonly DeltaEntry[]): UnbrokenDeltas[] {
  const byLast = deltas.toSorted((left, right) => left.last - right.last || left.first - right.first);
  return new DeltaCoverage(deltas).runs.map(({ from, to }) => {
    const ofRun = byLast.filter(({ first, last }) => first >= from && last <= to);
    let latestMs = 0;
    return {
      from,
      deltas: ofRun,
      // Each time is the running maximum.
      timesMs: ofRun.map((delta) => (latestMs = Math.max(latestMs, delta.lastObservedMs))),
    };
  });
}

function assertPolicy({ windowsMs, settleMs, bytesMax }: MergePolicy): void {
  const isValidWindow = (windowMs: number, index: number): boolean => {
    const before = windowsMs[index - 1];
    return (
      Number.isSafeInteger(windowMs) &&
      windowMs > 0 &&
      (before === undefined || (windowMs > before && windowMs % before === 0))
    );
  };
  if (windowsMs.length > 0 && windowsMs.every(isValidWindow) && settleMs >= 0 && bytesMax > 0) return;
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `The merge windows ${windowsMs.join(', ')} ms are invalid: each window must be a whole multiple of the one before it`,
      zh: `合并的时间窗口 ${windowsMs.join('、')} ms 无效：每个都必须是前一个的整数倍`,
    },
  });
}
