import { isEtcdOpsError } from '../../base/errors.ts';
import type { ObjectLock, ObjectStore } from '../../storage/common/object-store.ts';
import type { RetentionDecision } from './retention-decision.ts';

/** Maximum number of concurrent requests to the store. */
const REQUESTS_MAX = 16;

/**
 * Finds which of the objects to be deleted are locked, and returns a description of the lock for each key. The result is empty if the store
 * locks nothing, or if the credentials have no permission to check (oss:GetBucketWorm, s3:GetObjectRetention). Without that permission, a
 * lock is noticed only when the deletion fails.
 */
export async function readLocks(
  store: ObjectStore,
  decisions: readonly RetentionDecision[],
  { nowMs, signal }: { nowMs: number; signal?: AbortSignal | undefined },
): Promise<Map<string, string>> {
  const locked = new Map<string, string>();
  if (!store.capabilities.objectLock || store.objectLock === undefined) return locked;
  const keys = decisions.flatMap((decision) => decision.keys);
  let nextIndex = 0;
  const worker = async (): Promise<void> => {
    while (nextIndex < keys.length) {
      signal?.throwIfAborted();
      const key = keys[nextIndex++]!;
      const lock = await readLock(store, key);
      if (lock === 'not known') {
        // Without the permission, further requests would fail too. This stops all workers.
        nextIndex = keys.length;
        return;
      }
      const lockText = lock === undefined ? undefined : describeLock(lock, nowMs);
      if (lockText !== undefined) locked.set(key, lockText);
    }
  };
  await Promise.all(Array.from({ length: Math.min(REQUESTS_MAX, keys.length) }, worker));
  return locked;
}

/** Returns undefined if the object has no lock, and 'not known' if there is no permission to read locks. */
async function readLock(store: ObjectStore, key: string): Promise<ObjectLock | 'not known' | undefined> {
  try {
    return await store.objectLock?.(key);
  } catch (error) {
    if (isEtcdOpsError(error, 'STORE_DENIED')) return 'not known';
    throw error;
  }
}

/** Describes an object lock, or returns undefined if it has expired. */
function describeLock({ retainUntilMs, mode, legalHold }: ObjectLock, nowMs: number): string | undefined {
  if (legalHold) return 'under legal hold';
  if (retainUntilMs === undefined || retainUntilMs <= nowMs) return undefined;
  return `locked until ${new Date(retainUntilMs).toISOString()}${mode === undefined ? '' : ` (${mode})`}`;
}
