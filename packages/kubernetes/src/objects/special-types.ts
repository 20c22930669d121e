import { ProtoScanner } from '@etcd-ops/core';
import { parseJson } from './json-text.ts';
import type { JsonValue } from './stored-object.ts';

/** Decodes the types of k8s.io/apimachinery that have a custom JSON form. Returns undefined for an ordinary message. */
export function decodeSpecialType(type: string, bytes: Uint8Array): JsonValue | undefined {
  return Object.hasOwn(SPECIAL_TYPES, type) ? SPECIAL_TYPES[type]!(bytes) : undefined;
}

const SPECIAL_TYPES: Readonly<Record<string, (bytes: Uint8Array) => JsonValue>> = {
  'meta.v1.Time': (bytes) => decodeTime(bytes, 0),
  'meta.v1.MicroTime': (bytes) => decodeTime(bytes, 6),
  'resource.Quantity': (bytes) => textOf(readFields(bytes).get(1)),
  'intstr.IntOrString': (bytes) => {
    const fields = readFields(bytes);
    // Field 1 is the type, where 1 means a string. Field 2 has the integer, and field 3 the string.
    return fields.get(1) === 1n ? textOf(fields.get(3)) : Number(BigInt.asIntN(32, numberOf(fields.get(2))));
  },
  'meta.v1.FieldsV1': decodeJson,
  'runtime.RawExtension': decodeJson,
  'certificates.v1.ExtraValue': decodeStrings,
  'certificates.v1beta1.ExtraValue': decodeStrings,
};

/** Decodes a timestamp of seconds (field 1) and nanoseconds (field 2) since 1970. An empty message means that the time is not set. */
function decodeTime(bytes: Uint8Array, decimals: 0 | 6): JsonValue {
  if (bytes.length === 0) return null;
  const fields = readFields(bytes);
  const date = new Date(Number(BigInt.asIntN(64, numberOf(fields.get(1)))) * 1000);
  if (Number.isNaN(date.getTime())) throw new RangeError('a time in it is out of range');
  const seconds = date.toISOString().slice(0, -'.000Z'.length);
  if (decimals === 0) return `${seconds}Z`;
  const micros = (numberOf(fields.get(2)) / 1000n).toString().padStart(6, '0');
  return `${seconds}.${micros}Z`;
}

/** Decodes a message whose field 1 contains JSON as bytes. */
function decodeJson(bytes: Uint8Array): JsonValue {
  const raw = readFields(bytes).get(1);
  return raw instanceof Uint8Array && raw.length > 0 ? parseJson(raw) : null;
}

function decodeStrings(bytes: Uint8Array): JsonValue {
  const scanner = new ProtoScanner(bytes);
  const texts: string[] = [];
  while (scanner.nextField()) texts.push(textOf(scanner.takeBytes()));
  return texts;
}

/** Reads the fields of a message by their number. If a field is repeated, its last value wins. */
function readFields(bytes: Uint8Array): Map<number, bigint | Uint8Array> {
  const scanner = new ProtoScanner(bytes);
  const fields = new Map<number, bigint | Uint8Array>();
  while (scanner.nextField()) {
    // A tag is the field number times 8, plus the wire type. Type 0 is a varint, and type 2 has a length.
    const number = Math.floor(scanner.tag / 8);
    if (scanner.tag % 8 === 0) fields.set(number, scanner.takeBigInt());
    else if (scanner.tag % 8 === 2) fields.set(number, scanner.takeBytes());
    else scanner.skip();
  }
  return fields;
}

function numberOf(value: bigint | Uint8Array | undefined): bigint {
  return typeof value === 'bigint' ? value : 0n;
}

function textOf(value: bigint | Uint8Array | undefined): string {
  return value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length).toString() : '';
}
