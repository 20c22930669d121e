import { isEtcdOpsError } from '../../base/errors.ts';
import { storePlace, type RemoteStoreSpec } from '../common/store-spec.ts';

/** Adds the fact `store` to the failure of some work, so that a caller with two stores can tell which of them has failed. */
export async function namingStore<Result>(spec: RemoteStoreSpec, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    // A new error would lose the class of this one, which decides about retries.
    if (isEtcdOpsError(error) && error.code !== 'CANCELLED') Object.assign(error.facts, { store: storePlace(spec) });
    throw error;
  }
}
