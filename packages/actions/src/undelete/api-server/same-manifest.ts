import { isDeepStrictEqual } from 'node:util';
import {
  addressesOf,
  cleanManifest,
  factsOf,
  listIn,
  objectIn,
  toServedVersion,
  type JsonObject,
  type JsonValue,
} from '@etcd-ops/kubernetes/objects';

/** Returns whether an object from an API server matches a manifest, ignoring what controllers add. */
export function isAsManifest(served: JsonObject, manifest: JsonObject): boolean {
  const isService = manifest['kind'] === 'Service' && manifest['apiVersion'] === 'v1';
  const [left, right] = [served, manifest].map((object) => {
    const { metadata, spec, ...rest } = cleanManifest(asStored(object));
    const { finalizers: _finalizers, ...otherMetadata } = objectIn(metadata);
    return pruned({
      ...rest,
      metadata: otherMetadata,
      spec: isService ? withoutAddresses(objectIn(spec)) : (spec ?? null),
    });
  });
  return isDeepStrictEqual(left, right) && (!isService || hasChosenAddresses(served, manifest));
}

/** Whether two versions of an object differ only in their status and finalizers. */
export function isSameButForStatus(left: JsonObject, right: JsonObject): boolean {
  // `factsOf` adds what a manifest lacks, such as the uid and the owners. The raw spec has the fields that cleaning removes.
  const [one, other] = [left, right].map((object) => [factsOf(object), object['spec']]);
  return isDeepStrictEqual(one, other) && isAsManifest(left, cleanManifest(right));
}

/** Returns whether the object from the API server equals the stored object in all fields. */
export function isAsStored(served: JsonObject, stored: JsonObject): boolean {
  const [left, right] = [served, toServedVersion(structuredClone(stored))].map((object) => pruned(asStored(object)));
  return isDeepStrictEqual(left, right);
}

/** Removes the fields that an API server adds to its responses but does not store: the resourceVersion, and the type of claim templates. */
export function asStored(object: JsonObject): JsonObject {
  const { resourceVersion: _revision, ...metadata } = objectIn(object['metadata']);
  const spec = objectIn(object['spec']);
  const isStatefulSet = object['kind'] === 'StatefulSet' && object['apiVersion'] === 'apps/v1';
  if (!isStatefulSet || !('volumeClaimTemplates' in spec)) return { ...object, metadata };
  const volumeClaimTemplates = listIn(spec['volumeClaimTemplates'])
    .map(objectIn)
    .map(({ apiVersion: _version, kind: _kind, ...claim }) => claim);
  return { ...object, metadata, spec: { ...spec, volumeClaimTemplates } };
}

/**
 * Removes the cluster IPs and node ports from a Service's spec, so that they can be compared separately. They would otherwise be lost when
 * a manifest is cleaned of server-set fields for the second time. Cleaning keeps only the addresses that `managedFields` shows a user to
 * have chosen, and the first cleaning removes `managedFields`.
 */
function withoutAddresses({
  clusterIP,
  clusterIPs: _all,
  healthCheckNodePort: _port,
  ports,
  ...spec
}: JsonObject): JsonObject {
  const portsWithoutNodePort = listIn(ports)
    .map(objectIn)
    .map(({ nodePort: _nodePort, ...port }) => port);
  return { ...spec, ports: portsWithoutNodePort, isHeadless: clusterIP === 'None' };
}

/** Returns whether the live Service has every cluster IP and node port that the manifest asks for. */
function hasChosenAddresses(served: JsonObject, manifest: JsonObject): boolean {
  const [present, chosen] = [served, manifest].map((service) => Object.values(addressesOf(service)).flat());
  return chosen!.every((address) => present!.includes(address));
}

/**
 * Drops null and empty fields, because an API server returns an empty protobuf message as null, as {} or not at all. An empty selector is
 * kept, because it selects everything.
 */
function pruned(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return value.map(pruned);
  // An integer may be a bigint on one side and a number on the other.
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint' ? Number(value) : value;
  const fields = Object.entries(value).map(([name, field]) => [name, pruned(field)] as const);
  return Object.fromEntries(
    fields.filter(([name, field]) => field !== null && (/selector$/i.test(name) || !isDeepStrictEqual(field, {}))),
  );
}
