import type { Revision } from '@etcd-ops/core';
import type { RevisionTime } from './deletion-types.ts';
import type { ObjectLife } from './object-life.ts';

/** The facts about a write that help to explain the later deletion of its key. Of the value, only metadata such as uids is kept. */
export interface KeyWrite {
  created: Revision;
  /** The key's lease. It is 0n if the key had none, or if the lease outlived the key, and so cannot have caused its removal. */
  lease: bigint;
  /** Undefined for plain keys and encrypted objects. */
  lifecycle?: ObjectLife | undefined;
}

/** A tombstone, or an earlier write that helps to explain why the key was deleted. Keys are latin1 text. */
export interface KeyEvent {
  revision: Revision;
  key: string;
  /** The details of the write, or undefined if this event is a tombstone. */
  write?: KeyWrite | undefined;
  /** For an encrypted namespace or CRD, the size of its value. This field is not written to the stored summary. */
  hiddenBytes?: number | undefined;
}

/**
 * An index of the keys that were deleted or created in the revisions `first` to `last`. With it, deletions can be listed without reading
 * the deltas.
 */
export interface ChangeSummary {
  first: Revision;
  last: Revision;
  /** The tombstones, and the earlier writes that show why the keys were deleted. Such a write may precede the revision `first`. */
  events: KeyEvent[];
  /**
   * The deletions in folders where keys are created as fast as they are deleted, such as work queues. These deletions never raise an alarm.
   * They are kept out of `events` so that the check for mass deletions can skip them, which avoids most of its work on a cluster with work
   * queues. When the summary is stored, they are added to `events`.
   */
  queueTombstones?: KeyEvent[] | undefined;
  /** The times at which the revisions with tombstones and deletionTimestamps were captured. */
  times: Map<Revision, RevisionTime>;
  /** The hashes of the keys that were created, in entries of `CREATION_BYTES`. */
  creations: Buffer;
  /** Prefixes below which API servers keep their objects. */
  registries: string[];
  /**
   * Set if there were too many tombstones, so that `events` has only a sample. This maps each tombstone in `events` to the number of
   * tombstones that were omitted after it. A summary with only a sample is not written to the store.
   */
  omitted?: ReadonlyMap<string, number> | undefined;
}

/** The size of an entry of `creations`: the two 32-bit halves of a `KeyHash`, and the low 32 bits of the revision. */
export const CREATION_BYTES = 12;

export function isEmptySummary({ events, creations }: ChangeSummary): boolean {
  return events.length === 0 && creations.length === 0;
}

/** Merges summaries, which must be in the order of their revisions. */
export function joinSummaries(summaries: readonly ChangeSummary[]): ChangeSummary {
  return {
    first: summaries[0]!.first,
    last: summaries.at(-1)!.last,
    events: summaries.flatMap(({ events }) => events),
    times: new Map(summaries.flatMap(({ times }) => [...times])),
    creations: Buffer.concat(summaries.map(({ creations }) => creations)),
    registries: [...new Set(summaries.flatMap(({ registries }) => registries))],
  };
}

export function emptySummary(first: Revision, last: Revision): ChangeSummary {
  return { first, last, events: [], times: new Map(), creations: Buffer.alloc(0), registries: [] };
}
