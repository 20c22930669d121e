import type { JsonObject } from '@etcd-ops/kubernetes/objects';

/** Removes `metadata.managedFields`, which records who set which field, as kubectl does without --show-managed-fields. */
export function withoutManagers(object: JsonObject): JsonObject {
  const { managedFields: _, ...metadata } = metadataOf(object);
  return 'metadata' in object ? { ...object, metadata } : object;
}

export function metadataOf({ metadata }: JsonObject): JsonObject {
  return typeof metadata === 'object' && metadata !== null && !Array.isArray(metadata) ? metadata : {};
}
