import { ProtoScanner } from '@etcd-ops/core';
import { withoutCompression } from './compression.ts';
import { readEnvelope } from './envelope.ts';
import { factsOf } from './object-facts.ts';
import { readStoredObject } from './read-stored-object.ts';

/** The metadata needed to trace a cascading deletion: the object's owners, and whether it has a deletionTimestamp. */
export interface ObjectLifecycle {
  uid: string;
  ownerUids: string[];
  hasController: boolean;
  isBeingDeleted: boolean;
}

/** Tags of ObjectMeta and OwnerReference. Source: k8s.io/apimachinery, pkg/apis/meta/v1/generated.proto. */
const METADATA = (1 << 3) | 2;
const UID = (5 << 3) | 2;
const DELETION_TIMESTAMP = (9 << 3) | 2;
const OWNER = (13 << 3) | 2;
const OWNER_UID = (4 << 3) | 2;
const OWNER_IS_CONTROLLER = 6 << 3;

/** Reads an object's owners and deletion state, or undefined if it is encrypted or unreadable. In protobuf, only metadata is read. */
export function readLifecycle(value: Uint8Array): ObjectLifecycle | undefined {
  try {
    const envelope = readEnvelope(value);
    if (envelope !== undefined) return readMetadata(envelope.message);
  } catch {
    return undefined;
  }
  // The value is not protobuf, so it is decoded as a whole.
  const stored = readStoredObject(value);
  if (!('object' in stored)) return undefined;
  const { uid, owners, isBeingDeleted } = factsOf(stored.object);
  const hasController = owners.some(({ isController }) => isController);
  return { uid, ownerUids: owners.map((owner) => owner.uid), hasController, isBeingDeleted };
}

/**
 * Returns whether an object has a deletionTimestamp. It is fast enough to scan a whole day of writes, because a JSON or CBOR value is
 * decoded only if it contains the text `deletionTimestamp`.
 */
export function hasDeletionTimestamp(value: Uint8Array): boolean {
  const bytes = withoutCompression(value);
  // Always scan a protobuf value, which begins with `k8s\0`. Searching it for the text would not work, because protobuf has no field names.
  const mayHave = bytes[3] === 0 || bytes.includes('deletionTimestamp');
  return mayHave && readLifecycle(bytes)?.isBeingDeleted === true;
}

/** Returns the owners of an object for display, such as `Deployment web`. */
export function ownersOf(value: Uint8Array): string[] {
  const stored = readStoredObject(value);
  return 'object' in stored ? factsOf(stored.object).owners.map(({ kind, name }) => `${kind} ${name}`) : [];
}

function readMetadata(message: Uint8Array): ObjectLifecycle | undefined {
  const object = new ProtoScanner(message);
  // The metadata is the first field of every object.
  if (!object.nextField() || object.tag !== METADATA) return undefined;
  const lifecycle: ObjectLifecycle = { uid: '', ownerUids: [], hasController: false, isBeingDeleted: false };
  const metadata = new ProtoScanner(object.takeBytes());
  while (metadata.nextField()) {
    if (metadata.tag === UID) lifecycle.uid = Buffer.from(metadata.takeBytes()).toString();
    else if (metadata.tag === DELETION_TIMESTAMP) lifecycle.isBeingDeleted = metadata.takeBytes().length > 0;
    else if (metadata.tag === OWNER) readOwner(metadata.takeBytes(), lifecycle);
    else metadata.skip();
  }
  return lifecycle;
}

function readOwner(bytes: Uint8Array, lifecycle: ObjectLifecycle): void {
  const owner = new ProtoScanner(bytes);
  while (owner.nextField()) {
    if (owner.tag === OWNER_UID) lifecycle.ownerUids.push(Buffer.from(owner.takeBytes()).toString());
    else if (owner.tag === OWNER_IS_CONTROLLER) {
      lifecycle.hasController = owner.takeNumber() === 1 || lifecycle.hasController;
    } else owner.skip();
  }
}
