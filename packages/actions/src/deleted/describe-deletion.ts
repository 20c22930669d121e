import type { DeletedList, ListedDeletionFacts } from '@etcd-ops/bus';
import { latin1KeyText, type PinRecord } from '@etcd-ops/core';
import {
  accidentId,
  joinParts,
  nameDeletion,
  type AccidentParts,
  type ListedDeletion,
  type SummaryRemoval,
} from '@etcd-ops/undo/deletions';

const EXAMPLES_MAX = 5;

interface Surroundings {
  /** All deletions, newest first, including those that are not shown. */
  all: readonly ListedDeletion[];
  /** The accidents. The deletions of an accident are its parts. */
  accidents: readonly AccidentParts[];
  /** The revision ranges that could not be read, so that their changes are unknown. */
  unread: DeletedList['gaps'];
  /** The number of the cluster's current timeline. */
  timeline: number;
  restorable: readonly { from: number; to: number }[];
  pins: readonly PinRecord[];
  namedKeysMax: number | undefined;
}

/**
 * Builds the entries that `etcd-ops deleted` lists: what each deletion removed, how many of its keys exist again, and the accident it
 * belongs to, if any.
 */
export async function describeDeletions(
  shown: readonly ListedDeletion[],
  { all, accidents, unread, timeline, restorable, pins, namedKeysMax }: Surroundings,
): Promise<ListedDeletionFacts[]> {
  // A key may have been deleted again later. Whether it exists now depends on its last removal.
  const lastRemovalByKey = new Map<string, SummaryRemoval>();
  for (const one of all.flatMap(({ removals }) => removals)) {
    if (one.removal.began > (lastRemovalByKey.get(one.removal.key)?.removal.began ?? 0)) {
      lastRemovalByKey.set(one.removal.key, one);
    }
  }
  const countsOf = (deletion: ListedDeletion): Pick<ListedDeletionFacts, 'keys' | 'lasting' | 'back' | 'state'> => {
    const lasting = lastingOf(deletion);
    const isBack = (one: SummaryRemoval): boolean =>
      (lastRemovalByKey.get(one.removal.key) ?? one).recreated !== undefined;
    const back = lasting.filter(isBack).length;
    // An unreadable revision after the deletion may have recreated or deleted the keys.
    const state = unread.some(({ last }) => last > deletion.revision) ? 'unknown' : stateOf(lasting, back);
    return { keys: deletion.removals.length, lasting: lasting.length, back, state };
  };
  const accidentByPart = new Map<ListedDeletion, NonNullable<ListedDeletionFacts['accident']>>();
  for (const parts of accidents.filter(({ length }) => length > 1)) {
    const whole = joinParts(parts);
    const time = new Date(whole.time!.ms).toISOString();
    const facts = { id: accidentId(whole.id), parts: parts.length, time, revision: whole.revision, ...countsOf(whole) };
    for (const part of parts) accidentByPart.set(part, facts);
  }
  return shown.map((deletion): ListedDeletionFacts => {
    const { id, time, kind, revision, lastRevision, isRoutine } = deletion;
    const accident = accidentByPart.get(deletion);
    const { until } = pins.find((pin) => pin.deletion === id) ?? {};
    return {
      id,
      // If the time is only an upper bound, it is reported as `before`.
      ...(time === undefined ? {} : { [time.isClose ? 'time' : 'before']: new Date(time.ms).toISOString() }),
      ...nameDeletion(deletion),
      kind,
      ...countsOf(deletion),
      examples: (namedKeysMax === undefined ? lastingOf(deletion) : deletion.removals)
        .slice(0, namedKeysMax ?? EXAMPLES_MAX)
        .map(({ removal }) => latin1KeyText(removal.key)),
      revision,
      lastRevision,
      ...(deletion.timeline === timeline ? {} : { timeline: deletion.timeline }),
      isRestorable: restorable.some(({ from, to }) => from <= revision && revision <= to),
      ...(isRoutine ? { isRoutine } : {}),
      ...(until === undefined || Date.parse(until) < Date.now() ? {} : { pinnedUntil: until }),
      ...(accident && { accident }),
    };
  });
}

/**
 * Returns the keys that a deletion removed, except objects that Kubernetes controllers routinely delete and replace. If the deletion
 * removed only routine objects, all of its keys are returned.
 */
function lastingOf({ removals, isRoutine }: ListedDeletion): readonly SummaryRemoval[] {
  return isRoutine ? removals : removals.filter(({ removal }) => removal.object?.isRoutine !== true);
}

function stateOf(lasting: readonly SummaryRemoval[], back: number): ListedDeletionFacts['state'] {
  if (back === lasting.length) return 'back';
  if (back > 0) return 'partly-back';
  // A removal that has neither ended nor been cancelled is still waiting for finalizers.
  return lasting.some(({ removal, recreated }) => (removal.ended ?? recreated) === undefined) ? 'deleting' : 'deleted';
}
