import { isEtcdOpsError } from '../../base/errors.ts';
import { storeLocationKey, type RemoteStoreSpec } from '../common/store-spec.ts';

/** Adds a `store` field to the details of an error, so that a caller that uses two stores knows which store failed. */
export async function namingStore<Result>(spec: RemoteStoreSpec, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    // Modify the error instead of creating a new one. The error's class determines whether it is retried, and must be preserved.
    if (isEtcdOpsError(error) && error.code !== 'CANCELLED') {
      Object.assign(error.facts, { store: storeLocationKey(spec) });
    }
    throw error;
  }
}
