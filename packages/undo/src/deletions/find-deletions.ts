import type { Revision } from '@etcd-ops/core';
import { withinMemory, type PlanShare } from '../undelete/plan-memory.ts';
import type { BackupHistory } from './backup-history.ts';
import type { Deletion, DeletionScope, HistorySegment, Removal, TargetDeletions, VisitRow } from './deletion-types.ts';
import {
  DeletionBuilder,
  endedLease,
  groupIntoBatches,
  type CausedRemoval,
  type DeletionBatch,
  type TimeOf,
} from './group-removals.ts';
import { HiddenDefinitions } from './hidden-definitions.ts';
import { hiddenDependents } from './hidden-dependents.ts';
import { readRemovals } from './read-removals.ts';
import { isReleaseRecord, RemovalCauses } from './removal-causes.ts';

/** How many earlier deletions are returned, besides the newest deletion, for each selected key, prefix, object or namespace. */
const EARLIER_MAX = 3;
/** Maximum number of leases to check, because each check is a request to the live cluster. */
const LEASE_CHECKS_MAX = 200;

export interface FindOptions {
  memory?: PlanShare | undefined;
  /** The changes in the live cluster since the newest backup. */
  later?: HistorySegment | undefined;
  /** Asks the live cluster whether a lease still exists. If it does, its keys were deleted and did not expire. */
  isLeaseLive?: ((lease: bigint) => Promise<boolean>) | undefined;
  /** Returns callbacks that receive the rows of a history segment while it is read. See `readRemovals`. */
  observe?: ((segment: HistorySegment) => { onChange?: VisitRow; onLife?: VisitRow }) | undefined;
}

/**
 * Finds the newest deletion of each *target*, which is a key, prefix, object or namespace that the user selected.
 *
 * 1. The history is read backwards in segments, and only as far as needed. Each deleted key gives a *removal*.
 * 2. Each removal is traced to its root cause, such as the deletion of its namespace, its owner or its Helm release.
 * 3. Removals whose root causes began in one revision form a *batch*.
 * 4. Batches that follow each other closely form a *deletion*, which is what one command removed (`DeletionBuilder`).
 *
 * Expired leases and Pods that a controller replaced are *routine*. They count as a deletion only for keys that the user specified by name,
 * or if nothing else of the target was ever deleted.
 *
 * @returns no entry for a target without a deletion.
 * @throws EtcdOpsError IDENTITY_MISSING, DamagedObjectError, STORE_FAILED, CANCELLED; as `withinMemory`.
 */
export async function findDeletions(
  history: Pick<BackupHistory, 'segments' | 'timeOf'>,
  scope: DeletionScope,
  options: FindOptions = {},
): Promise<Map<string, TargetDeletions>> {
  // The result is small compared with the removals, which are dropped on return.
  using part = options.memory?.part();
  return await withinMemory(part, (memory) => searchSegments(history, scope, { ...options, memory }));
}

async function searchSegments(
  history: Pick<BackupHistory, 'segments' | 'timeOf'>,
  scope: DeletionScope,
  { later, isLeaseLive, observe, memory }: FindOptions & { memory: PlanShare },
): Promise<Map<string, TargetDeletions>> {
  const removals = new Map<string, Removal>();
  const grouping: Grouping = {
    scope,
    timeOf: async (revision) => {
      if (later === undefined || revision <= later.after) return await history.timeOf(revision);
      // The live cluster's revisions have no recorded times, and are only known to be newer than the backups.
      return { ms: Infinity, isClose: false, earliestMs: (await history.timeOf(later.after))?.earliestMs ?? 0 };
    },
    isLeaseLive: cacheLeaseChecks(isLeaseLive),
  };
  let searchesByTarget = new Map<string, TargetSearch>();
  let wasComplete = false;
  const definitions = new HiddenDefinitions();
  let unresolvedCrdKeys: string[] = [];
  for (const segment of [...(later === undefined ? [] : [later]), ...history.segments()]) {
    // Besides the targets, the segment is searched for the keys whose deletion may have begun before the segments read so far.
    const causes = new Set(
      [...searchesByTarget.values()].flatMap(({ openCause }) => openCause ?? []).concat(unresolvedCrdKeys),
    );
    const observers = observe?.(segment);
    const onLife: VisitRow = (row) => {
      definitions.note(row);
      observers?.onLife?.(row);
    };
    const segmentRemovals = await readRemovals(segment, scope, { causes, memory, ...observers, onLife });
    for (const removal of segmentRemovals) mergeRemoval(removals, removal);
    if (segmentRemovals.length > 0 || unresolvedCrdKeys.length > 0) {
      unresolvedCrdKeys = await definitions.reveal(removals.values(), grouping.timeOf);
      searchesByTarget = await groupByTarget([...removals.values()], grouping);
    }
    const searches = [...searchesByTarget.values()];
    // The search is complete if each target has a deliberate deletion, and the revision before it lies in the segments read so far.
    const isComplete =
      unresolvedCrdKeys.length === 0 &&
      searchesByTarget.size >= scope.targetCount &&
      searches.every(({ isRoutine, newest }) => !isRoutine && newest.revision >= segment.after);
    // For such a deletion, the cause need not be searched for any more.
    for (const one of searches) if (one.newest.revision >= segment.after) one.openCause = undefined;
    // The deletion may have begun in the preceding segment, so read that segment too. This is not needed if the search has already found a
    // separate, earlier deletion.
    const isPlainKey = scope.isNamed && scope.registryPrefixes.length === 0;
    const hasEarlierDeletions = searches.every(({ earlier }) => earlier.length > 0);
    if (isComplete && (isPlainKey || wasComplete || hasEarlierDeletions)) break;
    wasComplete = isComplete;
  }
  return searchesByTarget;
}

/**
 * Adds the removal of a key to `removals`. A removal may begin in one segment and end in the next, for example because of finalizers. It is
 * then found twice, and the two entries are merged here.
 */
function mergeRemoval(removals: Map<string, Removal>, removal: Removal): void {
  // If the creation revision is unknown (0), the negated start of the removal identifies this life of the key.
  const lifeId = `${removal.created || -removal.began} ${removal.key}`;
  const later = removals.get(lifeId);
  removals.set(lifeId, later === undefined ? removal : { ...removal, ended: later.ended });
}

interface Grouping {
  scope: DeletionScope;
  timeOf: TimeOf;
  isLeaseLive: (lease: bigint) => Promise<boolean>;
}

interface TargetSearch extends TargetDeletions {
  /** Whether all removals so far were caused by leases or controllers. */
  isRoutine: boolean;
  /**
   * The key of the object whose deletion caused the other removals. The search also looks for this key in earlier revisions, because the
   * object's deletionTimestamp may have been set earlier.
   */
  openCause: string | undefined;
}

/**
 * Groups the removed keys by target, and finds the deletions of each target. A removed key outside all targets may still be a dependent of
 * a selected object.
 */
async function groupByTarget(removals: readonly Removal[], grouping: Grouping): Promise<Map<string, TargetSearch>> {
  const { targetOf, registryPrefixes } = grouping.scope;
  const causes = new RemovalCauses(removals, registryPrefixes);
  const byTarget = new Map<string, CausedRemoval[]>();
  const dependents = new Map<Removal, Removal[]>();
  const unselected: CausedRemoval[] = [];
  for (const removal of removals) {
    const chain = causes.chainOf(removal);
    const target = targetOf(removal.key);
    const caused = { removal, root: chain.at(-1) ?? removal };
    if (target !== undefined) append(byTarget, target, caused);
    else {
      unselected.push(caused);
      // A Helm release's record is a Secret. The release's objects do not count as its dependents, because selecting Secrets would then
      // also select workloads.
      for (const cause of chain) if (!isReleaseRecord(cause)) append(dependents, cause, removal);
    }
  }
  const searchesByTarget = new Map<string, TargetSearch>();
  for (const [target, own] of byTarget) {
    const search = await buildDeletions(groupIntoBatches(own), grouping, (removal) => dependents.get(removal) ?? []);
    const hidden = await hiddenDependents(search.newest, { own, others: unselected, timeOf: grouping.timeOf });
    if (hidden.length > 0) search.newest.hiddenDependents = hidden;
    searchesByTarget.set(target, search);
  }
  return searchesByTarget;
}

/**
 * Combines batches of removed keys into deletions, and returns the newest deletion and a few earlier deletions. The batches must belong to
 * one selected target, and be sorted newest first.
 */
async function buildDeletions(
  all: readonly DeletionBatch[],
  { scope, timeOf, isLeaseLive }: Grouping,
  dependentsOf: (removal: Removal) => readonly Removal[],
): Promise<TargetSearch> {
  const [deliberate, expired]: [DeletionBatch[], DeletionBatch[]] = [[], []];
  for (const batch of all) {
    // Keys that the user named always count. Otherwise a batch counts unless its lease has expired, or controllers removed all of it.
    const lease = endedLease(batch);
    if (scope.isNamed) deliberate.push(batch);
    else if (lease !== undefined) ((await isLeaseLive(lease)) ? deliberate : expired).push(batch);
    else if (batch.removals.some(({ root }) => root.object?.isRoutine !== true)) deliberate.push(batch);
  }
  const isRoutine = deliberate.length === 0;
  const batches = isRoutine ? all : deliberate;
  const deletions: Deletion[] = [];
  for (let next = 0; next < batches.length && deletions.length <= EARLIER_MAX;) {
    const builder = new DeletionBuilder(batches[next++]!, timeOf);
    while (next < batches.length && (await builder.tryPrepend(batches[next]!))) next++;
    // A script that deletes keys in a loop may have begun with leased keys, which look as if they had expired. Those keys are included in
    // the deletion if they were removed just before the other keys.
    const [from, to] = [batches[next]?.revision ?? 0, builder.first.revision];
    const expiredJustBefore = isRoutine ? [] : between(expired, from, to);
    for (const batch of expiredJustBefore) if (!(await builder.tryPrepend(batch))) break;
    deletions.push(await builder.finish(dependentsOf));
  }
  const [newest, ...earlier] = deletions as [Deletion, ...Deletion[]];
  const expiredLater = isRoutine ? [] : between(expired, newest.lastRevision, Infinity);
  const expiredSince = expiredLater.reduce((sum, { removals }) => sum + removals.length, 0);
  return { newest, earlier, expiredSince, isRoutine, openCause: newest.firstKey };
}

function between(batches: readonly DeletionBatch[], after: Revision, before: Revision): DeletionBatch[] {
  return batches.filter(({ revision }) => after < revision && revision < before);
}

/** Wraps `isLeaseLive` so that each lease is checked at most once. A lease that is not checked is treated as expired. */
function cacheLeaseChecks(isLeaseLive: FindOptions['isLeaseLive']): Grouping['isLeaseLive'] {
  const known = new Map<bigint, boolean>();
  return async (lease) => {
    if (isLeaseLive !== undefined && !known.has(lease) && known.size < LEASE_CHECKS_MAX) {
      known.set(lease, await isLeaseLive(lease));
    }
    return known.get(lease) ?? false;
  };
}

function append<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}
