import type { ErrorCode } from '../../base/error-codes.ts';
import { isEtcdOpsError } from '../../base/errors.ts';
import { capturedTimes, type CapturedTime } from '../../formats/delta/pause-records.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { requireIdentity } from '../can-open-newest.ts';
import { openStoredDelta } from '../delta-source.ts';
import { reachedMsOf } from '../full-times.ts';
import type { DeltaEntry, Inventory, TimelineInventory } from '../inventory.ts';
import {
  planRestore,
  timeFromListing,
  timelinesFor,
  without,
  type PlanOptions,
  type RestorePlan,
  type RestoreTarget,
} from './plan-restore.ts';
import { describeTimeBehindEnd } from './time-behind-end.ts';
import {
  deltaAroundTime,
  deltaBeforePause,
  deltaOfCatchUp,
  describeResolved,
  resolveTimeByPoints,
  timelinesAt,
  type ResolvedTime,
} from './time-points.ts';
import { requireAvailable } from './unavailable-fulls.ts';

interface ResolveTimeOptions extends PlanOptions {
  timeline?: number | undefined;
  /** Keys to decrypt deltas: without them, times are only as precise as the object names. */
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * Finds the highest revision that was certainly written no later than `timeMs`. It reads the timestamps inside the delta that spans this
 * time, and inside those of a catch-up after it. This is done for each timeline that had begun by then, which is usually just one. If a
 * delta is damaged or cannot be decrypted, the time in its name is used instead. `undecryptedDeltas` lists the deltas that span the time
 * and cannot be decrypted.
 * @throws EtcdOpsError NO_BACKUP, TIME_NOT_RESTORABLE, STORE_FAILED, CANCELLED.
 */
export async function resolveTime(
  store: ObjectStore,
  inventory: Inventory,
  timeMs: number,
  options: ResolveTimeOptions = {},
): Promise<ResolvedTime> {
  const timelines = timelinesFor(without(inventory, options.exclude ?? new Set()), options.timeline);
  const seen = new Map<number, readonly CapturedTime[]>();
  // `readTimes` adds the deltas that cannot be decrypted.
  const locked: string[] = [];
  for (const timeline of timelinesAt(timelines, timeMs)) {
    seen.set(timeline.timeline, await readTimes(store, timeline, timeMs, { ...options, locked }));
    // Stop at the newest timeline that has a revision at or before the requested time. Older timelines are not needed.
    if (seen.get(timeline.timeline)!.some(({ observedMs }) => observedMs <= timeMs)) break;
    if (timeline.fulls.some((full) => reachedMsOf(full) <= timeMs)) break;
  }
  const resolved = resolveTimeByPoints(timelines, timeMs, seen);
  return locked.length === 0 ? resolved : { ...resolved, undecryptedDeltas: locked };
}

/** Works like `planRestore`, but resolves a time as precisely as the deltas allow. It does not look for diverged histories. */
export async function planWithTimes(
  store: ObjectStore,
  inventory: Inventory,
  target: RestoreTarget,
  options: Omit<ResolveTimeOptions, 'timeline'>,
): Promise<RestorePlan> {
  if (target.kind !== 'time') {
    return await withPreciseTime(store, inventory, planRestore(inventory, target, options), options);
  }
  requireAvailable(inventory, target);
  const { timeMs } = target;
  const resolved = await resolveTime(store, inventory, timeMs, { ...options, timeline: target.timeline });
  const { timeline, revision, observedMs } = resolved;
  const timelines = timelinesFor(without(inventory, options.exclude ?? new Set()), target.timeline);
  const only = target.timeline !== undefined;
  const pastEndWarnings = describeTimeBehindEnd(inventory, timelines, resolved, { timeMs, only });
  const plan = planRestore(inventory, { kind: 'revision', revision, timeline }, options);
  // A host that cannot decrypt the state can only plan its restore. The host that has the key can read the times too.
  const isLeftToKeyHolder = resolved.undecryptedDeltas !== undefined && (await lacksIdentity(store, plan, options));
  const ofTime = describeResolved(isLeftToKeyHolder ? { ...resolved, missing: undefined } : resolved);
  return { ...plan, latestObservedMs: observedMs, warnings: [...ofTime, ...pastEndWarnings, ...plan.warnings] };
}

async function lacksIdentity(
  store: ObjectStore,
  plan: RestorePlan,
  { identities, signal }: ResolveTimeOptions,
): Promise<boolean> {
  try {
    await requireIdentity(store, plan, { identities, signal });
    return false;
  } catch (error) {
    if (!isEtcdOpsError(error, 'IDENTITY_MISSING')) throw error;
    return true;
  }
}

/**
 * Sets the time of a restore plan's revision from the timestamps in its backup objects. A plan for a requested revision already gets its
 * time this way. A plan for a requested time would otherwise report when the cluster was last observed before that time. That can be much
 * later than when the revision was written, if the cluster stayed at the same revision for a while.
 */
export async function withTimeOfObjects(
  store: ObjectStore,
  listed: Inventory,
  planned: RestorePlan,
  options: Pick<ResolveTimeOptions, 'identities' | 'signal'>,
): Promise<RestorePlan> {
  const inventory = without(listed, planned.history?.excluded ?? new Set());
  const { latestObservedMs: _, ...plan } = planned;
  const timeline = inventory.timelines.find((one) => one.timeline === plan.timeline)!;
  const latestObservedMs = timeFromListing(timeline, plan);
  const dated = latestObservedMs === undefined ? plan : { ...plan, latestObservedMs };
  return await withPreciseTime(store, inventory, dated, options);
}

/** Refines the plan's `latestObservedMs` from the timestamps inside the delta that contains its revision. */
async function withPreciseTime(
  store: ObjectStore,
  inventory: Inventory,
  plan: RestorePlan,
  { identities, signal }: ResolveTimeOptions,
): Promise<RestorePlan> {
  const { revision } = plan;
  // At the end of an object, the time from its name or manifest is already exact.
  if (revision === (plan.deltas.at(-1)?.last ?? plan.full.revision)) return plan;
  const deltas = inventory.timelines.find(({ timeline }) => timeline === plan.timeline)?.deltas ?? [];
  // A plan without deltas cuts a later snapshot, but a delta that the restore does not use may still have the time.
  const delta = plan.deltas.at(-1) ?? deltas.find(({ first, last }) => first <= revision && revision <= last);
  if (delta === undefined) return plan;
  const times = await loadTimes(store, delta, { identities, signal, locked: [] });
  const seen = times.find((time) => time.revision >= revision);
  return seen === undefined ? plan : { ...plan, latestObservedMs: seen.observedMs };
}

/** After these errors, the time in a delta's name is used instead of the times inside it. */
const UNREADABLE_DELTA_CODES: readonly ErrorCode[] = [
  'DELTA_DAMAGED',
  'OBJECT_DAMAGED',
  'STORE_NOT_FOUND',
  'IDENTITY_MISSING',
];

/** Limits the requests for one time. Only the reported end of a longer catch-up is less exact. */
const CATCH_UP_DELTAS_MAX = 32;

/** Reads the timestamps of the delta that spans `timeMs`, and of the deltas on both sides of a pause at that time. */
async function readTimes(
  store: ObjectStore,
  timeline: TimelineInventory,
  timeMs: number,
  options: ResolveTimeOptions & { locked: string[] },
): Promise<readonly CapturedTime[]> {
  const delta = deltaAroundTime(timeline, timeMs);
  let times = delta === undefined ? [] : await loadTimes(store, delta, options);
  // These timestamps only refine the bounds of a pause, so a delta that the restore does not need must not make it fail.
  const loadMore = (other: DeltaEntry): Promise<readonly CapturedTime[]> =>
    loadTimes(store, other, { ...options, locked: [] }).catch((error: unknown) => {
      if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
      return [];
    });
  for (let count = 0; count < CATCH_UP_DELTAS_MAX; count++) {
    const next = deltaOfCatchUp(timeline, times, timeMs);
    if (next === undefined) break;
    const read = await loadMore(next);
    const readTo = times.at(-1)!.revision;
    const added = read.filter(({ revision }) => revision > readTo);
    if (added.length === 0) break;
    times = times.concat(added);
  }
  const before = deltaBeforePause(timeline, times, timeMs);
  if (before === undefined) return times;
  const readFrom = times[0]?.revision ?? Infinity;
  return (await loadMore(before)).filter(({ revision }) => revision < readFrom).concat(times);
}

/** Returns a delta's timestamps, or none if it is unreadable. A delta whose decryption key is missing is added to `locked`. */
async function loadTimes(
  store: ObjectStore,
  delta: DeltaEntry,
  { identities, signal, locked }: ResolveTimeOptions & { locked: string[] },
): Promise<readonly CapturedTime[]> {
  try {
    const reader = await openStoredDelta(store, delta, { identities, signal });
    return capturedTimes(...(await Promise.all([reader.times(), reader.leases()])));
  } catch (error) {
    if (!isEtcdOpsError(error) || !UNREADABLE_DELTA_CODES.includes(error.code)) throw error;
    if (error.code === 'IDENTITY_MISSING') locked.push(delta.key);
    return [];
  }
}
