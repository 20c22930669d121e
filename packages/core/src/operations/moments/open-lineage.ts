import { ERROR_CODES } from '../../base/error-codes.ts';
import { isEtcdOpsError } from '../../base/errors.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import { raisesOf } from '../../repository/planning/coverage.ts';
import type { Origin } from '../../repository/full-manifest.ts';
import type { FullEntry, Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { endOf, lineageOf, type Lineage } from '../../repository/planning/lineage.ts';
import { forkOriginOf } from '../../repository/origins.ts';
import { resolveTime } from '../../repository/planning/resolve-time.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { fileOfFull } from '../restore/rows-of-full.ts';
import { traceOrigin, type TraceOptions } from './trace-origin.ts';
import { withContinuedHistories } from '../../repository/histories/continued-history.ts';

export interface LineageOptions extends TraceOptions {
  /** The number of the timeline to start from. The default is the newest timeline that has backups. */
  timeline?: number | undefined;
  /**
   * Limits how far back the history is followed. If the cluster was restored before this time, the history before that restore is omitted.
   */
  sinceMs?: number | undefined;
  /** Set if the lineage only serves to find the names of keys, so that diverged histories are no reason to refuse. */
  isLookup?: boolean | undefined;
}

const UNREADABLE_EXIT_CODES: readonly number[] = [ERROR_CODES.OBJECT_DAMAGED.exit, ERROR_CODES.IDENTITY_MISSING.exit];
const CACHED_ORIGINS_MAX = 256;
/** Caches `traceOrigin`, which reads a snapshot, by that snapshot's checksum. The console and the restorer call it repeatedly. */
const traced = new Map<string, Origin | undefined>();

/**
 * Returns the lineage of a timeline. This requires the origin of each restore. The manifest of a full snapshot normally records the origin.
 * It does not if it was written before etcd-ops 0.4, or without the decryption key. The origin is then found by reading the first full
 * snapshot after that restore.
 * @throws EtcdOpsError NO_BACKUP, PROOF_FAILED for diverged histories, STORE_FAILED, CANCELLED.
 */
export async function openLineage(
  store: ObjectStore,
  given: Inventory,
  options: LineageOptions = {},
): Promise<Lineage> {
  const wantedTimeline = lineageOf(given, options.timeline).timeline.timeline;
  let inventory = await withContinuedHistories(store, given, { ...options, wanted: wantedTimeline });
  // Process the oldest timeline first. Finding the origin of a restore requires the complete history of the earlier timelines.
  for (const { timeline } of given.timelines.filter((one) => one.timeline <= wantedTimeline)) {
    const current = inventory.timelines.find((one) => one.timeline === timeline)!;
    const origins: Origin[] = [];
    const isRecent = ({ createdAtMs }: FullEntry): boolean => createdAtMs >= (options.sinceMs ?? 0);
    for (const full of findUntracedFulls(inventory, current).filter(isRecent)) {
      const origin = await traceFull(store, inventory, full, options);
      if (origin !== undefined) origins.push(origin);
    }
    if (origins.length === 0) continue;
    inventory = {
      ...inventory,
      timelines: inventory.timelines.map((one) => (one === current ? { ...current, traced: origins } : one)),
    };
  }
  return lineageOf(inventory, wantedTimeline);
}

/** Returns the first full snapshot after each restore of the cluster whose restored revision is not known exactly. */
function findUntracedFulls({ timelines }: Inventory, timeline: TimelineInventory): FullEntry[] {
  const [first] = timeline.fulls;
  if (first === undefined || timeline.traced !== undefined) return [];
  const origin = forkOriginOf(timeline);
  const earlier = timelines.filter((one) => one.timeline < timeline.timeline && one.fulls.length > 0);
  // Without a recorded origin, a timeline may come from any earlier one. An origin that is only a lower bound is worth tracing if its
  // timeline has later revisions.
  const isStartUnknown =
    origin === undefined
      ? first.manifest.origins === undefined && earlier.length > 0
      : origin.isLowerBound && earlier.some((one) => one.timeline === origin.timeline && origin.revision < endOf(one));
  // `raisesOf` returns the restores that bumped the revision, after which the cluster continued in the same timeline.
  const raises = raisesOf(timeline).filter(
    (raise) => raise.origin.isLowerBound && raise.origin.revision <= raise.after,
  );
  return [...(isStartUnknown ? [first] : []), ...raises.map(({ full }) => full)];
}

/** Finds the origin of a restore by reading the first full snapshot after it. Returns undefined if that is not possible. */
async function traceFull(
  store: ObjectStore,
  inventory: Inventory,
  full: FullEntry,
  options: TraceOptions,
): Promise<Origin | undefined> {
  const id = `${full.key} ${full.manifest.storedSha256}`;
  if (traced.has(id)) return traced.get(id);
  try {
    await using fetched = await fileOfFull(store, full, options);
    using file = BoltFile.open(fetched.path);
    const origin = await traceOrigin(store, inventory, { file, timeline: full.timeline }, options);
    if (traced.size >= CACHED_ORIGINS_MAX) traced.clear();
    traced.set(id, origin);
    return origin;
  } catch (error) {
    // Ignore the error. The history since the last restore can still be read, even if it cannot be linked to the history before that
    // restore.
    if (isEtcdOpsError(error) && UNREADABLE_EXIT_CODES.includes(error.exitCode)) return undefined;
    throw error;
  }
}

/**
 * Returns the revision that the cluster had at a given time. The search covers the whole lineage. If a later restore discarded that
 * revision, the result is the revision to which the cluster was restored.
 * @throws EtcdOpsError as `resolveTime`.
 */
export async function revisionAtTime(
  store: ObjectStore,
  { inventory, stretches }: Lineage,
  timeMs: number,
  { identities, signal }: TraceOptions,
): Promise<Revision> {
  const timelines = stretches.map(({ timeline }) => timeline);
  const { timeline, revision } = await resolveTime(store, { ...inventory, timelines }, timeMs, { identities, signal });
  return Math.min(revision, stretches.find((stretch) => stretch.timeline.timeline === timeline)!.to);
}
