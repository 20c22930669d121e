import type { JsonObject, JsonValue, StoredObject } from './stored-object.ts';

export interface OwnerReference {
  apiVersion: string;
  kind: string;
  name: string;
  uid: string;
  /** True if this owner is the object's controller, which created the object and manages it. */
  isController: boolean;
}

/** Metadata that defines relations between objects. */
export interface ObjectFacts {
  uid: string;
  owners: readonly OwnerReference[];
  /** True if the object's deletion has begun, and is waiting for finalizers or for the grace period. */
  isBeingDeleted: boolean;
  labels: Readonly<Record<string, JsonValue>>;
}

export function factsOf(object: JsonObject): ObjectFacts {
  const metadata = objectIn(object['metadata']);
  return {
    uid: textIn(metadata['uid']),
    owners: listIn(metadata['ownerReferences']).map(ownerOf),
    isBeingDeleted: (metadata['deletionTimestamp'] ?? null) !== null,
    labels: objectIn(metadata['labels']),
  };
}

/** Returns whether an object has a deletionTimestamp. The result is false for an encrypted object, whose state is unknown. */
export function isBeingDeleted(stored: StoredObject): boolean {
  return 'object' in stored && factsOf(stored.object).isBeingDeleted;
}

function ownerOf(value: JsonValue): OwnerReference {
  const owner = objectIn(value);
  return {
    apiVersion: textIn(owner['apiVersion']),
    kind: textIn(owner['kind']),
    name: textIn(owner['name']),
    uid: textIn(owner['uid']),
    isController: owner['controller'] === true,
  };
}

/** The addresses that only one Service in a cluster can use at a time. */
export interface ServiceAddresses {
  clusterIps: readonly string[];
  /** The node ports, without their protocols, because an API server allocates a port for all protocols at once. */
  nodePorts: readonly number[];
}

export function addressesOf(service: JsonObject): ServiceAddresses {
  const spec = objectIn(service['spec']);
  const ips = [textIn(spec['clusterIP']), ...listIn(spec['clusterIPs']).map(textIn)];
  const ports = [...listIn(spec['ports']).map((port) => objectIn(port)['nodePort']), spec['healthCheckNodePort']];
  return {
    clusterIps: [...new Set(ips)].filter((ip) => ip !== '' && ip !== 'None'),
    nodePorts: [...new Set(ports)].filter((port): port is number => typeof port === 'number' && port > 0),
  };
}

/** Splits `apps/v1`; the core group is `''`. */
export function splitApiVersion(apiVersion: string): { group: string; version: string } {
  const slash = apiVersion.indexOf('/');
  return { group: apiVersion.slice(0, Math.max(slash, 0)), version: apiVersion.slice(slash + 1) };
}

/** Returns the value at a path of field names. */
export function fieldAt(object: JsonObject, ...path: readonly string[]): JsonValue | undefined {
  return path.reduce<JsonValue | undefined>((value, name) => objectIn(value)[name], object);
}

// These three functions return an empty value instead of one of the wrong type, so that untrusted objects can be read without checks.
export function objectIn(value: JsonValue | undefined): JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? value : {};
}

export function listIn(value: JsonValue | undefined): readonly JsonValue[] {
  return Array.isArray(value) ? value : [];
}

export function textIn(value: JsonValue | undefined): string {
  return typeof value === 'string' ? value : '';
}
