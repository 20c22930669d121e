import { fieldAt, objectIn, type JsonObject } from '@etcd-ops/kubernetes/objects';
import type { PortableObject } from '@etcd-ops/undo/undelete';

export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/**
 * Returns the merge patch that gives a written object its old field managers back. Without the patch, etcd-ops would be the manager of all
 * fields, and the user's next server-side apply would conflict. The patch must be a separate request that sets no other field, because an
 * API server makes the client the manager of every field that a request sets.
 */
export function managersPatch({ source }: PortableObject): JsonObject | undefined {
  const entries = fieldAt(source.stored.object, 'metadata', 'managedFields');
  // The status is not restored, so its managers are dropped.
  const managedFields = Array.isArray(entries)
    ? entries.filter((one) => objectIn(one)['subresource'] !== 'status')
    : [];
  return managedFields.length === 0 ? undefined : { metadata: { managedFields } };
}

/**
 * Restores the last-applied annotation, which `kubectl apply --server-side` needs to adopt fields from a client-side apply. An object that
 * is copied to another key does not get the annotation.
 */
export function withLastApplied(manifest: JsonObject, { source, key }: PortableObject): JsonObject {
  const applied = fieldAt(source.stored.object, 'metadata', 'annotations', LAST_APPLIED);
  if (applied === undefined || !key.equals(source.key)) return manifest;
  const metadata = objectIn(manifest['metadata']);
  const annotations = { ...objectIn(metadata['annotations']), [LAST_APPLIED]: applied };
  return { ...manifest, metadata: { ...metadata, annotations } };
}
