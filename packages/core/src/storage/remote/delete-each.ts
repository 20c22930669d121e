import { isEtcdOpsError } from '../../base/errors.ts';
import type { RemoteStoreSpec } from '../common/store-spec.ts';
import type { DeleteFailure } from './remote-bucket.ts';

const DELETIONS_AT_ONCE = 16;

/** Returns how many objects may be deleted in one batch (`deleteKeysMax`), for an adapter that sends one request for each object. */
export function deletionsAtOnce({ requestsInFlightMax = DELETIONS_AT_ONCE }: RemoteStoreSpec): number {
  return Math.min(DELETIONS_AT_ONCE, requestsInFlightMax);
}

/**
 * Deletes a batch with one request for each key, all at once.
 * @returns the keys whose deletion the store denied.
 * @throws any other failure, after all requests have ended. The whole batch may be repeated.
 */
export async function deleteEach(
  keys: readonly string[],
  deleteOne: (key: string) => Promise<void>,
): Promise<DeleteFailure[]> {
  const outcomes = await Promise.allSettled(keys.map(deleteOne));
  return outcomes.flatMap((outcome, index) => {
    if (outcome.status === 'fulfilled') return [];
    const error: unknown = outcome.reason;
    if (!isEtcdOpsError(error, 'STORE_DENIED')) throw error;
    const reason = error.cause instanceof Error ? error.cause.message : 'denied';
    const zh = error.facts['remedyZh'];
    return [
      {
        key: keys[index]!,
        reason,
        denied: true,
        ...(zh !== undefined && { remedy: { en: error.remedy, zh: String(zh) } }),
      },
    ];
  });
}
