import {
  latin1KeyText,
  openStoredDelta,
  type Identities,
  type Inventory,
  type ObjectStore,
  isEtcdOpsError,
} from '@etcd-ops/core';
import type { Activity } from '../schemas/timeline.ts';
import type { Selection } from '../schemas/moments.ts';
import { commonFolder, deletionsSince, isContainer, type ListedDeletion } from '@etcd-ops/undo/deletions';

type Timeline = Inventory['timelines'][number];
type Burst = Activity['bursts'][number];

/**
 * A deletion gets a label in the chart if it removed at least this many keys. The limit exists because many programs delete single keys all
 * the time. Smaller deletions are labelled only if the chart has hardly any other deletions.
 */
const KEYS_MIN = 10;
const FEW_DELETIONS = 3;
const LABELS_MAX = 5;
/** If a deletion removed more keys than this, the console selects them for an undelete by namespace or folder, instead of one by one. */
const NAMED_KEYS_MAX = 20;
/** Maximum number of keys that `selectionSchema` accepts. */
const SELECTED_KEYS_MAX = 1_000;
/** How far past the end of the time span to read, because a deletion that begins inside the span may end after it. */
const LOOK_AHEAD_MS = 15 * 60_000;

interface Reading {
  store: ObjectStore;
  identities: Identities | undefined;
}

/**
 * Returns the largest of the deletions that `etcd-ops deleted` lists for a time span. The console shows them as labels ("bursts") on its
 * activity chart. A deleted namespace or CRD always counts as large.
 */
export async function largeDeletions(
  inventory: Inventory,
  timelines: readonly Timeline[],
  { fromMs, toMs }: { fromMs: number; toMs: number },
  reading: Reading,
): Promise<Burst[]> {
  const inSpan: { deletion: ListedDeletion; timeline: Timeline }[] = [];
  for (const timeline of timelines) {
    const search = {
      timeline: cutOffAfter(timeline, toMs + LOOK_AHEAD_MS),
      identities: reading.identities,
      sinceMs: fromMs,
    };
    const { deletions } = await deletionsSince(reading.store, inventory, search).catch((error: unknown) => {
      // If the time range has too many deletions, the chart has no labels. The labels appear when the user picks a shorter range.
      if (isEtcdOpsError(error, 'LIMIT_EXCEEDED')) return { deletions: [] };
      throw error;
    });
    for (const deletion of deletions) {
      if (deletion.time !== undefined && deletion.time.ms < toMs) inSpan.push({ deletion, timeline });
    }
  }
  const isLarge = ({ removals }: ListedDeletion): boolean =>
    removals.length >= KEYS_MIN || isContainer(removals[0]!.root.object?.location);
  const largest = inSpan
    .filter(({ deletion }) => inSpan.length <= FEW_DELETIONS || isLarge(deletion))
    .toSorted((left, right) => right.deletion.removals.length - left.deletion.removals.length)
    .slice(0, LABELS_MAX);
  return await Promise.all(
    largest.map(async ({ deletion, timeline }): Promise<Burst> => {
      const beganMs = deletion.time!.ms;
      const endedMs = (await readObservedMs(timeline, deletion.lastRevision, reading)) ?? beganMs;
      return {
        time: new Date(beganMs).toISOString(),
        deletion: deletion.id,
        seconds: Math.max(0, endedMs - beganMs) / 1_000,
        deletes: deletion.removals.length,
        ...describeBurst(deletion),
        before: { timeline: timeline.timeline, revision: deletion.revision },
      };
    }),
  );
}

/** Cuts off the timeline shortly after a given time, so that a query about last week does not read all later deltas. */
function cutOffAfter(timeline: Timeline, timeMs: number): Timeline {
  // The last revision of the first delta that reaches `timeMs`, or Infinity if no delta does.
  const lastRevision = timeline.deltas.reduce(
    (least, delta) => (delta.lastObservedMs >= timeMs ? Math.min(least, delta.last) : least),
    Infinity,
  );
  return {
    ...timeline,
    deltas: timeline.deltas.filter(({ first }) => first <= lastRevision),
    fulls: timeline.fulls.filter(({ revision }) => revision <= lastRevision),
  };
}

/**
 * Returns the folder or namespace of the deleted keys, and the key selection that an undelete needs to restore them. The `root` of a
 * removed key is the object whose deletion caused the key's removal, such as the Deployment of a Pod.
 */
function describeBurst({ removals }: ListedDeletion): Pick<Burst, 'under' | 'namespace' | 'select'> {
  const { root } = removals[0]!;
  const { kind, name, namespace: rootNamespace } = root.object?.location ?? {};
  const removedKeys = [...new Set(removals.map(({ removal }) => removal.key))];
  const under = latin1KeyText(commonFolder(removedKeys));
  // A CRD has no single namespace, because its objects may be in any of them.
  const namespace = kind === 'Namespace' ? name : isContainer(root.object?.location) ? undefined : rootNamespace;
  // Controllers recreate an object's dependents, so restoring the root objects is enough. The exception is a namespace or CRD, whose
  // contents must be restored too.
  const keysToRestore = isContainer(root.object?.location)
    ? removedKeys
    : [...new Set(removals.map((one) => one.root.key))];
  const isPlainFolder = root.object === undefined && under !== '';
  // Without a common namespace or folder, a prefix could select unrelated keys, so as many keys as possible are named one by one.
  const isWholeScope =
    kind === 'Namespace' ||
    keysToRestore.length > (namespace !== undefined || isPlainFolder ? NAMED_KEYS_MAX : SELECTED_KEYS_MAX);
  const byScope: Selection = namespace === undefined ? { prefix: under } : { namespace };
  const byKey: Selection =
    keysToRestore.length === 1 ? { key: latin1KeyText(keysToRestore[0]!) } : { keys: keysToRestore.map(latin1KeyText) };
  return { under, ...(namespace === undefined ? {} : { namespace }), select: isWholeScope ? byScope : byKey };
}

/** Returns when a revision was captured, or undefined if no delta contains it. */
async function readObservedMs(
  { deltas }: Timeline,
  revision: number,
  { store, identities }: Reading,
): Promise<number | undefined> {
  const delta = deltas.findLast(({ first, last }) => first <= revision && revision <= last);
  const times = await (delta && (await openStoredDelta(store, delta, { identities })).times());
  return times?.find((time) => time.revision >= revision)?.observedMs;
}
