import { isEtcdOpsError } from '../../base/errors.ts';
import type { Inventory } from '../../repository/inventory.ts';
import type { BucketFacts, ObjectInfo, ObjectStore } from '../../storage/common/object-store.ts';
import { holdObjects } from '../retention/hold.ts';

const DAY_MS = 86_400_000;

type DefaultLock = Pick<NonNullable<BucketFacts['objectLock']>, 'defaultDays' | 'defaultMode'>;

/**
 * Infers a bucket's default object lock period, for stores that do not expose the setting. It reads the lock of a small record from the
 * last day, or else of a temporary record. Backups cannot be used for this, because their locks get extended.
 * @returns undefined when new objects show no lock, or none can be written.
 */
export async function observeDefaultLock(
  store: ObjectStore,
  { cluster, writers = [], retention }: Inventory,
  nowMs: number,
): Promise<DefaultLock | undefined> {
  const [newest] = [...writers, ...(retention?.ended ?? [])].toSorted((a, b) => b.modifiedAtMs - a.modifiedAtMs);
  if (newest !== undefined && nowMs - newest.modifiedAtMs < DAY_MS) return await lockSinceUpload(store, newest);
  // A hold serves as the temporary record, because it is removed again when it is disposed.
  await using hold = await holdObjects(store, { cluster, purpose: 'protect', now: () => nowMs });
  const written = hold.problem === undefined ? await store.stat(hold.key) : undefined;
  return written && (await lockSinceUpload(store, written));
}

async function lockSinceUpload(
  store: ObjectStore,
  { key, modifiedAtMs }: ObjectInfo,
): Promise<DefaultLock | undefined> {
  const lock = await store.objectLock?.(key).catch((error: unknown) => {
    if (!isEtcdOpsError(error, 'STORE_DENIED')) throw error;
  });
  if (lock?.retainUntilMs === undefined) return undefined;
  // The computed lock period is only approximate. The record may have been rewritten since it was listed, and its times have a resolution
  // of one second.
  const days = (lock.retainUntilMs - modifiedAtMs) / DAY_MS;
  // A period that would round to 0 days stays a fraction.
  return { defaultDays: Math.round(days) || days, ...(lock.mode === undefined ? {} : { defaultMode: lock.mode }) };
}
