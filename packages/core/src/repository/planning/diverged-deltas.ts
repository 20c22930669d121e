import { blaming, DamagedObjectError } from '../../base/damaged-object.ts';
import { isEtcdOpsError } from '../../base/errors.ts';
import { prefetch } from '../../base/prefetch.ts';
import { firstDifference } from '../../formats/delta/delta-digest.ts';
import type { DeltaReader } from '../../formats/delta/delta-reader.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { openStoredDelta, type OpenDeltaOptions } from '../delta-source.ts';
import type { DeltaEntry } from '../inventory.ts';
import { findOverlaps, type Overlap } from './overlaps.ts';

/** Two backups that should belong to the same history, but contain different changes. They first differ at `revision`. */
export interface Divergence {
  keys: [string, string];
  revision: number;
}

export type ReadOptions = Pick<OpenDeltaOptions, 'identities' | 'signal'>;

/** A delta up to this size is fetched with one request. */
const WHOLE_BYTES_MAX = 1024 * 1024;

/** Returns how much memory the comparison of two deltas holds. */
export function bytesToCompare(pair: Overlap): number {
  return pair.reduce((sum, { bytes }) => sum + Math.min(bytes, WHOLE_BYTES_MAX), 0);
}

/** Compares pairs of overlapping deltas, and returns the lowest revision at which two of them differ. */
export async function findDivergence(
  store: ObjectStore,
  overlaps: readonly Overlap[],
  readOptions: ReadOptions,
): Promise<Divergence | undefined> {
  let lowest: Divergence | undefined;
  const compare = async ([one, other]: Overlap, signal: AbortSignal): Promise<Divergence | undefined> => {
    const span = { from: Math.max(one.first, other.first), to: Math.min(one.last, other.last) };
    // This pair cannot lower the result.
    if (span.from >= (lowest?.revision ?? Infinity)) return undefined;
    const revision = await readIfPossible(store, one, { ...readOptions, signal }, (ours) =>
      readIfPossible(store, other, { ...readOptions, signal }, (theirs) => firstDifference(ours, theirs, span, signal)),
    );
    return revision === undefined ? undefined : { keys: [one.key, other.key], revision };
  };
  for await (const found of prefetch(overlaps, compare, { bytesOf: bytesToCompare, signal: readOptions.signal })) {
    if (found !== undefined && found.revision < (lowest?.revision ?? Infinity)) lowest = found;
  }
  return lowest;
}

/** Compares the deltas of one timeline that overlap in a range of revisions, and returns the lowest revision at which two differ. */
export async function findDivergenceIn(
  store: ObjectStore,
  deltas: readonly DeltaEntry[],
  span: { from: number; to: number },
  readOptions: ReadOptions,
): Promise<Divergence | undefined> {
  return await findDivergence(store, findOverlaps(deltas, span), readOptions);
}

/**
 * Reads a delta for the comparison, but skips a delta that is damaged, missing or encrypted with another key. Such a delta is no evidence
 * of a diverged history. A restore that needs it reports the error later.
 */
export async function readIfPossible<Result>(
  store: ObjectStore,
  delta: DeltaEntry,
  { identities, signal }: ReadOptions,
  read: (reader: DeltaReader) => Promise<Result>,
): Promise<Result | undefined> {
  if (delta.encryption !== undefined && identities === undefined) return undefined;
  return await unlessUnreadable(delta.key, async () => {
    const reader = await openStoredDelta(store, delta, { identities, signal, isWhole: delta.bytes <= WHOLE_BYTES_MAX });
    const { firstRevision, lastRevision } = reader.facts;
    // A delta whose content does not match its name is damaged.
    return firstRevision === delta.first && lastRevision === delta.last ? await read(reader) : undefined;
  });
}

/** Runs work that reads one object. Returns undefined if that object is damaged, missing or encrypted with another key. */
export async function unlessUnreadable<Result>(key: string, work: () => Promise<Result>): Promise<Result | undefined> {
  try {
    return await blaming(key, work);
  } catch (error) {
    if (error instanceof DamagedObjectError || isEtcdOpsError(error, 'IDENTITY_MISSING')) return undefined;
    throw error;
  }
}
