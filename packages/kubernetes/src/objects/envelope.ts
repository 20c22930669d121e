import { ProtoScanner } from '@etcd-ops/core';
import { withoutCompression } from './compression.ts';

/** The prefix of every value that an API server stores as protobuf (k8s.io/apimachinery, runtime/serializer/protobuf). */
const MAGIC = Buffer.from('k8s\0');
/** An upper bound for the length of an apiVersion or kind. */
const NAME_BYTES_MAX = 1024;

/**
 * The wrapper around a stored protobuf object (runtime.Unknown). Field 2 of the wrapper is the object itself. Field 1 is a nested message,
 * whose first two fields are the apiVersion and the kind.
 */
export interface Envelope {
  apiVersion: string;
  kind: string;
  message: Uint8Array;
}

/**
 * Decodes the protobuf envelope of a Kubernetes object, or returns undefined for any other value.
 * @throws EtcdOpsError if the envelope is damaged.
 */
export function readEnvelope(stored: Uint8Array): Envelope | undefined {
  const value = withoutCompression(stored);
  if (!MAGIC.every((byte, index) => value[index] === byte)) return undefined;
  const envelope: Envelope = { apiVersion: '', kind: '', message: new Uint8Array() };
  const outer = new ProtoScanner(value.subarray(MAGIC.length));
  while (outer.nextField()) {
    if (outer.tag === TYPE_TAG) readType(outer.takeBytes(), envelope);
    else if (outer.tag === MESSAGE_TAG) envelope.message = outer.takeBytes();
    else outer.skip();
  }
  return envelope;
}

const TYPE_TAG = (1 << 3) | 2;
const MESSAGE_TAG = (2 << 3) | 2;
const API_VERSION_TAG = (1 << 3) | 2;
const KIND_TAG = (2 << 3) | 2;

function readType(bytes: Uint8Array, envelope: Envelope): void {
  const inner = new ProtoScanner(bytes);
  while (inner.nextField()) {
    if (inner.tag === API_VERSION_TAG) envelope.apiVersion = decodeName(inner.takeBytes());
    else if (inner.tag === KIND_TAG) envelope.kind = decodeName(inner.takeBytes());
    else inner.skip();
  }
}

function decodeName(bytes: Uint8Array): string {
  return Buffer.from(bytes.subarray(0, NAME_BYTES_MAX)).toString();
}
