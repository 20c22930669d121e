import { DamagedObjectError } from '../../base/damaged-object.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { Inventory } from '../../repository/inventory.ts';
import type { RestorePlan } from '../../repository/planning/plan-restore.ts';
import { deltasNotInDoubt } from '../../repository/proofs/proof-doubts.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { KeyChange } from './changes.ts';
import { changesOfDeltas } from './changes-of-deltas.ts';
import { changesOfMoments } from './changes-of-moments.ts';
import type { Moment, MomentFacts } from './moment.ts';
import { selectedMoment, spanOf, type KeySelection } from './selected-moment.ts';

export type ComparedSide = Pick<MomentFacts, 'revision' | 'timeline' | 'observedMs'>;

/** The differences between two states of a cluster. `moments` is absent if the changes came from deltas alone, so no state was opened. */
export interface Comparison {
  before: ComparedSide;
  after: ComparedSide;
  changes: AsyncIterable<KeyChange> | Iterable<KeyChange>;
  moments?: { before: Moment; after: Moment };
  /**
   * If the cluster was restored between the two states, additional pairs of states are compared to find the changes from before each
   * restore. This map holds those pairs. Its keys are the numbers of the timelines that the restores ended.
   */
  earlierMoments?: ReadonlyMap<number, Comparison['moments']>;
}

/** Returns the two states of the cluster that were compared to find this change. */
export function momentsOf({ moments, earlierMoments }: Comparison, { timeline }: KeyChange): Comparison['moments'] {
  return timeline === undefined ? moments : earlierMoments?.get(timeline);
}

export interface CompareStatesOptions {
  store: ObjectStore;
  inventory: Inventory;
  /** The restore plan for the earlier state. It is undefined for a state outside the repository, such as the running cluster. */
  before: RestorePlan | undefined;
  after: RestorePlan | undefined;
  /** Opens one of the two states. The caller closes it after reading the changes. */
  open: (plan: RestorePlan | undefined) => Promise<Moment>;
  selection: KeySelection;
  /** True if the caller also reads the changed values, which requires opening both states. */
  values: boolean;
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
  onBytes?: ((bytesDone: number, bytesTotal: number) => void) | undefined;
}

/**
 * Compares two states of a cluster. If both are revisions of the same timeline, the deltas between them contain all changes. Otherwise both
 * states are opened and compared key by key.
 */
export async function compareStates(options: CompareStatesOptions): Promise<Comparison> {
  const { before, after, selection, open } = options;
  const fromDeltas = await compareByDeltas(options);
  if (fromDeltas !== undefined && !options.values) return fromDeltas;
  // Open the later state first, because its revision history usually contains the earlier state as well.
  const later = await open(after);
  const earlier = await open(before);
  if (fromDeltas !== undefined) return { ...fromDeltas, moments: { before: earlier, after: later } };
  const isOneHistory = before !== undefined && after !== undefined && isOfOneHistory(before, after);
  return compareMoments(earlier, later, { selection, isOneHistory });
}

/** Compares two states by the deltas between them. Returns undefined unless intact deltas lead from the earlier to the later one. */
async function compareByDeltas(options: CompareStatesOptions): Promise<Comparison | undefined> {
  const { before, after, selection, inventory, store, identities, signal, onBytes } = options;
  if (before === undefined || after === undefined) return undefined;
  if (!isOfOneHistory(before, after) || before.revision > after.revision) return undefined;
  try {
    const changes = await changesOfDeltas({
      store,
      identities,
      signal,
      onBytes,
      from: before.revision,
      to: after.revision,
      deltas: deltasNotInDoubt(inventory, before.timeline),
      range: spanOf(selection),
      isSelected: selection.isSelected,
    });
    return changes && { before: sideOf(before), after: sideOf(after), changes };
  } catch (error) {
    // A delta is damaged. Returning undefined makes the caller restore both states instead, which may be possible without that delta.
    if (error instanceof DamagedObjectError) return undefined;
    throw error;
  }
}

/** Compares the selected keys of two states that are already open. */
export function compareMoments(
  before: Moment,
  after: Moment,
  { selection, isOneHistory }: { selection: KeySelection; isOneHistory: boolean },
): Comparison {
  const [selectedBefore, selectedAfter] = [selectedMoment(before, selection), selectedMoment(after, selection)];
  const changes = changesOfMoments(selectedBefore, selectedAfter, { isOneHistory });
  return { before: before.facts, after: after.facts, changes, moments: { before, after } };
}

function isOfOneHistory(one: RestorePlan, other: RestorePlan): boolean {
  return one.timeline === other.timeline && one.history?.id === other.history?.id;
}

function sideOf({ revision, timeline, latestObservedMs }: RestorePlan): ComparedSide {
  return { revision, timeline, ...(latestObservedMs === undefined ? {} : { observedMs: latestObservedMs }) };
}
