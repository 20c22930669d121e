import { isEtcdOpsError } from '../base/errors.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';

/**
 * A tombstone that overwrites a retention record (pin, hold or mark) that cannot be deleted yet. It is shorter than any real record, so its
 * size identifies it in a listing.
 */
export const ENDED_RECORD = Buffer.from('{"version":1,"kind":"ended"}\n');

/**
 * Deletes a pin, hold or mark. Azure refuses to delete a locked blob, but lets a new version take its place ("Version-level WORM policies for
 * immutable blob data", Scenarios). Such a record is replaced by `ENDED_RECORD`, which a collection deletes when its lock is over.
 * @throws EtcdOpsError STORE_... when the record is still in force.
 */
export async function endRecord(store: ObjectStore, key: string): Promise<void> {
  try {
    await store.delete([key]);
  } catch (refusal) {
    if (!isEtcdOpsError(refusal, 'STORE_DENIED')) throw refusal;
    if ((await store.objectLock?.(key).catch(() => undefined)) === undefined) throw refusal;
    await store.put(key, ENDED_RECORD).catch(() => Promise.reject(refusal));
  }
}

/**
 * Deletes small records that are no longer needed. One that is still locked stays for a later run, which is no failure.
 * @throws EtcdOpsError STORE_..., after all were tried.
 */
export async function deleteUnlessLocked(store: ObjectStore, keys: readonly string[], nowMs: number): Promise<void> {
  if (keys.length === 0) return;
  try {
    await store.delete(keys);
  } catch (refusal) {
    if (!isEtcdOpsError(refusal, 'STORE_DENIED')) throw refusal;
    for (const key of keys) {
      if (!(await isLockedNow(store, key, nowMs)) && (await store.stat(key)) !== undefined) throw refusal;
    }
  }
}

/** Returns false also when the lock may not be read. */
export async function isLockedNow(store: ObjectStore, key: string, nowMs: number): Promise<boolean> {
  const lock = await store.objectLock?.(key).catch(() => undefined);
  return lock !== undefined && (lock.legalHold || (lock.retainUntilMs ?? 0) > nowMs);
}
