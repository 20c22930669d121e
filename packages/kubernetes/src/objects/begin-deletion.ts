import { bytesField, jsonValue, withBytesField, withDeletionFields } from './edit-stored.ts';
import { fieldAt, listIn, objectIn, textIn } from './object-facts.ts';
import { readStoredObject } from './read-stored-object.ts';
import type { JsonObject } from './stored-object.ts';

/**
 * The finalizer that makes the API server delete the custom resources of a deleted CRD. Source: REST.Delete in
 * k8s.io/apiextensions-apiserver, customresourcedefinition/etcd.go.
 */
const DEFINITION_CLEANUP = 'customresourcecleanup.apiextensions.k8s.io';
const POD_GRACE_SECONDS = 30;
/** Field numbers of Namespace.status and NamespaceStatus.phase. */
const NAMESPACE_STATUS = 3;
const PHASE = 1;

/** Lists what delays an object's deletion: its finalizers, and `kubelet` for a running pod. Without any, the key is deleted at once. */
export function awaitedBy(object: JsonObject, kind: string | undefined): string[] {
  const finalizers = listIn(fieldAt(object, 'metadata', 'finalizers')).map(textIn);
  if (kind === 'Namespace') return [...listIn(fieldAt(object, 'spec', 'finalizers')).map(textIn), ...finalizers];
  return kind === 'Pod' && graceSecondsOf(object) > 0 ? ['kubelet', ...finalizers] : finalizers;
}

/**
 * Sets `deletionTimestamp` in an object's etcd value, as the API server does on DELETE, so that finalizers run and the kubelet stops a pod.
 * Returns undefined if nothing delays the deletion, in which case the API server would remove the key.
 * @param kind The kind of a built-in object; undefined for a custom resource.
 */
export function beginDeletion(value: Uint8Array, kind: string | undefined, nowMs: number): Buffer | undefined {
  const stored = readStoredObject(value);
  if (!('object' in stored)) throw new TypeError('only a readable object can be marked for deletion');
  const { object } = stored;
  // `metadata` is part of `object`, so the changes below apply to `object` too.
  const metadata = objectIn(object['metadata']);
  if (kind === 'CustomResourceDefinition') {
    metadata['finalizers'] = [...new Set([...listIn(metadata['finalizers']), DEFINITION_CLEANUP])];
  }
  if (awaitedBy(object, kind).length === 0) return undefined;
  const graceSeconds = kind === 'Pod' ? graceSecondsOf(object) : 0;
  const timeMs = nowMs + graceSeconds * 1_000;
  // Marking an object for deletion increments its generation, if it has one.
  const oldGeneration = metadata['generation'];
  const generation = typeof oldGeneration === 'number' && oldGeneration > 0 ? oldGeneration + 1 : undefined;
  if (stored.form === 'protobuf') {
    const marked = withDeletionFields(value, { timeMs, graceSeconds, generation });
    if (kind !== 'Namespace') return marked;
    return withBytesField(marked, NAMESPACE_STATUS, bytesField(PHASE, Buffer.from('Terminating')));
  }
  metadata['deletionTimestamp'] = timestampOf(timeMs);
  metadata['deletionGracePeriodSeconds'] = graceSeconds;
  if (generation !== undefined) metadata['generation'] = generation;
  if (kind === 'Namespace') object['status'] = { phase: 'Terminating' };
  return jsonValue(object);
}

/** Formats a time as a Kubernetes timestamp, which has whole seconds. */
export function timestampOf(timeMs: number): string {
  return new Date(timeMs).toISOString().replace(/\.\d+Z$/, 'Z');
}

/** Returns a pod's grace period, or 0 if it is finished or unscheduled. Source: CheckGracefulDelete in kubernetes/pkg/registry/core/pod. */
function graceSecondsOf(pod: JsonObject): number {
  const hasEnded = ['Succeeded', 'Failed'].includes(textIn(fieldAt(pod, 'status', 'phase')));
  if (hasEnded || textIn(fieldAt(pod, 'spec', 'nodeName')) === '') return 0;
  const seconds = fieldAt(pod, 'spec', 'terminationGracePeriodSeconds');
  // The API server treats a negative period as one second.
  return typeof seconds === 'number' ? (seconds < 0 ? 1 : seconds) : POD_GRACE_SECONDS;
}
