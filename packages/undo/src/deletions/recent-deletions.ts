import {
  forkOriginOf,
  raisesOf,
  stretchAt,
  stretchesOf,
  type Inventory,
  type Lineage,
  type ObjectStore,
  type OpenDeltaOptions,
  type Revision,
  type Stretch,
  type TimelineInventory,
} from '@etcd-ops/core';
import { withinMemory } from '../undelete/plan-memory.ts';
import type { ChangeSummary } from './change-summary.ts';
import { ACCIDENT_GAP_MS, accidentAround, groupAccidents, type AccidentParts } from './group-accidents.ts';
import { KnownRegistries } from './known-registries.ts';
import { deletionWithId, listDeletions, revisionOfId, type ListedDeletion } from './list-deletions.ts';
import {
  readChanges,
  without,
  type ReadChanges,
  type ReadChangesOptions,
  type Span,
  type UnreadSpan,
} from './read-changes.ts';
import { removalsOf, type SummaryRemoval } from './summary-removals.ts';

/** How much history before the requested time is also read, because a deletion may have begun earlier. */
const LOOK_BACK_MS = 15 * 60_000;
/** How far past the start of a deletion the first attempt reads. The period is doubled until the deletion's end is found. */
const LOOK_AHEAD_MS = 60 * 60_000;
/** The share of a listing's memory that its result takes. */
const KEPT_SHARE = 0.6;

export interface RecentOptions extends Pick<ReadChangesOptions, 'identities' | 'signal' | 'onBytes' | 'memory'> {
  /** The history to read. It is either one timeline, or a lineage. Each timeline of a lineage contributes one `Stretch`. */
  timeline: TimelineInventory | Lineage;
  /** Prefixes of API servers, in addition to those detected in the data. */
  registryPrefixes?: readonly string[] | undefined;
  /** Also lists routine removals, such as expired leases. The summaries omit them, so all deltas must be read. */
  withRoutine?: boolean | undefined;
}

export interface RecentDeletions {
  /** The deletions, newest first. */
  deletions: ListedDeletion[];
  /** The key prefixes of the API servers that were detected in the data. */
  registries: string[];
  unread: UnreadSpan[];
  deltaBytes: number;
}

/** A deletion, together with the other deletions at about the same time. */
export interface LocatedDeletion {
  deletion: ListedDeletion;
  timeline: number;
  /** The deletion together with those just before and after it, which are probably parts of the same mistake. */
  accident: AccidentParts;
  /** True if the revisions just after the known deletions cannot be read, so the same mistake may have caused further deletions. */
  isCutOff: boolean;
  /** All deletions around that time. */
  neighbours: readonly ListedDeletion[];
}

/** Lists the deletions that began at or after a time. @throws EtcdOpsError as `readChanges`. */
export async function deletionsSince(
  store: ObjectStore,
  inventory: Inventory,
  options: RecentOptions & { sinceMs: number },
): Promise<RecentDeletions & { accidents: AccidentParts[] }> {
  const { sinceMs } = options;
  const stretches = stretchesOf(options.timeline);
  // Accidents are built from everything that was read, so that they include the parts before `sinceMs`.
  const span = {
    first: firstRevisionInLineage(stretches, sinceMs - LOOK_BACK_MS),
    last: newestRevision(stretches.at(-1)!.timeline),
  };
  const found = await readDeletions(store, inventory, span, options);
  const first = firstRevisionInLineage(stretches, sinceMs);
  return {
    ...found,
    accidents: groupAccidents(found.deletions),
    // A deletion without a time is judged by its revision, which is the last one before it began.
    deletions: found.deletions.filter(({ time, revision }) => (time ? time.ms >= sinceMs : revision >= first - 1)),
    unread: found.unread.filter(({ last }) => last >= first),
  };
}

/**
 * Returns the deletion with the given id. It searches the given timeline and its ancestors first, and then all other timelines.
 * @throws EtcdOpsError as `readChanges`.
 */
export async function findDeletionById(
  store: ObjectStore,
  inventory: Inventory,
  id: string,
  options: OpenDeltaOptions & Pick<RecentOptions, 'registryPrefixes' | 'memory'> & { timeline?: number | undefined },
): Promise<LocatedDeletion | undefined> {
  const revision = revisionOfId(id);
  if (revision === undefined) return undefined;
  const candidates = inventory.timelines.filter(({ timeline }) => timeline <= (options.timeline ?? timeline));
  // Routine deletions are searched last, because that needs all deltas instead of the summaries.
  for (const withRoutine of [false, true]) {
    for (const timeline of candidates.toReversed()) {
      const choose = (deletions: readonly ListedDeletion[]) => deletionWithId(deletions, id, timeline.timeline);
      const found = await findAround(store, inventory, { revision, choose }, { ...options, timeline, withRoutine });
      if (found !== undefined || options.memory?.isOver === true) return found;
    }
  }
  return undefined;
}

/**
 * Returns the deletion that began at the given revision. A deletion can span many revisions, so it also matches if the removal of some of
 * its keys began at that revision.
 * @throws EtcdOpsError as `readChanges`.
 */
export async function findDeletionAt(
  store: ObjectStore,
  inventory: Inventory,
  revision: Revision,
  options: RecentOptions & { timeline: TimelineInventory },
): Promise<LocatedDeletion | undefined> {
  const choose = (deletions: readonly ListedDeletion[]) =>
    deletions.find(({ removals }) => removals.some(({ removal }) => removal.began === revision));
  return await findAround(store, inventory, { revision, choose }, options);
}

interface DeletionQuery {
  revision: Revision;
  choose: (deletions: readonly ListedDeletion[]) => ListedDeletion | undefined;
}

/** Reads the deletions around a revision, and lets `choose` pick one. Reads further ahead while that deletion may still continue. */
async function findAround(
  store: ObjectStore,
  inventory: Inventory,
  { revision, choose }: DeletionQuery,
  options: RecentOptions & { timeline: TimelineInventory },
): Promise<LocatedDeletion | undefined> {
  const { timeline } = options;
  const newest = newestRevision(timeline);
  if (revision > newest + 1) return undefined;
  // The times of the backups that contain the revision.
  const observedTimes = [
    ...timeline.deltas.flatMap(({ first, last, lastObservedMs }) =>
      first <= revision && revision <= last ? [lastObservedMs] : [],
    ),
    ...restoredFulls(timeline).flatMap((full) =>
      full.manifest.compactRevision < revision && revision <= full.revision ? [full.createdAtMs] : [],
    ),
  ];
  const observedMs = Math.min(...observedTimes);
  // If garbage collection has deleted the deltas before this revision, start at the revision itself. This happens when the state before the
  // deletion is kept only because it is pinned. The deletion is then known only from its summary.
  const first =
    observedTimes.length === 0 ? revision : Math.min(revision, firstRevisionSince(timeline, observedMs - LOOK_BACK_MS));
  for (let aheadMs = LOOK_AHEAD_MS; ; aheadMs *= 2) {
    const lastWithin = (ms: number): Revision => Math.max(revision, firstRevisionSince(timeline, observedMs + ms) - 1);
    const last = observedTimes.length === 0 ? revision : lastWithin(aheadMs);
    using attempt = new DisposableStack();
    const memory = attempt.use(options.memory?.part());
    const { deletions, unread } = await readDeletions(store, inventory, { first, last }, { ...options, memory });
    const deletion = choose(deletions);
    if (deletion === undefined) return undefined;
    // A deletion that reaches into the second half of the period may continue beyond it, so the period is doubled.
    if (deletion.lastRevision > lastWithin(aheadMs / 2) && observedTimes.length > 0 && last < newest) continue;
    const accident = accidentAround(deletion, deletions);
    const endMs = accident.reduce((end, part) => Math.max(end, part.endMs ?? 0), 0);
    const firstAfterAccident = firstRevisionSince(timeline, endMs + ACCIDENT_GAP_MS);
    const isCutOff =
      observedTimes.length === 0 || unread.some((span) => span.last > revision && span.first <= firstAfterAccident);
    // The memory stays reserved, because the caller keeps these deletions.
    attempt.move();
    return { deletion, timeline: timeline.timeline, accident, isCutOff, neighbours: deletions };
  }
}

async function readDeletions(
  store: ObjectStore,
  inventory: Inventory,
  span: Span,
  options: RecentOptions,
): Promise<RecentDeletions> {
  return await withinMemory(options.memory, async (memory) => {
    using listing = memory.part();
    const found = await listSpan(store, inventory, span, { ...options, memory: listing });
    const keptBytes = Math.ceil(listing.bytes * KEPT_SHARE);
    listing[Symbol.dispose]();
    memory.take(keptBytes);
    return found;
  });
}

async function listSpan(
  store: ObjectStore,
  inventory: Inventory,
  span: Span,
  options: RecentOptions,
): Promise<RecentDeletions> {
  const stretches = stretchesOf(options.timeline);
  // `raisesOf` returns the restores that continued a timeline with a bumped revision.
  const restores = stretches.flatMap(({ timeline }) => raisesOf(timeline).map(({ origin }) => origin));
  const { summaries, unread, deltaBytes } = await readStretches(store, span, {
    ...options,
    summaries: inventory.summaries,
  });
  const fromDeltas =
    options.withRoutine === true ? await readStretches(store, span, { ...options, summaries: [] }) : undefined;
  const learned = [
    ...new Set([...summaries, ...(fromDeltas?.summaries ?? [])].flatMap(({ registries }) => registries)),
  ];
  const registries = new KnownRegistries([...learned, ...(options.registryPrefixes ?? [])]);
  const listByTimeline = async (
    removals: readonly SummaryRemoval[],
    from: readonly ChangeSummary[],
  ): Promise<ListedDeletion[]> => {
    const times = new Map(from.flatMap((summary) => [...summary.times]));
    const byTimeline = Map.groupBy(
      removals,
      ({ removal }) => stretchAt({ stretches }, removal.began).timeline.timeline,
    );
    const lists = await Promise.all([...byTimeline].map(([timeline, own]) => listDeletions(own, { timeline, times })));
    return lists.flat().toSorted((left, right) => right.revision - left.revision);
  };
  const deliberate = (await listByTimeline(removalsOf(summaries, registries, restores), summaries)).filter(
    ({ isRoutine }) => !isRoutine,
  );
  if (fromDeltas === undefined) return { deletions: deliberate, registries: learned, unread, deltaBytes };
  // Treat a removal as routine if it is in the deltas but not in the summaries. The summaries show more reliably what is routine, because
  // they were built with the leases and owners from the running cluster.
  const deliberateIds = new Set(deliberate.flatMap(({ removals }) => removals.flatMap(removalIds)));
  const routineRemovals = removalsOf(fromDeltas.summaries, registries, restores).filter(
    (one) => !removalIds(one).some((name) => deliberateIds.has(name)),
  );
  const routine = (await listByTimeline(routineRemovals, fromDeltas.summaries)).map((deletion) => ({
    ...deletion,
    isRoutine: true,
  }));
  return {
    deletions: [...deliberate, ...routine].toSorted((left, right) => right.revision - left.revision),
    registries: learned,
    unread: fromDeltas.unread,
    deltaBytes: deltaBytes + fromDeltas.deltaBytes,
  };
}

/**
 * Reads the requested revisions, each from the timeline that contains it. A restore may have skipped revisions by bumping the revision.
 * Those revisions never existed, so they are not reported as unread.
 */
async function readStretches(
  store: ObjectStore,
  span: Span,
  options: RecentOptions & Pick<ReadChangesOptions, 'summaries'>,
): Promise<ReadChanges> {
  const parts: ReadChanges[] = [];
  for (const { timeline, after, to } of stretchesOf(options.timeline)) {
    const own = { first: Math.max(span.first, after + 1), last: Math.min(span.last, to) };
    if (own.first > own.last) continue;
    // Ignore a summary that extends beyond the revision to which the cluster was restored. It lists deletions that the restore has undone.
    const summaries = options.summaries?.filter(({ last }) => last <= to);
    const read = await readChanges(store, own, { ...options, timeline, summaries, fulls: restoredFulls(timeline) });
    // The revisions that were skipped by the restore that began this timeline, and by the restores within it.
    const skipped = [forkOriginOf(timeline) ?? [], raisesOf(timeline).map(({ origin }) => origin)]
      .flat()
      .flatMap(({ revision, startsAt }) => (startsAt > revision ? [{ first: revision + 1, last: startsAt }] : []));
    parts.push({
      ...read,
      unread: read.unread.flatMap((one) => (one.damaged === undefined ? without(one, skipped) : [one])),
    });
  }
  return {
    summaries: parts.flatMap(({ summaries }) => summaries),
    unread: parts.flatMap(({ unread }) => unread),
    deltaBytes: parts.reduce((sum, { deltaBytes }) => sum + deltaBytes, 0),
  };
}

/** Returns the first full snapshot after each restore. */
function restoredFulls(timeline: TimelineInventory): TimelineInventory['fulls'] {
  // Every timeline but the first begins with a restore. `raisesOf` returns the restores within a timeline.
  return [...timeline.fulls.slice(0, timeline.timeline > 1 ? 1 : 0), ...raisesOf(timeline).map(({ full }) => full)];
}

/**
 * Returns the first revision that may have been captured at or after `timeMs`, for a cluster with several timelines. It searches the newest
 * timeline that had begun by that time.
 */
function firstRevisionInLineage(stretches: readonly Stretch[], timeMs: number): Revision {
  const begun = stretches.findLast(({ timeline }) => (timeline.fulls[0]?.createdAtMs ?? Infinity) < timeMs);
  const { timeline, to } = begun ?? stretches[0]!;
  return Math.min(firstRevisionSince(timeline, timeMs), to + 1);
}

/** Returns two ids for a removal, because two sources may agree on only its start or only its end. */
function removalIds({ removal: { key, began, ended = began } }: SummaryRemoval): string[] {
  return [`${began} ${key}`, `${ended} ${key}`];
}

/** Returns the first revision that may have been captured at or after a time. */
function firstRevisionSince({ deltas, fulls }: TimelineInventory, timeMs: number): Revision {
  let first = Math.min(deltas[0]?.first ?? Infinity, (fulls[0]?.revision ?? Infinity) + 1);
  for (const { last, lastObservedMs } of deltas) {
    if (lastObservedMs > 0 && lastObservedMs < timeMs) first = Math.max(first, last + 1);
  }
  for (const { revision, createdAtMs } of fulls) if (createdAtMs < timeMs) first = Math.max(first, revision + 1);
  return first;
}

function newestRevision({ deltas, fulls }: TimelineInventory): Revision {
  return deltas.reduce((newest, { last }) => Math.max(newest, last), fulls.at(-1)?.revision ?? 0);
}
