import type { AlarmSettings, DeletionWatch } from '@etcd-ops/bus';
import type { Clock } from '@etcd-ops/core';
import {
  CREATION_BYTES,
  isContainer,
  isTransient,
  KnownRegistries,
  listDeletions,
  removalsOf,
  type ChangeSummary,
  type KeyEvent,
  type ListedDeletion,
  type SummaryRemoval,
} from '@etcd-ops/undo/deletions';
import type { Accident } from './accident.ts';
import type { ClusterReads } from './cluster-reads.ts';
import { confirmSuspects } from './confirm-suspects.ts';
import { explainRemovals } from './explain-removals.ts';
import { findAccidents } from './find-accidents.ts';
import { findScalings } from './find-scalings.ts';
import { findHiddenMarks } from './hidden-marks.ts';
import { IgnoredNames } from './ignored-names.ts';
import { noteEnds } from './join-accidents.ts';
import { YOUNG_MS } from './read-objects.ts';

/**
 * Limits on how many consecutive deltas without deletions share one summary. A summary lets commands list deletions without scanning the
 * deltas. The shared summary is uploaded when one of these limits is reached. Until then, commands have to scan those deltas.
 */
const PENDING_DELTAS_MAX = 30;
const PENDING_BYTES_MAX = 8 * 1024 * 1024;
const PENDING_CREATIONS_MAX = 512;
/** How long cascading deletions are expected. Kubernetes' garbage collector acts within seconds, and a Pod takes 30 s to stop. */
const CASCADE_MS = 60_000;
const TERMINATING_MAX = 100;
const MILESTONE_GAP_MS = 5 * 60_000;
/** Maximum number of events that the scanner keeps from one delta. Each event uses about 1 kB of memory until the review ends. */
export const EVENTS_MAX = 20_000;

export interface ReviewContext {
  cluster: ClusterReads;
  settings: AlarmSettings;
  clock: Pick<Clock, 'now' | 'sleep'>;
}

export interface ReviewedDelta {
  timeline: number;
  changes: ChangeSummary;
  /** The size of the changes in the delta. */
  bytes: number;
  observedMs: number;
}

export interface Review {
  /** The detection state to carry to the next delta. */
  watch: DeletionWatch;
  /** An index with which commands list deletions without scanning the deltas. It must be uploaded before `watch` is saved. */
  summary: ChangeSummary | undefined;
  /** The deletions that should raise an alarm. */
  accidents: Accident[];
  deletions: ListedDeletion[];
}

/** Returns the detection state at the start of a delta. A gap or a new timeline resets all but the alarms and the API servers' prefixes. */
export function watchBefore(stored: DeletionWatch | undefined, timeline: number, first: number): DeletionWatch {
  if (stored?.timeline === timeline && stored.revision >= first - 1) return stored;
  const { registries = [], alarms = [], unreported } = stored ?? {};
  return {
    version: 1,
    timeline,
    revision: first - 1,
    observedMs: 0,
    registries,
    cascadeUntilMs: 0,
    terminating: [],
    open: [],
    tallies: [],
    alarms,
    ...(unreported && { unreported }),
  };
}

/**
 * Finds the deletions in a delta, and decides what to upload and what to report, without writing anything. A *removal* is one deleted key,
 * and a *deletion* is all removals that one action caused. A routine deletion, such as a lease expiry, raises no alarm. A *mark* is the
 * write that sets the deletionTimestamp of a namespace or CRD (a container). The mark is hidden if the value is encrypted.
 */
export async function reviewChanges(
  before: DeletionWatch,
  delta: ReviewedDelta,
  context: ReviewContext,
): Promise<Review> {
  const { cluster, settings } = context;
  const { timeline, changes, observedMs } = delta;
  // Step 1: complete the delta's events with what only the cluster knows, and with the marks that encryption hides.
  const registries = new KnownRegistries([...before.registries, ...changes.registries]);
  const terminatingKeys = before.terminating.map(({ key }) => key);
  const relevantEvents = withoutExpiredEvents(before, changes.events, registries.learned);
  const { writes, ownedKinds } = await explainRemovals(relevantEvents, {
    cluster,
    registries,
    terminating: terminatingKeys,
  });
  const hidden = await confirmSuspects(findHiddenMarks(before, delta, { earlier: writes }), context);
  const events = [...hidden.marks.map(markOf), ...writes, ...relevantEvents];
  const times = hidden.marks.length === 0 ? changes.times : new Map(changes.times);
  for (const { revision, atMs: ms } of hidden.marks) times.set(revision, { ms, earliestMs: ms, isClose: true });
  // Step 2: group the events into deletions. Containers that were already terminating explain the removal of their contents.
  const earlierMarks = events.length === 0 ? [] : before.terminating.map(markOf);
  const removals = removalsOf([{ ...changes, events: [...earlierMarks, ...events] }], registries);
  const deletions = await listDeletions(removals, { timeline, times });
  const revealed = new Set(hidden.marks.map(({ key }) => key));
  // Step 3: find the accidents. The oldest milestone (a revision with its time) within `YOUNG_MS` shows which objects are recent.
  const milestones = (before.milestones ?? []).filter(({ atMs }) => observedMs - atMs < YOUNG_MS);
  if (observedMs - (milestones.at(-1)?.atMs ?? 0) >= MILESTONE_GAP_MS) {
    milestones.push({ revision: changes.last, atMs: observedMs });
  }
  const deltaFacts = { times, observedMs, ownedKinds, revealed, omitted: changes.omitted };
  const { accidents, open, tallies } = settings.enabled
    ? await findAccidents(deletions, before, {
        ...context,
        ...deltaFacts,
        youngAfter: milestones[0]?.revision ?? Infinity,
      })
    : { accidents: [], open: [], tallies: [] };
  // Step 4: build the summary and the next state. A deliberate deletion of an object may cause others for `CASCADE_MS`.
  const isNewObject = ({ root }: SummaryRemoval): boolean => root.object !== undefined && root.began >= changes.first;
  const hasCascade = deletions.some(({ isRoutine, removals: own }) => !isRoutine && own.some(isNewObject));
  const cascadeUntilMs = hasCascade ? observedMs + CASCADE_MS : before.cascadeUntilMs;
  const kept = keptEvents(events, deletions, {
    isCascade: before.observedMs < cascadeUntilMs && cascadeUntilMs > 0,
  });
  const { pending: _pending, suspects: _suspects, ...unchangedState } = before;
  const { summary, pending } = summarize(before, delta, { ...kept, times, registries: registries.learned });
  const terminating = removals
    .filter(({ removal }) => isContainer(removal.object?.location) && removal.ended === undefined)
    .map(({ removal }) => ({ key: removal.key, revision: removal.began }))
    .toSorted((left, right) => left.revision - right.revision);
  const watch = {
    ...unchangedState,
    revision: changes.last,
    observedMs,
    registries: registries.learned,
    ...(pending && { pending }),
    cascadeUntilMs,
    milestones,
    terminating: events.length === 0 ? before.terminating : terminating.slice(-TERMINATING_MAX),
    ...(hidden.suspects.length > 0 && { suspects: hidden.suspects }),
    open,
    tallies,
    alarms: noteEnds(before.alarms, deletions),
  };
  const ignored = new IgnoredNames(settings.ignore);
  const scalings = settings.enabled ? await findScalings(delta, { cluster, ignored, registries }) : [];
  return { watch, summary, accidents: accidents.concat(scalings), deletions };
}

/** Drops the deletions of Kubernetes Events, which make up most deleted keys. They are kept only if their namespace is being deleted. */
function withoutExpiredEvents(
  { terminating, suspects = [] }: DeletionWatch,
  events: readonly KeyEvent[],
  registries: readonly string[],
): readonly KeyEvent[] {
  const mayBeNamespaceContent =
    terminating.length + suspects.length > 0 || events.some(({ key }) => key.includes('/namespaces/'));
  if (mayBeNamespaceContent) return events;
  const known = new Set(registries);
  return events.filter(({ key, write }) => {
    const prefixEnd = key.indexOf('/events/');
    return prefixEnd === -1 || write !== undefined || !known.has(key.slice(0, prefixEnd));
  });
}

/**
 * Builds a placeholder event for a write that set a deletionTimestamp. It is used if the written value is encrypted, or if the write is in
 * an earlier delta. Only the field `isBeingDeleted` has a real value.
 */
function markOf({ key, revision }: DeletionWatch['terminating'][number]): KeyEvent {
  const lifecycle = { uid: '', ownerUids: [], hasController: false, isBeingDeleted: true };
  return { key, revision, write: { created: 0, lease: 0n, lifecycle } };
}

interface Kept {
  events: KeyEvent[];
  /**
   * True if some deleted keys were recognised as routine, such as lease expiries, only by reading the running cluster. A summary must then
   * be uploaded, because the delta does not contain that information.
   */
  needsSummary: boolean;
}

/** Chooses the events for the summary. Routine deletions are dropped, unless a deletion in an earlier delta may have caused them. */
function keptEvents(
  events: readonly KeyEvent[],
  deletions: readonly ListedDeletion[],
  { isCascade }: { isCascade: boolean },
): Kept {
  if (deletions.every(({ isRoutine }) => !isRoutine)) return { events: [...events], needsSummary: false };
  const routine = new Set<string>();
  const deliberate = new Set<string>();
  let needsSummary = false;
  for (const { isRoutine, removals } of deletions) {
    for (const { key, object } of removals.map(({ removal }) => removal)) {
      const mayBeCascaded = isCascade && object !== undefined && !isTransient(object.location);
      (isRoutine && !mayBeCascaded ? routine : deliberate).add(key);
      // A routine deletion needs a summary unless the delta alone shows that it is routine.
      needsSummary ||=
        isRoutine &&
        (object === undefined || !object.isRoutine || ['jobs', 'apiservices'].includes(object.location.plural));
    }
  }
  return { events: events.filter(({ key }) => deliberate.has(key) || !routine.has(key)), needsSummary };
}

/** Returns the summary to upload. While deltas have no deletions, it returns their accumulated state as `pending` instead. */
function summarize(
  { pending: earlierPending }: DeletionWatch,
  { changes, bytes }: ReviewedDelta,
  { events: reviewed, needsSummary, times: allTimes, registries }: Kept & Pick<ChangeSummary, 'times' | 'registries'>,
): { summary?: ChangeSummary; pending?: DeletionWatch['pending'] } {
  // A summary of only a sample of a large deletion would be incomplete. Without a summary, commands scan the deltas.
  if (changes.omitted !== undefined) return {};
  const events = reviewed.concat(changes.queueTombstones ?? []);
  const first = earlierPending?.first ?? changes.first;
  const creations = Buffer.concat([Buffer.from(earlierPending?.creations ?? '', 'base64'), changes.creations]);
  const size = { deltas: (earlierPending?.deltas ?? 0) + 1, bytes: (earlierPending?.bytes ?? 0) + bytes };
  const isDue =
    size.deltas >= PENDING_DELTAS_MAX ||
    size.bytes >= PENDING_BYTES_MAX ||
    creations.length > PENDING_CREATIONS_MAX * CREATION_BYTES;
  if (!isDue && !needsSummary && events.length === 0) {
    return { pending: { first, ...size, creations: creations.toString('base64') } };
  }
  const times: ChangeSummary['times'] = new Map();
  for (const { revision } of events) {
    const time = allTimes.get(revision);
    if (time !== undefined) times.set(revision, time);
  }
  return { summary: { first, last: changes.last, events, times, creations, registries } };
}
