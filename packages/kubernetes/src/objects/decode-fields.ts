import { asBase64, ProtoScanner } from '@etcd-ops/core';
import { messageOfKind, messageType, type FieldType } from './field-types.ts';
import { decodeSpecialType } from './special-types.ts';
import type { JsonObject, JsonValue } from './stored-object.ts';

/** Maximum nesting depth. The deepest built-in type has 14 levels, so only a damaged value exceeds this limit. */
const DEPTH_MAX = 64;
/**
 * Maximum number of protobuf fields in one object. It limits the memory that a damaged or malicious value can use, because every two bytes
 * of input can be decoded into a separate JavaScript object.
 */
const FIELDS_MAX = 1_000_000;
const UNKNOWN_FIELDS_NAMED_MAX = 100;

const VARINT = 0;
const LENGTH_DELIMITED = 2;

/** The state that all levels of one decoding share: the count of fields read so far, and the paths of the unknown fields. */
interface Decoding {
  fields: number;
  unknownFields: string[];
}

export interface DecodedFields {
  object: JsonObject;
  unknownFields: readonly string[];
}

/**
 * Decodes the protobuf of a built-in Kubernetes object to the JSON that an API server would return. It follows a table of message types, in
 * which a field's type is `s` (string), `i` (integer), `b` (bool), `B` (bytes) or the name of a message. Unknown fields are kept as
 * `?<field number>`.
 * @throws EtcdOpsError, RangeError, Error when the object is damaged or of an unknown kind.
 */
export function decodeFields(given: { apiVersion: string; kind: string; message: Uint8Array }): DecodedFields {
  const { apiVersion, kind, message } = given;
  const type = messageOfKind(apiVersion, kind);
  if (type === undefined) {
    throw new Error(`the fields of ${apiVersion} ${kind} are not known to this version of etcd-ops`);
  }
  const decoding: Decoding = { fields: 0, unknownFields: [] };
  const object = decodeMessage(message, type, { decoding, depth: 0, path: '' });
  return { object: { apiVersion, kind, ...object }, unknownFields: decoding.unknownFields };
}

interface Position {
  decoding: Decoding;
  depth: number;
  path: string;
}

function decodeMessage(bytes: Uint8Array, type: string, position: Position): JsonObject {
  if (position.depth > DEPTH_MAX) throw new RangeError(`its messages are nested more than ${DEPTH_MAX} deep`);
  const { fields, lastNumber, neverOmitted } = messageType(type);
  const object: JsonObject = {};
  const scanner = new ProtoScanner(bytes);
  while (scanner.nextField()) {
    if (++position.decoding.fields > FIELDS_MAX) throw new RangeError(`it has more than ${FIELDS_MAX} fields`);
    // A tag is the field number times 8, plus the wire type. A field with an unexpected wire type counts as unknown.
    const field = fields.get(Math.floor(scanner.tag / 8));
    const wireType = scanner.tag % 8;
    if (field === undefined || wireType !== wireTypeOf(field)) keepUnknown(object, { scanner, position, lastNumber });
    else if (field.isInline) Object.assign(object, decodeMessage(scanner.takeBytes(), field.type, deeper(position)));
    else readField(object, field, { scanner, position });
  }
  for (const name of neverOmitted) object[name] ??= null;
  return object;
}

function wireTypeOf({ type, shape }: FieldType): number {
  return shape !== 'map' && (type === 'i' || type === 'b') ? VARINT : LENGTH_DELIMITED;
}

function readField(
  object: JsonObject,
  field: FieldType,
  { scanner, position }: { scanner: ProtoScanner; position: Position },
): void {
  const { jsonName, shape } = field;
  const inside = { ...deeper(position), path: `${position.path}.${jsonName}` };
  if (shape === 'list') ensureList(object, jsonName).push(readValue(scanner, field.type, inside));
  else if (shape === 'map') {
    const [name, value] = readEntry(scanner.takeBytes(), field.type, inside);
    const map = (object[jsonName] ??= {}) as JsonObject;
    // Use `defineProperty`, because `__proto__` is a valid label name, and a plain assignment would not create a property with that name.
    Object.defineProperty(map, name, { value, enumerable: true, configurable: true, writable: true });
  } else {
    const value = readValue(scanner, field.type, inside);
    // If a field occurs twice, the last value wins, even if it is an omitted zero.
    if (field.omitsZero && isZero(value)) delete object[jsonName];
    else object[jsonName] = value;
  }
}

function deeper({ decoding, depth, path }: Position): Position {
  return { decoding, depth: depth + 1, path };
}

function ensureList(object: JsonObject, name: string): JsonValue[] {
  return (object[name] ??= []) as JsonValue[];
}

function isZero(value: JsonValue): boolean {
  return value === '' || value === 0 || value === false || value === null;
}

function readValue(scanner: ProtoScanner, type: string, position: Position): JsonValue {
  if (type === 'i' || type === 'b') return readNumber(scanner, type);
  return readBytes(scanner.takeBytes(), type, position);
}

function readBytes(bytes: Uint8Array, type: string, position: Position): JsonValue {
  if (type === 's') return textOf(bytes);
  if (type === 'B') return asBase64(bytes);
  const special = decodeSpecialType(type, bytes);
  return special === undefined ? decodeMessage(bytes, type, position) : special;
}

function readNumber(scanner: ProtoScanner, type: string): number | bigint | boolean {
  const value = BigInt.asIntN(64, scanner.takeBigInt());
  if (type === 'b') return value !== 0n;
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}

/** Reads a map entry, which is a message with a key (field 1) and a value (field 2). A missing key or value is empty. */
function readEntry(bytes: Uint8Array, type: string, position: Position): [name: string, value: JsonValue] {
  const scanner = new ProtoScanner(bytes);
  let name = '';
  let value: JsonValue | undefined;
  while (scanner.nextField()) {
    if (scanner.tag === ((1 << 3) | LENGTH_DELIMITED)) name = textOf(scanner.takeBytes());
    else if (scanner.tag === ((2 << 3) | LENGTH_DELIMITED)) value = readValue(scanner, type, position);
    else scanner.skip();
  }
  return [name, value ?? readBytes(new Uint8Array(), type, position)];
}

/**
 * Keeps an unknown protobuf field under its number. There are two cases:
 * - The field was removed from Kubernetes, like `clusterName` in 1.25. It is dropped if it has its zero value, because older API servers
 *   wrote it even when it was unset.
 * - The field is newer than this version of etcd-ops. Even a zero value is kept, because it can be a setting such as an explicit `false`.
 */
function keepUnknown(
  object: JsonObject,
  { scanner, position, lastNumber }: { scanner: ProtoScanner; position: Position; lastNumber: number },
): void {
  const number = Math.floor(scanner.tag / 8);
  const value = readUnknown(scanner);
  if (number <= lastNumber && (value === '' || value === 0)) return;
  const { unknownFields } = position.decoding;
  // `slice` removes the leading dot of the path.
  if (unknownFields.length < UNKNOWN_FIELDS_NAMED_MAX) unknownFields.push(`${position.path}.?${number}`.slice(1));
  ensureList(object, `?${number}`).push(value);
}

function readUnknown(scanner: ProtoScanner): JsonValue {
  const wireType = scanner.tag % 8;
  if (wireType === VARINT) return readNumber(scanner, 'i');
  if (wireType === LENGTH_DELIMITED) return asBase64(scanner.takeBytes());
  scanner.skip();
  return null;
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
}
