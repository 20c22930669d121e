import { isDeepStrictEqual } from 'node:util';
import {
  factsOf,
  fieldAt,
  isBeingDeleted,
  listIn,
  objectIn,
  replaceContent,
  type JsonObject,
  type OldPart,
} from '@etcd-ops/kubernetes/objects';
import {
  compareWithLive,
  movedAddresses,
  obstacleOf,
  VOLUME_KINDS,
  type Comparison,
} from '../undelete/compare-live.ts';
import { adopterOf } from '../undelete/generated-objects.ts';
import { openValue, plainValue, type SavedObject } from '../undelete/decode-key.ts';
import type { LiveKey, LeftOutCause, UndeleteOptions } from '../undelete/undelete-types.ts';
import { hasSameContent, isPlainData, ownerNamesOf } from './object-content.ts';

/**
 * The fields that Kubernetes allows to be set once, but never to be cleared. Source: Validate...Update in
 * kubernetes/pkg/apis/core/validation/validation.go.
 */
const SET_ONCE: Readonly<Record<string, readonly string[] | undefined>> = {
  Pod: ['spec.nodeName', 'spec.ephemeralContainers', 'spec.schedulingGates'],
  Node: ['spec.podCIDR', 'spec.podCIDRs', 'spec.providerID'],
  ConfigMap: ['immutable'],
  Secret: ['immutable'],
};

export interface Circumstances {
  options: UndeleteOptions;
  /** The uids of the objects that the rollback deletes. */
  removedUids: ReadonlySet<string>;
  /** Also reverts the status. This is for custom resources without a status subresource. */
  withStatus: boolean;
}

/**
 * Decides what a rollback does with an object that is both in the backup (`saved`) and in the cluster (`current`). The object is reverted
 * as if it were updated through the API server: its generation is incremented, and its status and finalizers are kept. Controllers
 * therefore see an ordinary change.
 * @returns `present` if nothing differs, the unencrypted bytes to write (`plain`), or the `reason` to leave the object alone.
 */
export function compareVersions(saved: SavedObject, current: LiveKey, circumstances: Circumstances): Comparison {
  const { options, removedUids, withStatus } = circumstances;
  const live = { value: current.value, ...openValue(saved.key, current.value, options.encryption) };
  // An object with a `role` was not selected by the user, and is only related to a selected object. Such objects, and objects that are
  // being deleted, are compared as in an undelete.
  if (saved.role !== undefined || isBeingDeleted(live.stored)) return compareWithLive(saved, current, options);
  // One of the values cannot be decoded.
  if (!('object' in saved.stored && 'object' in live.stored)) {
    const isEncrypted = saved.stored.form === 'encrypted' || live.stored.form === 'encrypted';
    return isEncrypted && !isPlainData(saved.location)
      ? { reason: 'encrypted' }
      : compareWithLive(saved, current, options);
  }
  const [old, now] = [saved.stored.object, live.stored.object];
  const isRecreated = factsOf(old).uid !== factsOf(now).uid;
  // A node that has registered again is compared as in an undelete.
  if (isRecreated && saved.location.kind === 'Node') return compareWithLive(saved, current, options);
  // `movedAddresses` returns a reason to leave the object alone if the recreated object has other addresses.
  const moved = isRecreated ? movedAddresses(saved.location.kind ?? '', old, now) : undefined;
  if (moved !== undefined) return moved;
  const takesOwners = takesOldOwners(saved, { old, now }, { orphans: options.orphans, removedUids });
  if (!takesOwners && hasSameContent(old, now, withStatus)) return 'present';
  const refusal = whyNotRevertible(saved.location.kind ?? '', { old, now, isRecreated });
  if (refusal !== undefined) return refusal;
  // `replaceContent` takes the content and these parts from the backup. It fails if the API versions or formats differ.
  const parts: OldPart[] = ['managedFields'];
  if (takesOwners) parts.push('ownerReferences');
  if (withStatus) parts.push('status');
  const plain = replaceContent(plainValue(live), plainValue(saved), parts);
  return plain === undefined ? { reason: isRecreated ? 'identity' : 'immutable', detail: 'apiVersion' } : { plain };
}

/** Whether to restore the old ownerReferences: the object's owners have changed, or the rollback deletes one of its current owners. */
export function takesOldOwners(
  saved: SavedObject,
  { old, now }: Record<'old' | 'now', JsonObject>,
  { orphans, removedUids }: { orphans: boolean; removedUids: ReadonlySet<string> },
): boolean {
  const { uid, owners } = factsOf(now);
  // An object without owners keeps that state if the user wants orphans, or if a controller will adopt it.
  const mayLackOwners = owners.length === 0 && (orphans || adopterOf(saved) !== undefined);
  const isSameObject = factsOf(old).uid === uid;
  const hasOtherOwners = isSameObject && !mayLackOwners && !isDeepStrictEqual(ownerNamesOf(old), ownerNamesOf(now));
  return hasOtherOwners || owners.some((owner) => removedUids.has(owner.uid));
}

function whyNotRevertible(
  kind: string,
  { old, now, isRecreated }: { old: JsonObject; now: JsonObject; isRecreated: boolean },
): LeftOutCause | undefined {
  const differs = (path: string): boolean =>
    !isDeepStrictEqual(fieldAt(old, ...path.split('.')), fieldAt(now, ...path.split('.')));
  // For PersistentVolumeClaims and PersistentVolumes, a rollback may revert labels and annotations, but not the spec. Labels and
  // annotations are allowed because every upgrade of a Helm chart changes them.
  if (VOLUME_KINDS.has(kind)) return isRecreated || differs('spec') ? { reason: 'volume' } : undefined;
  if (kind === 'CustomResourceDefinition' && losesStoredVersion(old, now)) {
    return { reason: 'immutable', detail: 'status.storedVersions' };
  }
  // `detail` is the field that prevents the revert, if there is one.
  const detail = isRecreated ? obstacleOf(kind, old, now) : SET_ONCE[kind]?.find(differs);
  return detail === undefined ? undefined : { reason: isRecreated ? 'identity' : 'immutable', detail };
}

/**
 * Returns whether reverting a CRD would drop an API version in which custom resources are stored. The API server could then not list those
 * resources.
 */
function losesStoredVersion(old: JsonObject, now: JsonObject): boolean {
  const names = listIn(fieldAt(old, 'spec', 'versions')).map((version) => objectIn(version)['name']);
  return listIn(fieldAt(now, 'status', 'storedVersions')).some((stored) => !names.includes(stored));
}
