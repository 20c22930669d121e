import type { Revision } from '../../formats/rows/revision.ts';
import { isOfCluster } from '../../repository/full-of-cluster.ts';
import { reachedMsOf, seenMsOf } from '../../repository/full-times.ts';
import type { FullEntry, Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { parseObjectKey } from '../../repository/keys/object-key.ts';

export interface SafeBumpOptions {
  /** The revision to restore. */
  revision: Revision;
  /** A revision that the cluster is known to have reached, and that may be missing from the backups, with its time if that is known. */
  seen?: { revision: Revision; timeMs?: number | undefined } | undefined;
  /** The current time. Without it, the bump depends on the data alone, so that separate restores arrive at the same revision. */
  nowMs?: number | undefined;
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
  /** The write rate, in revisions per second, that is assumed during `lagMs`. */
  ratePerSecond: number;
  /** How long the cluster may have kept running after the last captured change. It is 0 if the bump does not depend on the clock. */
  lagMs: number;
  /** The calculation in words, for users. */
  explanation: string;
}

/** The least distance above the highest known revision. etcd's guide to disaster recovery and OpenShift bump by the same number. */
export const BUMP_MARGIN = 1_000_000_000;
/** The bump goes on to a multiple of this, so that hosts agree even if they see slightly different backups. */
const STEP = 10_000_000_000;
/**
 * The assumed write rate in revisions per second, which is twice what etcd can reach. Skipping too many revisions costs nothing, but after
 * skipping too few, a watcher may not notice that its cached state is invalid (etcd#16028).
 */
const RATE_ASSUMED = 100_000;
/** Added to the time since the last backup, to allow for clock skew and for the duration of the restore. */
const LAG_MARGIN_MS = 60_000;
const DAY_MS = 86_400_000;
/** The bump for the elapsed time is rounded up to a multiple of this number, so that it is easy to recognise in a log. */
const ROUND_TO = 1000;
const REVISION_MAX = Number.MAX_SAFE_INTEGER - ROUND_TO;

interface Point {
  revision: Revision;
  /** The time of the revision, or 0 if it is unknown. */
  timeMs: number;
}

/**
 * Computes a value for `--bump-revision`, which must lead above every revision that a watch client of the old cluster can have seen. The
 * revision goes to the next multiple of 10¹⁰ that is at least 10⁹ above the highest known revision. With `nowMs`, it also skips what can have
 * been written since the last backup. A second restore then lands above the first one, even if the first one was never backed up.
 * @param inventory The backups. It is undefined for a restore from a file.
 */
export function planSafeBump(inventory: Inventory | undefined, options: SafeBumpOptions): SafeBump {
  const { seen, nowMs } = options;
  const { timelines = [] } = inventory ?? {};
  const all: Point[] = [
    { revision: options.revision, timeMs: 0 },
    { revision: seen?.revision ?? 0, timeMs: seen?.timeMs ?? 0 },
    ...timelines.flatMap(pointsOf),
    ...timelines.flatMap(startPointOf),
    ...(inventory === undefined ? [] : unusablePoints(inventory)),
  ];
  const highest = all.reduce((best, point) => {
    const isHigher = point.revision > best.revision || (point.revision === best.revision && point.timeMs > best.timeMs);
    return isHigher ? point : best;
  });
  const lagMs = nowMs === undefined ? 0 : lagOf(all, timelines, nowMs);
  const rounded = roundUp(highest.revision + BUMP_MARGIN, STEP);
  const revision = Math.min(rounded + roundUp((RATE_ASSUMED * lagMs) / 1000, ROUND_TO), REVISION_MAX);
  const by = revision - options.revision;
  const sinceBackup =
    lagMs === 0
      ? ''
      : ` The old cluster may have run for another ${Math.ceil(lagMs / 1000)} s, for which ${RATE_ASSUMED} revisions per second are added.`;
  return {
    by,
    revision,
    highestCaptured: highest.revision,
    highestCapturedMs: highest.timeMs === 0 ? undefined : highest.timeMs,
    ratePerSecond: RATE_ASSUMED,
    lagMs,
    explanation: `The highest known revision is ${highest.revision}. The next multiple of ${STEP} that is at least ${BUMP_MARGIN} higher is ${rounded}.${sinceBackup} The revision is bumped by ${by}, to ${revision}.`,
  };
}

/** Returns how long the cluster may have run since the latest point. If no point has a time, it counts from a day before the newest full snapshot. */
function lagOf(points: readonly Point[], timelines: readonly TimelineInventory[], nowMs: number): number {
  const newestFullMs = latestOf(timelines.flatMap(({ fulls }) => fulls.map(reachedMsOf))) || nowMs;
  const sinceMs = latestOf(points.map(({ timeMs }) => timeMs)) || newestFullMs - DAY_MS;
  return LAG_MARGIN_MS + Math.max(0, nowMs - sinceMs);
}

function roundUp(value: number, step: number): number {
  return Math.ceil(value / step) * step;
}

/** Returns revisions together with the times at which they were observed. Both come from the names and manifests of the backups. */
function pointsOf(timeline: TimelineInventory): Point[] {
  return [
    ...timeline.fulls.map((full) => ({ revision: full.revision, timeMs: observedAtMs(full) })),
    ...timeline.deltas.map(({ last, lastObservedMs }) => ({ revision: last, timeMs: lastObservedMs })),
  ];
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
