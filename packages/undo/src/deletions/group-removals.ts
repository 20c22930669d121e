import type { Revision } from '@etcd-ops/core';
import type { DeletedKey, Deletion, Removal, RevisionTime } from './deletion-types.ts';
import { DELETION_GAP_MS } from './revision-times.ts';

/**
 * If the revisions have no recorded times, two batches of removed keys can belong to one deletion only if they are at most this many
 * revisions apart.
 */
const UNTIMED_GAP_REVISIONS = 100;

/**
 * The removal of one key, with its root cause. The root cause is the removal of the key's namespace, CRD or owner, or else this removal
 * itself.
 */
export interface CausedRemoval {
  removal: Removal;
  root: Removal;
}

/** Removed keys whose root causes, such as the deletion of a namespace, all began in the same revision. */
export interface DeletionBatch {
  revision: Revision;
  removals: CausedRemoval[];
}

export type TimeOf = (revision: Revision) => Promise<RevisionTime | undefined>;

/** Groups removed keys into batches by the revision at which their root cause began, newest first. */
export function groupIntoBatches(removals: readonly CausedRemoval[]): DeletionBatch[] {
  const batches: DeletionBatch[] = [];
  // Sort the removals instead of grouping them in a map. A map of arrays would need several times the memory, because most batches have
  // only one removal and growing arrays reserve spare capacity.
  for (const one of removals.toSorted((left, right) => right.root.began - left.root.began)) {
    const last = batches.at(-1);
    if (last?.revision === one.root.began) last.removals.push(one);
    else batches.push({ revision: one.root.began, removals: [one] });
  }
  return batches;
}

/**
 * Returns the lease whose expiry could have removed this batch of keys. An expiry always appears as a single batch, because etcd removes
 * all keys of a lease in one transaction.
 */
export function endedLease({ removals }: DeletionBatch): bigint | undefined {
  const { lease } = removals[0]!.root;
  return lease !== 0n && removals.every(({ root }) => root.lease === lease && root.object === undefined)
    ? lease
    : undefined;
}

/**
 * Builds a deletion, which is everything that one command removed, possibly over many revisions. It starts from the newest batch of
 * removals, and prepends earlier batches as long as they are close in time.
 */
export class DeletionBuilder {
  readonly #timeOf: TimeOf;
  /** The batches of removed keys in this deletion, newest first. */
  readonly #batches: DeletionBatch[] = [];
  readonly #keys = new Set<string>();
  /** The newest revisions at which a root cause in this deletion was created, and last written. */
  #lastCreated = 0;
  #lastWritten = 0;
  #isGuessed = false;

  constructor(last: DeletionBatch, timeOf: TimeOf) {
    this.#timeOf = timeOf;
    this.#add(last);
  }

  get first(): DeletionBatch {
    return this.#batches.at(-1)!;
  }

  /** Adds the batch `earlier` to this deletion if the same command removed the keys of both. Returns whether the batch was added. */
  async tryPrepend(earlier: DeletionBatch): Promise<boolean> {
    if (!this.#mayPrepend(earlier)) return false;
    const laterTime = await this.#timeOf(this.first.revision);
    return this.#prependIfClose(earlier, await this.#timeOf(earlier.revision), laterTime);
  }

  /**
   * The synchronous form of `tryPrepend`, for use when the timestamps of the revisions are already in memory. This form is faster for work
   * queues, in which every deleted key is a separate batch.
   */
  tryPrependSync(earlier: DeletionBatch, times: ReadonlyMap<Revision, RevisionTime>): boolean {
    return (
      this.#mayPrepend(earlier) &&
      this.#prependIfClose(earlier, times.get(earlier.revision), times.get(this.first.revision))
    );
  }

  async finish(dependentsOf: (removal: Removal) => readonly Removal[]): Promise<Deletion> {
    const { first } = this;
    const revision = first.revision - 1;
    const members: DeletedKey[] = [];
    const dependents = new Map<string, DeletedKey>();
    let lastRevision = 0;
    // Each key is restored as it was before its deletion began, without the changes that controllers made during finalization.
    const toDeletedKey = ({ key, written }: Removal, root: Removal): DeletedKey => ({
      key,
      revision: written > revision ? root.began - 1 : revision,
    });
    for (const { removals } of this.#batches) {
      for (const { removal, root } of removals) {
        members.push(toDeletedKey(removal, root));
        for (const dependent of dependentsOf(removal)) dependents.set(dependent.key, toDeletedKey(dependent, root));
        lastRevision = Math.max(lastRevision, removal.ended ?? removal.began);
      }
    }
    const time = await this.#timeOf(first.revision);
    return {
      kind: this.#kind(),
      revision,
      lastRevision,
      // Infinity marks a revision of the live cluster that is newer than the backups, and so has no recorded time.
      time: time?.ms === Infinity ? undefined : time,
      firstKey: first.removals[0]!.root.key,
      members,
      dependents: [...dependents.values()],
      isGuessed: this.#isGuessed,
    };
  }

  #kind(): Deletion['kind'] {
    if (this.#batches.every((batch) => endedLease(batch) !== undefined)) return 'lease';
    if (this.#batches.length > 1) return 'series';
    const isOneObject = rootCount(this.first) === 1 && this.first.removals[0]!.root.object !== undefined;
    return isOneObject ? 'object' : 'transaction';
  }

  /**
   * Returns whether the command that made this deletion could also have removed an earlier batch of keys. A command can remove only keys
   * that existed when the command began, and cannot remove a key twice.
   */
  #mayPrepend({ revision, removals }: DeletionBatch): boolean {
    return this.#lastCreated <= revision && !removals.some(({ removal }) => this.#keys.has(removal.key));
  }

  #prependIfClose(
    earlier: DeletionBatch,
    time: RevisionTime | undefined,
    laterTime: RevisionTime | undefined,
  ): boolean {
    const isSame = isCloseInTime(time, laterTime) ?? this.#guess(earlier);
    if (isSame) this.#add(earlier);
    return isSame;
  }

  #add(batch: DeletionBatch): void {
    this.#batches.push(batch);
    for (const { removal, root } of batch.removals) {
      this.#keys.add(removal.key);
      this.#lastCreated = Math.max(this.#lastCreated, root.created);
      this.#lastWritten = Math.max(this.#lastWritten, root.written);
    }
  }

  /**
   * Guesses whether one command removed two batches of keys, if their revisions have no recorded times. The answer is yes if each batch has
   * a single root cause, their revisions are close, and the keys were not changed in between.
   */
  #guess(earlier: DeletionBatch): boolean {
    this.#isGuessed = true;
    if (this.first.revision - earlier.revision > UNTIMED_GAP_REVISIONS) return false;
    return this.#lastWritten < earlier.revision && [earlier, this.first].every(hasSingleNonNamespaceRoot);
  }
}

/**
 * Returns whether two revisions were written close enough in time to belong to one deletion. Returns undefined if their recorded times are
 * too imprecise to decide.
 */
function isCloseInTime(earlier: RevisionTime | undefined, later: RevisionTime | undefined): boolean | undefined {
  if (later === undefined || earlier === undefined) return undefined;
  // A revision was written between `earliestMs` and `ms`, and `isClose` means that this interval is short.
  if ((later.earliestMs ?? 0) - earlier.ms > DELETION_GAP_MS) return false;
  return later.isClose && earlier.isClose ? true : undefined;
}

function rootCount({ removals }: DeletionBatch): number {
  return new Set(removals.map(({ root }) => root)).size;
}

function hasSingleNonNamespaceRoot(batch: DeletionBatch): boolean {
  return rootCount(batch) === 1 && batch.removals[0]!.root.object?.location.kind !== 'Namespace';
}
