import type { Revision } from '../../formats/rows/revision.ts';
import { isOfCluster } from '../../repository/full-of-cluster.ts';
import { reachedMsOf, seenMsOf } from '../../repository/full-times.ts';
import type { FullEntry, Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { parseObjectKey } from '../../repository/keys/object-key.ts';

export interface SafeBumpOptions {
  /** The revision to restore. */
  revision: Revision;
  nowMs: number;
  /** Minimum time for which the cluster may have kept running after the last capture; default: one minute. */
  lagMsMin?: number | undefined;
}

/** A bump beyond any revision that a watch client of the old cluster can have seen, with the figures from which it was computed. */
export interface SafeBump {
  /** Value for `bumpRevision`. */
  by: number;
  /** The bumped revision. */
  revision: Revision;
  /** The highest revision in any of the cluster's backups, including those from before earlier restores. */
  highestCaptured: Revision;
  /** The time at which `highestCaptured` was observed, or undefined if it is unknown. */
  highestCapturedMs: number | undefined;
  /** Assumed rate, in revisions per second. */
  ratePerSecond: number;
  /** True if `ratePerSecond` is the default `RATE_ASSUMED`, because the backups show no higher write rate. */
  rateIsAssumed: boolean;
  /** How long the cluster may have kept running after the last captured change. */
  lagMs: number;
  /** The calculation in words, for users. */
  explanation: string;
}

const LAG_MS_MIN = 60_000;
/**
 * The default write rate in revisions per second, which is more than etcd reaches on common hardware. It is high on purpose, because the
 * cluster may have written faster after the last backup than before. Skipping too many revisions costs nothing, but skipping too few can
 * break the cluster: a watcher may not notice that its cached state is invalid (etcd#16028).
 */
const RATE_ASSUMED = 50_000;
/**
 * The upper limit for the estimated write rate, which no etcd reaches. The times in object names can suggest a higher rate, but only
 * because of clock skew, or because a daemon caught up on many changes at once.
 */
const RATE_MAX = 1_000_000;
const SECOND_MS = 1000;
const SAFETY_FACTOR = 2;
/** The bumped revision is rounded up to a multiple of this number, so that it is easy to recognise in a log. */
const ROUND_TO = 1000;
const REVISION_MAX = Number.MAX_SAFE_INTEGER - ROUND_TO;

interface Point {
  revision: Revision;
  /** The time of the revision, or 0 if it is unknown. */
  timeMs: number;
}

/**
 * Computes a value for `--bump-revision`. The bumped revision must exceed every revision that a watch client of the old cluster can have
 * seen. The old cluster may have kept writing from the last captured change until now, so the highest write rate is assumed for that whole
 * period. Merging deltas never lowers the result.
 */
export function planSafeBump(inventory: Inventory, options: SafeBumpOptions): SafeBump {
  // 1. Find the highest revision, and the latest time, that any backup shows.
  const pointsByTimeline = inventory.timelines.map(pointsOf);
  const starts = inventory.timelines.flatMap(startPointOf);
  const restored: Point = { revision: options.revision, timeMs: 0 };
  const all: Point[] = [...pointsByTimeline.flat(), ...starts, ...unusablePoints(inventory), restored];
  const highest = all.reduce((best, point) => {
    const isHigher = point.revision > best.revision || (point.revision === best.revision && point.timeMs > best.timeMs);
    return isHigher ? point : best;
  });
  const latestMs = latestOf(all.map(({ timeMs }) => timeMs));
  // 2. Choose the write rate.
  const highestRate = inventory.timelines.reduce(
    (most, timeline, index) => Math.max(most, peakRevisionsPerSecond(timeline, pointsByTimeline[index]!)),
    0,
  );
  const rateIsAssumed = highestRate <= RATE_ASSUMED;
  const ratePerSecond = rateIsAssumed ? RATE_ASSUMED : Math.min(highestRate, RATE_MAX);
  // 3. Estimate how long the cluster has run since. Without a capture time, count from one day before the newest full snapshot.
  const newestFullMs = latestOf(inventory.timelines.flatMap(({ fulls }) => fulls.map(reachedMsOf)));
  const assumedLagMs = DAY_MS + (newestFullMs === 0 ? 0 : Math.max(0, options.nowMs - newestFullMs));
  const lagMs = Math.max(options.lagMsMin ?? LAG_MS_MIN, latestMs === 0 ? assumedLagMs : options.nowMs - latestMs);
  // 4. Go past the revisions that it can have written in that time.
  const unseenRevisions = Math.ceil(SAFETY_FACTOR * ratePerSecond * (lagMs / 1000));
  const revision = Math.min(Math.ceil((highest.revision + unseenRevisions + 1) / ROUND_TO) * ROUND_TO, REVISION_MAX);
  const facts = {
    by: revision - options.revision,
    revision,
    highestCaptured: highest.revision,
    highestCapturedMs: highest.timeMs === 0 ? undefined : highest.timeMs,
    ratePerSecond,
    rateIsAssumed,
    lagMs,
  };
  return { ...facts, explanation: explain(facts, latestMs) };
}

const DAY_MS = 86_400_000;

function explain(bump: Omit<SafeBump, 'explanation'>, latestMs: number): string {
  const rate = bump.rateIsAssumed
    ? `The cluster is assumed to have written ${bump.ratePerSecond} revisions per second since then, which is more than etcd can write and more than the backups show`
    : `The cluster is assumed to have written ${bump.ratePerSecond} revisions per second since then, which is the highest rate that is consistent with the backups`;
  const lag =
    latestMs === 0
      ? `The time of the last captured change is unknown, so it is assumed to be ${Math.ceil(bump.lagMs / 1000)} s ago, one day before the newest full snapshot`
      : `The last change was captured at ${new Date(latestMs).toISOString()}, and the old cluster may have run for another ${Math.ceil(bump.lagMs / 1000)} s`;
  return `The highest revision in the backups is ${bump.highestCaptured}. ${lag}. ${rate}. With a safety factor of two, no watching client can have passed revision ${bump.revision}, so the revision is bumped by ${bump.by}.`;
}

/** Returns revisions together with the times at which they were observed. Both come from the names and manifests of the backups. */
function pointsOf(timeline: TimelineInventory): Point[] {
  const points = [
    ...timeline.fulls.map((full) => ({ revision: full.revision, timeMs: observedAtMs(full) })),
    ...timeline.deltas.map(({ last, lastObservedMs }) => ({ revision: last, timeMs: lastObservedMs })),
  ];
  return points.sort((left, right) => left.revision - right.revision || left.timeMs - right.timeMs);
}

/**
 * Returns the time at which the cluster had the revision of this full snapshot, or 0 if that is unknown. The time of an imported snapshot
 * is unreliable, because the other tool may have recorded the time of a later compaction.
 */
function observedAtMs(full: FullEntry): number {
  const isObserved = isOfCluster(full) || full.manifest.seenAt !== undefined;
  return isObserved ? (seenMsOf(full) ?? 0) : 0;
}

/**
 * Returns the first revision and the start time of a timeline, if that time is reliable. For backups that were imported from another tool,
 * the start time comes from the imported files, and is not reliable.
 */
function startPointOf({ record, fulls }: TimelineInventory): Point[] {
  const isCaptured = fulls.every(({ manifest }) => manifest.cause !== 'import');
  return record === undefined || !isCaptured
    ? []
    : [{ revision: record.startedAtRevision, timeMs: Date.parse(record.startedAt) }];
}

function latestOf(timesMs: readonly number[]): number {
  return timesMs.reduce((latest, timeMs) => Math.max(latest, timeMs), 0);
}

/**
 * Returns the revisions of damaged and incomplete backups, because their names still show that the cluster reached those revisions. For a
 * full snapshot, the time in the name is ignored. The snapshot may have been built from other backups long after that revision, and without
 * a usable manifest there is no way to tell.
 */
function unusablePoints({ incomplete, damaged }: Inventory): Point[] {
  return [...incomplete, ...damaged].flatMap(({ key }): Point[] => {
    const parsed = parseObjectKey(key);
    if (parsed?.kind === 'delta') return [{ revision: parsed.last, timeMs: parsed.lastObservedMs }];
    return parsed?.kind === 'full' || parsed?.kind === 'manifest' ? [{ revision: parsed.revision, timeMs: 0 }] : [];
  });
}

/**
 * Returns an upper bound on the number of revisions that were written in any one second. A backup's name gives only the time of its last
 * revision. Its other revisions may have been written at any time since the previous backup. After deltas have been merged, fewer times are
 * known, so merging can raise the bound but never lower it.
 * @param points The known revisions and times of the timeline, sorted by revision.
 */
function peakRevisionsPerSecond({ fulls, deltas }: TimelineInventory, points: readonly Point[]): number {
  // The revision before the first backup is the base from which that backup's revisions are counted.
  const lowest = Math.min(fulls[0]?.revision ?? Infinity, (deltas[0]?.first ?? Infinity) - 1);
  const known: Point[] = [{ revision: lowest, timeMs: 0 }];
  for (const { revision, timeMs } of points) {
    // The clocks of daemons may differ, so the times are adjusted to never decrease.
    if (timeMs > 0) known.push({ revision, timeMs: Math.max(timeMs, known.at(-1)!.timeMs) });
  }
  let most = 0;
  for (let from = 1, to = 1; from < known.length; from++) {
    // Count the revisions that may fall into one second, starting with the object at `from`. The count includes each following object, and
    // stops after the first object that is dated at least a second later.
    to = Math.max(to, from);
    while (to + 1 < known.length && known[to]!.timeMs < known[from]!.timeMs + SECOND_MS) to++;
    most = Math.max(most, known[to]!.revision - known[from - 1]!.revision);
  }
  return most;
}
