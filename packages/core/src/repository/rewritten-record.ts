// Some records are rewritten every few minutes, and a bucket with versioning keeps every version. Stores limit the versions of one key:
// Scaleway to 1,000 (its Object Storage FAQ), and StorageGRID to 10,000 (its S3 manual, "Object versioning"). MinIO keeps all versions of
// a small object in one file, which it rewrites each time. Such a record therefore moves to a new key from time to time.
import { z } from 'zod';
import { countField } from '../base/document-fields.ts';
import { isStoreRefusal } from '../base/errors.ts';
import type { ObjectInfo, ObjectStore } from '../storage/common/object-store.ts';
import { discardRecord } from './end-record.ts';

/** Where a record is stored. Version 0.11 and earlier wrote no position, so the count begins at the upgrade. */
export interface RecordPosition {
  /** How often the record has moved. The key follows from this number. */
  generation: number;
  /** How often the record has been written to this key. */
  versions: number;
}

export function positionField() {
  return z.object({ generation: countField(), versions: countField() }).exactOptional();
}

const FIRST_POSITION: RecordPosition = { generation: 0, versions: 0 };
/** For a lease, this takes five hours by default, which leaves time to upgrade the other hosts before the first move. */
export const KEY_VERSIONS_MAX = 300;
/** How many generations back a move looks for keys that could not be deleted at the time. For a lease, that is over half a year. */
const LOOK_BACK = 1_000;
/** How many of those keys one move tries to delete. Each move leaves at most one, so they disappear once their locks expire. */
const LEFTOVERS_PER_MOVE = 2;

export interface RewrittenRecord {
  /** The position of the record that is being replaced. */
  position?: RecordPosition | undefined;
  keyOf: (generation: number) => string;
  encode: (position: RecordPosition) => Uint8Array;
  signal?: AbortSignal | undefined;
}

/**
 * Writes a record, and returns its new position. The record moves to its next key if the current one has enough versions or is refused.
 * The previous key is deleted afterwards, so a listing always has at least one of the two.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function rewriteRecord(store: ObjectStore, record: RewrittenRecord): Promise<RecordPosition> {
  const { position: { generation, versions } = FIRST_POSITION, keyOf, encode, signal } = record;
  const write = async (position: RecordPosition): Promise<RecordPosition> => {
    await store.put(keyOf(position.generation), encode(position), signal && { signal });
    return position;
  };
  if (versions < KEY_VERSIONS_MAX) {
    try {
      return await write({ generation, versions: versions + 1 });
    } catch (error) {
      // A store that refuses the second version never overwrites or deletes (WORM). Moving would leave one key there for each write.
      if (!isStoreRefusal(error) || versions === 1) throw error;
    }
  }
  const moved = await write({ generation: generation + 1, versions: 1 });
  // Readers prefer the newer key, so a failure here does no harm.
  await removeEarlierKeys(store, record, generation).catch(() => undefined);
  return moved;
}

/**
 * Returns the current one among the keys of a record. That is the one written last, because a host with version 0.11 returns to the first
 * key. The generation decides only within one tick of the store's clock.
 */
export function currentOf<Found extends Pick<ObjectInfo, 'modifiedAtMs'>>(
  found: readonly Found[],
  compareGenerations: (left: Found, right: Found) => number,
): Found | undefined {
  return found
    .toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs || compareGenerations(left, right))
    .at(-1);
}

async function removeEarlierKeys(store: ObjectStore, { keyOf, signal }: RewrittenRecord, last: number): Promise<void> {
  const lastKey = keyOf(last);
  await discardRecord(store, lastKey, signal);
  if (last === 0) return;
  const listed = await Array.fromAsync(
    store.list(lastKey.slice(0, lastKey.lastIndexOf('/') + 1), signal && { signal }),
  );
  const existing = new Set(listed.map(({ key }) => key));
  const first = Math.max(0, last - LOOK_BACK);
  const earlier = Array.from({ length: last - first }, (_, index) => keyOf(first + index));
  const leftovers = earlier.filter((key) => existing.has(key)).slice(0, LEFTOVERS_PER_MOVE);
  if (leftovers.length > 0) await store.delete(leftovers);
}
