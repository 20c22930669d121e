import { isDeepStrictEqual } from 'node:util';
import {
  cleanManifest,
  factsOf,
  fieldAt,
  isCustom,
  listIn,
  objectIn,
  type JsonObject,
  type ObjectLocation,
  type StoredObject,
} from '@etcd-ops/kubernetes/objects';

/**
 * Returns the part of an object that a rollback reverts: the fields that users write. Finalizers are not reverted, because controllers use
 * them to track resources that currently exist outside of etcd.
 */
export function contentOf(object: JsonObject, withStatus = false): JsonObject {
  const content = cleanManifest(object);
  delete objectIn(content['metadata'])['finalizers'];
  // The rules of an aggregated ClusterRole are not reverted, because a controller computes them.
  if (content['kind'] === 'ClusterRole' && 'aggregationRule' in content) delete content['rules'];
  return withStatus && object['status'] !== undefined ? { ...content, status: object['status'] } : content;
}

export function hasSameContent(left: JsonObject, right: JsonObject, withStatus = false): boolean {
  return isDeepStrictEqual(contentOf(left, withStatus), contentOf(right, withStatus));
}

/** Returns the names of an object's owners, without their uids, because a recreated owner that adopts the object has a new uid. */
export function ownerNamesOf(object: JsonObject): string[] {
  return factsOf(object)
    .owners.map(({ kind, name }) => `${kind}/${name}`)
    .toSorted();
}

/** Returns true for a custom resource whose CRD has no `status` subresource. Users write its status like any other field. */
export function hasOwnStatus(location: ObjectLocation, definition: StoredObject | undefined): boolean {
  if (!isCustom(location) || definition === undefined || !('object' in definition)) return false;
  const spec = objectIn(definition.object['spec']);
  // The subresource can be declared for the whole CRD, or for each version.
  const levels = [spec, ...listIn(spec['versions']).map(objectIn)];
  return levels.every((level) => fieldAt(level, 'subresources', 'status') === undefined);
}

/**
 * Returns true for Secrets and ConfigMaps. They have no status, so they can be replaced or deleted even if they are encrypted and the API
 * server's keys are not available.
 */
export function isPlainData({ kind }: ObjectLocation): boolean {
  return kind === 'Secret' || kind === 'ConfigMap';
}
