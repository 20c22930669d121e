import { isDeepStrictEqual } from 'node:util';
import {
  addressesOf,
  cleanManifest,
  factsOf,
  fieldAt,
  isBeingDeleted,
  isCustom,
  isUninstalled,
  isUninstalling,
  jsonValue,
  objectIn,
  releaseRecordOf,
  replaceContent,
  TOKEN_SECRET,
  withNodeSettings,
  type JsonObject,
  type StoredObject,
} from '@etcd-ops/kubernetes/objects';
import { adopterOf } from './generated-objects.ts';
import { openValue, plainValue, type SavedObject } from './decode-key.ts';
import type { LiveKey, LeftOutCause, UndeleteOptions } from './undelete-types.ts';

/** The kinds whose binding and size describe a real disk. Writing an old spec to etcd would not change that disk. */
export const VOLUME_KINDS = new Set(['PersistentVolume', 'PersistentVolumeClaim']);
/**
 * The kinds whose spec contains values that Kubernetes assigns to each individual object, such as IP addresses, a node, or a selector with
 * the object's uid.
 */
const BOUND_KINDS = new Set(['Service', 'Pod', 'Job', 'ResourceClaim']);
/** The fields that the API server does not allow to be updated, because other objects depend on them. */
const IMMUTABLE: Readonly<Record<string, readonly string[] | undefined>> = {
  Deployment: ['spec.selector'],
  DaemonSet: ['spec.selector'],
  ReplicaSet: ['spec.selector'],
  StatefulSet: ['spec.selector', 'spec.serviceName', 'spec.volumeClaimTemplates', 'spec.podManagementPolicy'],
  Secret: ['type'],
  CustomResourceDefinition: ['spec.scope', 'spec.names.kind'],
};

/**
 * The result of comparing a backed-up object with the existing one. It is `present` if no write is needed, the unencrypted bytes that
 * revert the object, or the reason why the object is left out.
 */
export type Comparison = 'present' | LeftOutCause | { plain: Buffer };

/**
 * Decides what an undelete does when a backed-up object (`saved`) exists in the cluster with a different value. An object with a `role` is
 * only related to the user's selection, and is never overwritten. An object that was deleted and created again is skipped with one of two
 * reasons. The reason is `recreated` if `--overwrite` would restore the object, and `identity` if the old content cannot be written to the
 * new object.
 */
export function compareWithLive(saved: SavedObject, current: LiveKey, options: UndeleteOptions): Comparison {
  const live = { value: current.value, ...openValue(saved.key, current.value, options.encryption) };
  const kind = saved.location.kind ?? '';
  const old = 'object' in saved.stored ? saved.stored.object : undefined;
  const now = 'object' in live.stored ? live.stored.object : undefined;
  const areReadable = old !== undefined && now !== undefined;
  // Without readable uids, a key that was created after the backed-up write must be a new object.
  const isRecreated = areReadable
    ? factsOf(old).uid !== factsOf(now).uid
    : (current.createRevision ?? 0) > saved.modRevision;
  const overwrites = options.overwrite && saved.role === undefined;
  if (isBeingDeleted(live.stored)) {
    // Writing the old version cancels a deletion that is waiting for a finalizer. This does not work for a CRD or a namespace, because
    // Kubernetes is already deleting the objects in it.
    const canCancelDeletion = overwrites && !isRecreated && kind !== 'CustomResourceDefinition' && kind !== 'Namespace';
    return canCancelDeletion && !VOLUME_KINDS.has(kind) ? { plain: plainValue(saved) } : { reason: 'terminating' };
  }
  if (saved.role !== undefined) return 'present';
  // A node that has registered again gets only its old labels and taints. `withNodeSettings` returns undefined if it has them.
  if (areReadable && isRecreated && kind === 'Node') {
    const node = withNodeSettings(now, old);
    if (node === undefined) return 'present';
    return overwrites ? { plain: jsonValue(node) } : { reason: 'recreated', detail: 'labels, taints' };
  }
  const moved = areReadable && isRecreated ? movedAddresses(kind, old, now) : undefined;
  const isSame = areReadable && hasSameContent(saved, { old, now, isRecreated, options });
  if (moved !== undefined) {
    return isSame ? { ...moved, hasOnlyMoved: true } : { ...moved, detail: `${moved.detail}, content` };
  }
  if (isSame) return 'present';
  if (VOLUME_KINDS.has(kind)) return { reason: 'volume' };
  // From here on, the content differs. The same object is overwritten as a whole, and a recreated one only gets the old content.
  if (!isRecreated) return overwrites ? { plain: plainValue(saved) } : { reason: changeReason(saved, live.stored) };
  if (!areReadable) return { reason: 'identity', detail: 'encrypted' };
  const obstacle = obstacleOf(kind, old, now);
  const plain = obstacle === undefined ? replaceContent(plainValue(live), plainValue(saved)) : undefined;
  if (plain === undefined) return { reason: 'identity', detail: obstacle ?? 'apiVersion' };
  return overwrites ? { plain } : { reason: 'recreated' };
}

/**
 * Returns the reason to report for an object that has changed since the backup. For a Helm release record with the status `uninstalled`,
 * the reason says that the release was uninstalled.
 */
function changeReason({ location }: SavedObject, live: StoredObject): LeftOutCause['reason'] {
  if (releaseRecordOf(location) === undefined) return 'changed';
  if (live.form === 'encrypted') return 'release-unknown';
  return isUninstalling(live) || isUninstalled(live) ? 'uninstalled' : 'changed';
}

/**
 * Detects a Service that was recreated with different addresses. A Service can get new addresses even if it is recreated from an unchanged
 * manifest, and external clients may still use the old addresses.
 */
export function movedAddresses(kind: string, old: JsonObject, now: JsonObject): LeftOutCause | undefined {
  if (kind !== 'Service') return undefined;
  const [before, after] = [old, now].map((service) => Object.values(addressesOf(service)).flat().join(' ') || 'none');
  return before === after ? undefined : { reason: 'identity', detail: `${before} -> ${after}` };
}

/** If an object was deleted and created again, returns the field that prevents overwriting the new object with the old content. */
export function obstacleOf(kind: string, old: JsonObject, now: JsonObject): string | undefined {
  if (BOUND_KINDS.has(kind)) return 'spec';
  // A service account token is valid only for the object for which it was issued.
  if (kind === 'Secret' && old['type'] === TOKEN_SECRET) return 'data.token';
  // Do not overwrite an immutable ConfigMap or Secret. Kubelets do not watch those objects, so running pods would not see the change.
  if ((kind === 'Secret' || kind === 'ConfigMap') && now['immutable'] === true) return 'immutable';
  const at = (object: JsonObject, path: string): unknown => fieldAt(object, ...path.split('.'));
  return IMMUTABLE[kind]?.find((path) => !isDeepStrictEqual(at(old, path), at(now, path)));
}

interface Versions {
  old: JsonObject;
  now: JsonObject;
  isRecreated: boolean;
  options: UndeleteOptions;
}

/**
 * Compares two versions of an object, ignoring the fields that Kubernetes sets. Owner references that an earlier undelete removed are
 * ignored too.
 */
function hasSameContent(saved: SavedObject, { old, now, isRecreated, options }: Versions): boolean {
  if (!isDeepStrictEqual(cleanManifest(old), cleanManifest(now))) return false;
  // A recreated object may have new owners and its own status, so its content alone decides.
  if (isRecreated) return true;
  // For custom resources, compare the status too. It may hold data that exists nowhere else, and that no controller would recreate.
  const comparesStatus = options.overwrite && isCustom(saved.location);
  if (comparesStatus && !isDeepStrictEqual(old['status'], now['status'])) return false;
  const [owners, liveOwners] = [old, now].map((object) => objectIn(object['metadata'])['ownerReferences']);
  const mayLackOwners = options.orphans || adopterOf(saved) !== undefined;
  return isDeepStrictEqual(owners, liveOwners) || (mayLackOwners && liveOwners === undefined);
}
