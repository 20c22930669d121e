import { isEtcdOpsError } from '../../base/errors.ts';
import { storePlace, type RemoteStoreSpec } from '../common/store-spec.ts';

/** Adds the field `store` to the facts of an error, so that a caller that uses two stores knows which one failed. */
export async function namingStore<Result>(spec: RemoteStoreSpec, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    // The error is changed in place, because a new error would lose its class, which determines whether it is retried.
    if (isEtcdOpsError(error) && error.code !== 'CANCELLED') Object.assign(error.facts, { store: storePlace(spec) });
    throw error;
  }
}
