import { isEtcdOpsError, type EtcdOpsError } from '../../base/errors.ts';
import type { BucketFacts, ObjectStore, StoreVersions } from '../../storage/common/object-store.ts';
import { findForeignChanges, type ForeignChangeOptions, type ForeignChanges } from './find-foreign-changes.ts';

/** The result of checking a bucket's object versions for changes that etcd-ops did not make. */
export type VersionsView =
  | { kind: 'unversioned' }
  | { kind: 'unreadable'; error: EtcdOpsError; versioning: BucketFacts['versioning'] }
  | ({ kind: 'read' } & ForeignChanges);

/** Finds the objects of a repository that were deleted or overwritten from outside etcd-ops, if the bucket is versioned. */
export async function readVersionsView(store: ObjectStore, options: ForeignChangeOptions): Promise<VersionsView> {
  if (!hasVersions(store)) return { kind: 'unversioned' };
  const { signal } = options;
  let { bucket } = options;
  try {
    bucket ??= await store.bucketFacts?.(signal === undefined ? {} : { signal });
    if (bucket?.versioning === 'off') return { kind: 'unversioned' };
    return { kind: 'read', ...(await findForeignChanges(store, { ...options, bucket })) };
  } catch (error) {
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    // If the server supports neither reading the versioning setting nor listing object versions, treat the bucket as unversioned.
    if (error.code === 'STORE_REFUSED' && bucket?.versioning === undefined) return { kind: 'unversioned' };
    return { kind: 'unreadable', error, versioning: bucket?.versioning };
  }
}

function hasVersions(store: ObjectStore): store is ObjectStore & { versions: StoreVersions } {
  return store.versions !== undefined;
}
