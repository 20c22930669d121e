import { fieldAt, objectIn, type JsonObject } from '@etcd-ops/kubernetes/objects';
import type { PortableObject } from '@etcd-ops/undo/undelete';

export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/**
 * Returns the merge patch that gives a written object its old field managers. An API server makes the writer the owner of every field that a
 * request sets, so this takes a second request, which sets none. Otherwise the next server-side apply would conflict with etcd-ops.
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
 * Restores the last-applied annotation, which `kubectl apply --server-side` needs to take over fields from a client-side apply. A copy
 * under another key does not get it.
 */
export function withLastApplied(manifest: JsonObject, { source, key }: PortableObject): JsonObject {
  const applied = fieldAt(source.stored.object, 'metadata', 'annotations', LAST_APPLIED);
  if (applied === undefined || !key.equals(source.key)) return manifest;
  const metadata = objectIn(manifest['metadata']);
  const annotations = { ...objectIn(metadata['annotations']), [LAST_APPLIED]: applied };
  return { ...manifest, metadata: { ...metadata, annotations } };
}
