import {
  beginDeletion,
  factsOf,
  isBeingDeleted,
  isKeptByHelm,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';
import { GeneratedObjects } from '../undelete/generated-objects.ts';
import { openValue, plainValue, type SavedObject } from '../undelete/decode-key.ts';
import type { LeftOutKey, LeftOutReason, LiveKey, UndeleteOptions } from '../undelete/undelete-types.ts';
import { isMadeWithNamespace } from '../undelete/write-order.ts';
import { isPlainData } from './object-content.ts';
import type { Guarded, Removal } from './rollback-types.ts';

const CONFIRMATIONS: Readonly<Record<string, Guarded | undefined>> = {
  PersistentVolumeClaim: 'claims',
  PersistentVolume: 'volumes',
  Namespace: 'namespaces',
  CustomResourceDefinition: 'definitions',
};
/** The namespaces that the API server refuses to delete. Source: k8s.io/apiserver, admission/plugin/namespace/lifecycle/admission.go. */
const IMMORTAL_NAMESPACES = new Set(['default', 'kube-system', 'kube-public']);

/** Returns which extra confirmation, if any, the user must give before a rollback deletes this kind of object. */
export function guardOf({ kind = '' }: ObjectLocation): Guarded | undefined {
  return CONFIRMATIONS[kind];
}

/** An object of the running cluster that did not exist at the revision to which the rollback returns. */
export interface NewObject extends SavedObject {
  /** The state of the key in the running cluster when the plan was made. */
  today: LiveKey;
}

export interface RemovalOptions extends UndeleteOptions {
  /** True if a Helm release is being rolled back. Objects with `helm.sh/resource-policy: keep` are then not deleted. */
  isRelease?: boolean;
}

/**
 * Decides what happens to each object that was created after the rollback's target revision. The object is either deleted by the rollback,
 * or left unchanged and listed in `leftOut` with a reason.
 */
export function judgeNewObjects(
  objects: readonly NewObject[],
  options: RemovalOptions,
): { removals: Removal[]; leftOut: LeftOutKey[] } {
  const generated = new GeneratedObjects(objects);
  const [removals, leftOut]: [Removal[], LeftOutKey[]] = [[], []];
  for (const one of objects) {
    const { key, location: object, stored, today } = one;
    const generatedReason = generated.reasonOf(one) ?? (isMadeWithNamespace(object) ? 'generated' : undefined);
    // Objects that Kubernetes generates are left alone, unless `options.generated` includes them.
    const reason = (options.generated ? undefined : generatedReason) ?? reasonToStay(one, options);
    if (reason !== undefined) {
      leftOut.push({ key, object, reason });
      continue;
    }
    const hasController = 'object' in stored && factsOf(stored.object).owners.some(({ isController }) => isController);
    removals.push({
      key,
      object,
      today,
      guard: stored.form === 'encrypted' ? 'encrypted' : guardOf(object),
      isPending: isBeingDeleted(stored),
      isGenerated: generatedReason !== undefined || hasController,
    });
  }
  return { removals, leftOut };
}

/** Returns why a new object must not be deleted, or undefined if it may be. */
function reasonToStay({ location, stored }: NewObject, { isRelease }: RemovalOptions): LeftOutReason | undefined {
  if (location.kind === 'Namespace' && IMMORTAL_NAMESPACES.has(location.name)) return 'protected';
  // The finalizers of an encrypted object cannot be read, so only Secrets and ConfigMaps are deleted.
  if (stored.form === 'encrypted') return isPlainData(location) ? undefined : 'encrypted';
  // A value may be unreadable because this version of etcd-ops does not know its kind or compression. Such a value may still be a
  // Kubernetes object with finalizers. A value that is unreadable for any other reason is not a Kubernetes object.
  if (stored.form === 'unreadable') {
    return stored.apiVersion === undefined && stored.frameProblem === undefined ? undefined : 'api-version';
  }
  return isRelease === true && isKeptByHelm(stored.object) ? 'kept' : undefined;
}

/**
 * Returns the object with a deletionTimestamp, encrypted in the same way as its current value. Returns undefined if the key can be deleted
 * at once.
 */
export function deletionValue(
  { key, object, today }: Pick<Removal, 'key' | 'object' | 'today'>,
  encryption: UndeleteOptions['encryption'],
  nowMs: number,
): Buffer | undefined {
  if (object === undefined) return undefined;
  const { stored, decrypted } = openValue(key, today.value, encryption);
  if (!('object' in stored)) return undefined;
  const marked = beginDeletion(plainValue({ value: today.value, decrypted }), object.kind, nowMs);
  return marked === undefined || decrypted === undefined ? marked : encryption!.encrypt(decrypted.key, key, marked);
}
