import { fieldAt, isBeingDeleted, volumeNameOf } from '@etcd-ops/kubernetes/objects';
import { openValue, type DecodedKey, type SavedObject } from './decode-key.ts';
import { nameOfKey, type LiveKey, type UndeleteOptions } from './undelete-types.ts';

const GROUP = 'snapshot.storage.k8s.io';

/** Returns the key of the VolumeSnapshotContent of a VolumeSnapshot that has been taken. */
export function snapshotContentKeyOf({
  location: { group, plural, kindPrefix },
  stored,
}: SavedObject): string | undefined {
  if (group !== GROUP || plural !== 'volumesnapshots' || !('object' in stored)) return undefined;
  const name = volumeNameOf(stored.object);
  // Turns the prefix `.../volumesnapshots/` into `.../volumesnapshotcontents/`.
  return name === '' ? undefined : `${kindPrefix.slice(0, -'s/'.length)}contents/${name}`;
}

/**
 * Returns whether a VolumeSnapshot or VolumeSnapshotContent can be restored only with the snapshot's original uid. A VolumeSnapshotContent
 * is bound to the uid of its VolumeSnapshot. A snapshot that is recreated from its manifest has a new uid, and cannot be bound to its
 * content again.
 */
export function needsItsIdentity(saved: SavedObject): boolean {
  return snapshotContentKeyOf(saved) !== undefined || isErasingContent(saved);
}

interface Sides {
  saved: readonly DecodedKey[];
  live: ReadonlyMap<string, LiveKey>;
  options: Pick<UndeleteOptions, 'encryption'>;
}

/**
 * Returns true for a VolumeSnapshot or VolumeSnapshotContent whose data the storage system has deleted, or is about to delete. If the
 * object were restored, the snapshot controller would take a new snapshot of the claim, but the status would still show the time of the old
 * snapshot. Source: external-snapshotter, pkg/common-controller/snapshot_controller.go.
 */
export function isLostSnapshot(one: SavedObject, { saved, live, options }: Sides): boolean {
  const contentKey = isErasingContent(one) ? nameOfKey(one.key) : snapshotContentKeyOf(one);
  if (contentKey === undefined) return false;
  const content = live.get(contentKey);
  if (content !== undefined) return isBeingDeleted(openValue(contentKey, content.value, options.encryption).stored);
  // The content is gone from the cluster. Its data survives only if the backup has the content, with a policy that retains the data.
  const savedContent = saved.find((other) => other.location?.group === GROUP && nameOfKey(other.key) === contentKey);
  return savedContent?.location === undefined || isErasingContent(savedContent);
}

/** Returns true for a VolumeSnapshotContent whose data is deleted together with the object. */
function isErasingContent({ location: { group, plural }, stored }: SavedObject): boolean {
  if (group !== GROUP || plural !== 'volumesnapshotcontents' || !('object' in stored)) return false;
  return fieldAt(stored.object, 'spec', 'deletionPolicy') === 'Delete';
}
