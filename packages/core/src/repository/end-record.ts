import { isEtcdOpsError } from '../base/errors.ts';
import type { ObjectInfo, ObjectStore } from '../storage/common/object-store.ts';

/**
 * The placeholder that overwrites a retention record when an object lock prevents deleting the record. The placeholder is shorter than
 * every real record, so it can be recognised by its size in a listing.
 */
export const ENDED_RECORD = Buffer.from('{"version":1,"kind":"ended"}\n');

/** Returns whether a listed object is only the placeholder for a record that could not be deleted. */
export function isEndedRecord({ bytes }: Pick<ObjectInfo, 'bytes'>): boolean {
  return bytes === ENDED_RECORD.length;
}

/**
 * Deletes a pin, hold or mark. Azure refuses to delete a locked blob, but allows a new version to replace it ("Version-level WORM policies
 * for immutable blob data", Scenarios). A locked record is therefore overwritten with `ENDED_RECORD`, which garbage collection deletes
 * after the lock has expired.
 * @throws EtcdOpsError STORE_... if the record could be neither deleted nor overwritten.
 */
export async function endRecord(store: ObjectStore, key: string): Promise<void> {
  try {
    await store.delete([key]);
  } catch (refusal) {
    if (!isEtcdOpsError(refusal, 'STORE_DENIED')) throw refusal;
    // Without a lock, a permission is missing, and that must be reported.
    if ((await store.objectLock?.(key).catch(() => undefined)) === undefined) throw refusal;
    await store.put(key, ENDED_RECORD).catch(() => Promise.reject(refusal));
  }
}

/**
 * Deletes a record that is only in the way. If a lock or a missing permission forbids that, the record is overwritten instead.
 * @throws EtcdOpsError STORE_..., CANCELLED if the record could not be overwritten either.
 */
export async function discardRecord(store: ObjectStore, key: string, signal?: AbortSignal): Promise<void> {
  await store.delete([key]).catch(() => store.put(key, ENDED_RECORD, signal && { signal }));
}

/**
 * Deletes small records that are no longer needed. A record that is still locked is left for a later run, and does not count as a failure.
 * @throws EtcdOpsError STORE_..., after trying to delete every record.
 */
export async function deleteUnlessLocked(store: ObjectStore, keys: readonly string[], nowMs: number): Promise<void> {
  if (keys.length === 0) return;
  try {
    await store.delete(keys);
  } catch (refusal) {
    if (!isEtcdOpsError(refusal, 'STORE_DENIED')) throw refusal;
    // The refusal is harmless if every record is either locked or gone.
    for (const key of keys) {
      if (!(await isLockedNow(store, key, nowMs)) && (await store.stat(key)) !== undefined) throw refusal;
    }
  }
}

/** Returns whether an object is locked. The result is also false if there is no permission to read the lock. */
export async function isLockedNow(store: ObjectStore, key: string, nowMs: number): Promise<boolean> {
  const lock = await store.objectLock?.(key).catch(() => undefined);
  return lock !== undefined && (lock.legalHold || (lock.retainUntilMs ?? 0) > nowMs);
}
