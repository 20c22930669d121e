import type { Inventory, ObjectStore, OpenDeltaOptions, Revision, TimelineInventory } from '@etcd-ops/core';
import type { ChangeSummary } from './change-summary.ts';
import { KnownRegistries } from './known-registries.ts';
import { deletionWithId, listDeletions, revisionOfId, type ListedDeletion } from './list-deletions.ts';
import { readChanges, type ReadChangesOptions, type Span, type UnreadSpan } from './read-changes.ts';
import { removalsOf, type SummaryRemoval } from './summary-removals.ts';

/** Read before the wanted time, because a deletion may have begun there. */
const LOOK_BACK_MS = 15 * 60_000;
/** Read after the beginning of one deletion, and again as long as it goes on. */
const LOOK_AHEAD_MS = 60 * 60_000;

export interface RecentOptions extends Pick<ReadChangesOptions, 'identities' | 'signal' | 'timeline' | 'onBytes'> {
  /** Prefixes of API servers, besides those that the data shows. */
  registryPrefixes?: readonly string[] | undefined;
  /** Routine is in no summary, so all deltas are read. */
  withRoutine?: boolean | undefined;
}

export interface RecentDeletions {
  /** Newest first. */
  deletions: ListedDeletion[];
  /** The prefixes of API servers that the data shows. */
  registries: string[];
  unread: UnreadSpan[];
  deltaBytes: number;
}

/**
 * Lists the deletions that began at or after a time.
 * @throws EtcdOpsError as `readChanges`.
 */
export async function deletionsSince(
  store: ObjectStore,
  inventory: Inventory,
  options: RecentOptions & { sinceMs: number },
): Promise<RecentDeletions> {
  const { timeline, sinceMs } = options;
  const span = { first: firstAfter(timeline, sinceMs - LOOK_BACK_MS), last: newestOf(timeline) };
  const found = await deletionsIn(store, inventory, span, options);
  const first = firstAfter(timeline, sinceMs);
  return {
    ...found,
    deletions: found.deletions.filter(({ time, revision }) => (time ? time.ms >= sinceMs : revision >= first - 1)),
    unread: found.unread.filter(({ last }) => last >= first),
  };
}

/**
 * Returns the deletion that has an id, in the given timeline or else in any.
 * @throws EtcdOpsError as `readChanges`.
 */
export async function findDeletionById(
  store: ObjectStore,
  inventory: Inventory,
  id: string,
  options: OpenDeltaOptions & { timeline?: number | undefined; registryPrefixes?: readonly string[] | undefined },
): Promise<{ deletion: ListedDeletion; timeline: number } | undefined> {
  const revision = revisionOfId(id);
  if (revision === undefined) return undefined;
  const wanted = inventory.timelines.filter(({ timeline }) => (options.timeline ?? timeline) === timeline);
  for (const withRoutine of [false, true]) {
    for (const timeline of wanted.toReversed()) {
      const deletion = await findAround(store, inventory, { id, revision }, { ...options, timeline, withRoutine });
      if (deletion !== undefined) return { deletion, timeline: timeline.timeline };
    }
  }
  return undefined;
}

async function findAround(
  store: ObjectStore,
  inventory: Inventory,
  { id, revision }: { id: string; revision: Revision },
  options: RecentOptions,
): Promise<ListedDeletion | undefined> {
  const { timeline } = options;
  const newest = newestOf(timeline);
  if (revision > newest + 1) return undefined;
  const holders = timeline.deltas.filter(({ first, last }) => first <= revision && revision <= last);
  const seenMs = Math.min(...holders.map(({ lastObservedMs }) => lastObservedMs));
  // Where only a pin keeps the state before it, its deltas are gone and its summary is left.
  const first = holders.length === 0 ? revision : Math.min(revision, firstAfter(timeline, seenMs - LOOK_BACK_MS));
  for (let aheadMs = LOOK_AHEAD_MS; ; aheadMs *= 2) {
    const lastWithin = (ms: number): Revision => Math.max(revision, firstAfter(timeline, seenMs + ms) - 1);
    const last = holders.length === 0 ? revision : lastWithin(aheadMs);
    const { deletions } = await deletionsIn(store, inventory, { first, last }, options);
    const found = deletionWithId(deletions, id, timeline.timeline);
    if (found === undefined || found.lastRevision <= lastWithin(aheadMs / 2)) return found;
    if (holders.length === 0 || last >= newest) return found;
  }
}

async function deletionsIn(
  store: ObjectStore,
  inventory: Inventory,
  span: Span,
  options: RecentOptions,
): Promise<RecentDeletions> {
  const { summaries, unread, deltaBytes } = await readChanges(store, span, {
    ...options,
    summaries: inventory.summaries,
  });
  const all = options.withRoutine === true ? await readChanges(store, span, { ...options, summaries: [] }) : undefined;
  const learned = [...new Set([...summaries, ...(all?.summaries ?? [])].flatMap(({ registries }) => registries))];
  const registries = new KnownRegistries([...learned, ...(options.registryPrefixes ?? [])]);
  const list = (removals: readonly SummaryRemoval[], from: readonly ChangeSummary[]): Promise<ListedDeletion[]> =>
    listDeletions(removals, {
      timeline: options.timeline.timeline,
      times: new Map(from.flatMap(({ times }) => [...times])),
    });
  const commanded = (await list(removalsOf(summaries, registries), summaries)).filter(({ isRoutine }) => !isRoutine);
  if (all === undefined) return { deletions: commanded, registries: learned, unread, deltaBytes };
  // Summaries know more than the rows do, so whatever they do not call a command is routine.
  const known = new Set(commanded.flatMap(({ removals }) => removals.flatMap(namesOf)));
  const rest = removalsOf(all.summaries, registries).filter((one) => !namesOf(one).some((name) => known.has(name)));
  const routine = (await list(rest, all.summaries)).map((deletion) => ({ ...deletion, isRoutine: true }));
  return {
    deletions: [...commanded, ...routine].toSorted((left, right) => right.revision - left.revision),
    registries: learned,
    unread: all.unread,
    deltaBytes: deltaBytes + all.deltaBytes,
  };
}

function namesOf({ removal: { key, began, ended = began } }: SummaryRemoval): string[] {
  return [`${began} ${key}`, `${ended} ${key}`];
}

/** Returns the first revision that may have been seen at or after a time. */
function firstAfter({ deltas, fulls }: TimelineInventory, timeMs: number): Revision {
  let first = Math.min(deltas[0]?.first ?? Infinity, (fulls[0]?.revision ?? Infinity) + 1);
  for (const { last, lastObservedMs } of deltas) {
    if (lastObservedMs > 0 && lastObservedMs < timeMs) first = Math.max(first, last + 1);
  }
  for (const { revision, createdAtMs } of fulls) if (createdAtMs < timeMs) first = Math.max(first, revision + 1);
  return first;
}

function newestOf({ deltas, fulls }: TimelineInventory): Revision {
  return deltas.reduce((newest, { last }) => Math.max(newest, last), fulls.at(-1)?.revision ?? 0);
}
