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

/** Kinds whose binding and size describe a disk, which no write to etcd changes. */
export const VOLUME_KINDS = new Set(['PersistentVolume', 'PersistentVolumeClaim']);
/** Kinds whose spec has values that Kubernetes assigned to that one object: addresses, a node, or a selector with the uid. */
const BOUND_KINDS = new Set(['Service', 'Pod', 'Job', 'ResourceClaim']);
/** Fields that the API server lets no update change, because other objects depend on them. */
const IMMUTABLE: Readonly<Record<string, readonly string[] | undefined>> = {
  Deployment: ['spec.selector'],
  DaemonSet: ['spec.selector'],
  ReplicaSet: ['spec.selector'],
  StatefulSet: ['spec.selector', 'spec.serviceName', 'spec.volumeClaimTemplates', 'spec.podManagementPolicy'],
  Secret: ['type'],
  CustomResourceDefinition: ['spec.scope', 'spec.names.kind'],
};

/** `present` means that no write is needed. Otherwise it has the plain bytes that revert the object, or why it is left out. */
export type Comparison = 'present' | LeftOutCause | { plain: Buffer };

/**
 * Decides what an undelete does with a backed-up object (`saved`) whose key exists in the cluster with other bytes. An object with a `role`
 * was not selected itself, and is never overwritten. If the object was created anew, the reason is `recreated` where `--overwrite` would
 * help, and `identity` where the new object cannot take the old content.
 */
export function compareWithLive(saved: SavedObject, current: LiveKey, options: UndeleteOptions): Comparison {
  const live = { value: current.value, ...openValue(saved.key, current.value, options.encryption) };
  const kind = saved.location.kind ?? '';
  const old = 'object' in saved.stored ? saved.stored.object : undefined;
  const now = 'object' in live.stored ? live.stored.object : undefined;
  const areReadable = old !== undefined && now !== undefined;
  const isRecreated = areReadable
    ? factsOf(old).uid !== factsOf(now).uid
    : (current.createRevision ?? 0) > saved.modRevision;
  const overwrites = options.overwrite && saved.role === undefined;
  if (isBeingDeleted(live.stored)) {
    // Reverting cancels a deletion that is waiting for a finalizer. This does not work for a CRD or a namespace, whose resources are
    // already being removed.
    const canCancelDeletion = overwrites && !isRecreated && kind !== 'CustomResourceDefinition' && kind !== 'Namespace';
    return canCancelDeletion && !VOLUME_KINDS.has(kind) ? { plain: plainValue(saved) } : { reason: 'terminating' };
  }
  if (saved.role !== undefined) return 'present';
  if (areReadable && isRecreated && kind === 'Node') {
    const node = withNodeSettings(now, old);
    if (node === undefined) return 'present';
    return overwrites ? { plain: jsonValue(node) } : { reason: 'recreated', detail: 'labels, taints' };
  }
  const moved = areReadable && isRecreated ? movedAddresses(kind, old, now) : undefined;
  if (moved !== undefined) return moved;
  if (areReadable && hasSameContent(saved, { old, now, isRecreated, options })) return 'present';
  if (VOLUME_KINDS.has(kind)) return { reason: 'volume' };
  if (!isRecreated) return overwrites ? { plain: plainValue(saved) } : { reason: changeOf(saved, live.stored) };
  if (!areReadable) return { reason: 'identity', detail: 'encrypted' };
  const obstacle = obstacleOf(kind, old, now);
  const plain = obstacle === undefined ? replaceContent(plainValue(live), plainValue(saved)) : undefined;
  if (plain === undefined) return { reason: 'identity', detail: obstacle ?? 'apiVersion' };
  return overwrites ? { plain } : { reason: 'recreated' };
}

/** Returns the reason to report for a changed object. A Helm release counts as uninstalled if its record exists and says so. */
function changeOf({ location }: SavedObject, live: StoredObject): LeftOutCause['reason'] {
  if (releaseRecordOf(location) === undefined) return 'changed';
  if (live.form === 'encrypted') return 'release-unknown';
  return isUninstalling(live) || isUninstalled(live) ? 'uninstalled' : 'changed';
}

/**
 * Detects a recreated Service whose addresses have changed. That happens even with the same manifest, and external clients may still use
 * the old addresses.
 */
export function movedAddresses(kind: string, old: JsonObject, now: JsonObject): LeftOutCause | undefined {
  if (kind !== 'Service') return undefined;
  const [before, after] = [old, now].map((service) => Object.values(addressesOf(service)).flat().join(' ') || 'none');
  return before === after ? undefined : { reason: 'identity', detail: `${before} -> ${after}` };
}

/** Returns the field that prevents writing the old content to the recreated object. */
export function obstacleOf(kind: string, old: JsonObject, now: JsonObject): string | undefined {
  if (BOUND_KINDS.has(kind)) return 'spec';
  if (kind === 'Secret' && old['type'] === TOKEN_SECRET) return 'data.token';
  // Kubelets do not watch immutable ConfigMaps and Secrets.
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

/** Compares two versions of an object, ignoring what Kubernetes writes, and owner references that an earlier undelete removed. */
function hasSameContent(saved: SavedObject, { old, now, isRecreated, options }: Versions): boolean {
  if (!isDeepStrictEqual(cleanManifest(old), cleanManifest(now))) return false;
  if (isRecreated) return true;
  // The status is compared for custom resources, because it can be their only state and no controller may restore it.
  const hasOwnStatus = options.overwrite && isCustom(saved.location);
  if (hasOwnStatus && !isDeepStrictEqual(old['status'], now['status'])) return false;
  const [owners, liveOwners] = [old, now].map((object) => objectIn(object['metadata'])['ownerReferences']);
  const mayLackOwners = options.orphans || adopterOf(saved) !== undefined;
  return isDeepStrictEqual(owners, liveOwners) || (mayLackOwners && liveOwners === undefined);
}
