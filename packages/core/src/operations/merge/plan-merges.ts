import { EtcdOpsError } from '../../base/errors.ts';
import { chooseDeltas } from '../../repository/planning/choose-deltas.ts';
import { DeltaCoverage } from '../../repository/planning/coverage.ts';
import { findOverlaps, type Overlap } from '../../repository/planning/overlaps.ts';
import { foldsIn } from '../../repository/planning/planned-leases.ts';
import type { DeltaEntry, Inventory, LeaseEntry } from '../../repository/inventory.ts';

export interface MergePolicy {
  /** Time windows, ascending: the deltas of each window become one object. Each MUST be a multiple of the one before it. */
  windowsMs: readonly number[];
  /** Time to wait after a window ends before it is merged: an uploader that was offline may still store deltas of it. */
  settleMs: number;
  /** A window with more stored bytes than this is not merged; the objects of its smaller windows stay. */
  bytesMax: number;
}

/** Deltas to merge into one: all revisions from `first` to `last`. */
export interface MergeJob {
  cluster: string;
  timeline: number;
  windowMs: number;
  first: number;
  last: number;
  /** In order; they may overlap. */
  inputs: DeltaEntry[];
  /** The deltas of the window that must agree, because the result replaces them all. The field is absent if there are none. */
  overlaps?: Overlap[];
  /** Lease objects whose records are merged in: revisions from `first` on, below `last`. */
  leases: LeaseEntry[];
  /** Stored size of the deltas. */
  bytes: number;
}

/** Objects and windows that recently failed to merge. */
export interface MergeDoubts {
  /** Deltas to ignore, as if they did not exist: the deltas on both sides of the gap are merged separately. */
  keys: ReadonlySet<string>;
  /** Windows to skip, by `windowName`; the smaller windows inside them are still merged. */
  windows: ReadonlySet<string>;
}

/** Names the window within its cluster. */
export function windowName({ timeline, first, last }: Pick<MergeJob, 'timeline' | 'first' | 'last'>): string {
  return `${timeline}/${first}-${last}`;
}

/**
 * Chooses the deltas to merge. Pure, and independent of earlier merges: a window covered by one object is done. The result has the same
 * name and bytes whichever objects a merge reads, so any number of mergers may run. The largest windows come first, so that an old backlog
 * is read only once.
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
    const jobs = runsOf(mergeable).flatMap((run) => planRun({ cluster, ...timeline, isLeft }, run, policy, nowMs));
    return jobs.map((job) => ({ ...job, leases: leases.filter((entry) => foldsIn(job, entry)) }));
  });
}

type Span = Pick<MergeJob, 'first' | 'last'>;

/** Deltas that cover the revisions from `from` on without a gap. */
interface Run {
  from: number;
  /** By last revision. */
  deltas: DeltaEntry[];
  /** When each was observed, never decreasing: the clocks of several hosts may differ. */
  timesMs: number[];
}

function planRun(
  { cluster, timeline, isLeft }: Pick<MergeJob, 'cluster' | 'timeline'> & { isLeft: (window: Span) => boolean },
  run: Run,
  policy: MergePolicy,
  nowMs: number,
): Omit<MergeJob, 'leases'>[] {
  const jobs: Omit<MergeJob, 'leases'>[] = [];
  for (const windowMs of policy.windowsMs.toReversed()) {
    const nearby = new NearbyDeltas(run.deltas);
    for (const { first, last } of closedWindows(run, windowMs, nowMs - policy.settleMs)) {
      const candidates = nearby.touching(first, last);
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

/** Finds the deltas around successive ranges of revisions, in ascending order, without scanning all deltas each time. */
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

/** The revisions observed in each closed window of a run. */
function closedWindows(
  { from, deltas, timesMs }: Run,
  windowMs: number,
  closedByMs: number,
): { first: number; last: number }[] {
  const windows: { first: number; last: number }[] = [];
  let first = from;
  for (const [index, { last }] of deltas.entries()) {
    const window = Math.floor(timesMs[index]! / windowMs);
    const next = timesMs[index + 1];
    if (next !== undefined && Math.floor(next / windowMs) === window) continue;
    if ((window + 1) * windowMs > closedByMs) break;
    if (last >= first) windows.push({ first, last });
    first = Math.max(first, last + 1);
  }
  return windows;
}

/** Groups deltas without gaps between them. */
function runsOf(deltas: readonly DeltaEntry[]): Run[] {
  const byLast = deltas.toSorted((left, right) => left.last - right.last || left.first - right.first);
  return new DeltaCoverage(deltas).runs.map(({ from, to }) => {
    const own = byLast.filter(({ first, last }) => first >= from && last <= to);
    let latestMs = 0;
    return { from, deltas: own, timesMs: own.map((delta) => (latestMs = Math.max(latestMs, delta.lastObservedMs))) };
  });
}

function assertPolicy({ windowsMs, settleMs, bytesMax }: MergePolicy): void {
  const isStep = (windowMs: number, index: number): boolean => {
    const before = windowsMs[index - 1];
    return (
      Number.isSafeInteger(windowMs) &&
      windowMs > 0 &&
      (before === undefined || (windowMs > before && windowMs % before === 0))
    );
  };
  if (windowsMs.length > 0 && windowsMs.every(isStep) && settleMs >= 0 && bytesMax > 0) return;
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `The merge windows ${windowsMs.join(', ')} ms are invalid: each must be a whole multiple of the one before it`,
      zh: `合并的时间窗口 ${windowsMs.join('、')} ms 无效：每个都必须是前一个的整数倍`,
    },
  });
}
