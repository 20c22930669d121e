import protobuf from 'protobufjs/minimal.js';
import { withoutCompression } from './compression.ts';
import { readEnvelope } from './envelope.ts';
import { messageOfKind, messageType } from './field-types.ts';
import { formatJson } from './json-text.ts';
import { listIn, objectIn, textIn } from './object-facts.ts';
import { readStoredObject } from './read-stored-object.ts';
import type { JsonObject } from './stored-object.ts';

/** Length of the prefix `k8s\0`, with which every stored protobuf object begins. */
const MAGIC_BYTES = 4;
/** The wire type of a length-delimited field. A tag holds the field number above a wire type of 3 bits. */
const WIRE_BYTES = 2;
/** Protobuf field numbers: the object in runtime.Unknown, the metadata in the object, and then the fields of ObjectMeta. */
const OBJECT = 2;
const METADATA = 1;
const GENERATION = 7;
const DELETION_TIMESTAMP = 9;
const DELETION_GRACE_PERIOD = 10;
const LABELS = 11;
const ANNOTATIONS = 12;
const OWNER_REFERENCES = 13;
const FINALIZERS = 14;
const MANAGED_FIELDS = 17;
const FIELD_NUMBERS = {
  labels: LABELS,
  annotations: ANNOTATIONS,
  ownerReferences: OWNER_REFERENCES,
  managedFields: MANAGED_FIELDS,
};

/** The finalizers that an API server adds for the garbage collector when an object is deleted. */
const DELETION_FINALIZERS = ['foregroundDeletion', 'orphan'];

/** The additional parts that {@link replaceContent} can take from the old object. `status` applies only to custom resources. */
export type OldPart = 'ownerReferences' | 'managedFields' | 'status';

/**
 * Returns the stored value without its ownerReferences. Everything else is preserved, byte for byte in protobuf, and value for value in
 * JSON and CBOR.
 * @returns undefined if the value is encrypted or has an unknown format.
 */
export function removeOwnerReferences(value: Uint8Array): Buffer | undefined {
  const stored = readStoredObject(value);
  if (!('object' in stored)) return undefined;
  if (stored.form === 'protobuf') {
    return editObject(value, (message) =>
      editField(message, METADATA, (metadata) => filterFields(metadata, (field) => field !== OWNER_REFERENCES)),
    );
  }
  delete objectIn(stored.object['metadata'])['ownerReferences'];
  return jsonValue(stored.object);
}

/**
 * Gives a live object the content, labels and annotations of an old version, as an update through the API server would. The uid, owners,
 * finalizers and status are kept, and the generation is incremented.
 * @returns undefined unless both values can be decoded, and have the same format and API version.
 */
export function replaceContent(live: Uint8Array, old: Uint8Array, parts: readonly OldPart[] = []): Buffer | undefined {
  const [current, previous] = [readStoredObject(live), readStoredObject(old)];
  if (!('object' in current && 'object' in previous) || current.apiVersion !== previous.apiVersion) return undefined;
  if ((current.form === 'protobuf') !== (previous.form === 'protobuf')) return undefined;
  const metadata = objectIn(current.object['metadata']);
  const oldMetadataNames = ['labels', 'annotations', ...parts.filter((part) => part !== 'status')] as const;
  const { generation } = metadata;
  const nextGeneration = typeof generation === 'number' ? generation + 1 : undefined;
  if (current.form === 'protobuf') {
    return replaceFields(
      live,
      old,
      nextGeneration,
      oldMetadataNames.map((name) => FIELD_NUMBERS[name]),
    );
  }
  const { status: _status, ...object } = previous.object;
  for (const name of oldMetadataNames) copyField(name, objectIn(previous.object['metadata']), metadata);
  if (nextGeneration !== undefined) metadata['generation'] = nextGeneration;
  copyField('status', parts.includes('status') ? previous.object : current.object, object);
  return jsonValue({ ...object, metadata });
}

function copyField(name: string, from: JsonObject, to: JsonObject): void {
  if (from[name] === undefined) delete to[name];
  else to[name] = from[name];
}

/** Encodes an object as an API server stores JSON, with a final newline. A server that stores CBOR can read this JSON too. */
export function jsonValue(object: JsonObject): Buffer {
  return Buffer.from(`${formatJson(object)}\n`);
}

/** Does `replaceContent` for protobuf. Metadata and status stay live, except for the metadata fields in `oldFields`. The rest is old. */
function replaceFields(
  live: Uint8Array,
  old: Uint8Array,
  generation: number | undefined,
  oldFields: readonly number[],
): Buffer {
  const { apiVersion, kind, message: oldMessage } = readEnvelope(old)!;
  const { fields } = messageType(messageOfKind(apiVersion, kind)!);
  const isLive = (field: number): boolean => field === METADATA || fields.get(field)?.jsonName === 'status';
  const isOld = (field: number): boolean => oldFields.includes(field);
  const oldMetadata = fieldsOf(oldMessage).find(({ number }) => number === METADATA)?.content ?? new Uint8Array();
  const generationFields = generation === undefined ? [] : [numberField(GENERATION, generation)];
  const mergeMetadata = (metadata: Uint8Array): Buffer =>
    Buffer.concat([
      filterFields(metadata, (field) => !isOld(field) && field !== GENERATION),
      ...generationFields,
      filterFields(oldMetadata, isOld),
    ]);
  return editObject(live, (message) =>
    Buffer.concat([
      editField(filterFields(message, isLive), METADATA, mergeMetadata),
      filterFields(oldMessage, (field) => !isLive(field)),
    ]),
  );
}

/**
 * Begins the deletion of a protobuf object: sets its deletionTimestamp and grace period, and increments its generation if it has one.
 * Source: markAsDeleting in k8s.io/apiserver, registry/generic/registry/store.go.
 */
export function withDeletionFields(
  value: Uint8Array,
  mark: { timeMs: number; graceSeconds: number; generation: number | undefined },
): Buffer {
  const replaced = [GENERATION, DELETION_TIMESTAMP, DELETION_GRACE_PERIOD];
  return editObject(value, (message) =>
    editField(message, METADATA, (metadata) =>
      Buffer.concat([
        filterFields(metadata, (field) => !replaced.includes(field)),
        numberField(GENERATION, mark.generation ?? 0),
        // A timestamp is a message whose field 1 has the seconds.
        bytesField(DELETION_TIMESTAMP, numberField(1, Math.floor(mark.timeMs / 1_000))),
        numberField(DELETION_GRACE_PERIOD, mark.graceSeconds),
      ]),
    ),
  );
}

/** Replaces or adds a top-level bytes field of a stored protobuf object. */
export function withBytesField(value: Uint8Array, field: number, content: Uint8Array): Buffer {
  return editObject(value, (message) =>
    Buffer.concat([filterFields(message, (number) => number !== field), bytesField(field, content)]),
  );
}

/** Cancels a pending deletion: removes the deletionTimestamp, the grace period and the finalizers of the garbage collector. */
export function withoutDeletion(value: Uint8Array): Buffer {
  return editMetadata(value, {
    json: (metadata) => {
      delete metadata['deletionTimestamp'];
      delete metadata['deletionGracePeriodSeconds'];
      metadata['finalizers'] = listIn(metadata['finalizers']).filter(
        (one) => !DELETION_FINALIZERS.includes(textIn(one)),
      );
    },
    isKept: ({ number, content }) =>
      number === FINALIZERS
        ? !DELETION_FINALIZERS.includes(textOf(content))
        : number !== DELETION_TIMESTAMP && number !== DELETION_GRACE_PERIOD,
  });
}

/** Sets an annotation of a readable object, or removes the annotation if `text` is undefined. */
export function withAnnotation(value: Uint8Array, name: string, text: string | undefined): Buffer {
  // In protobuf, each annotation is a message with its name in field 1 and its value in field 2.
  const entry = (content: string): Buffer =>
    Buffer.concat([bytesField(1, Buffer.from(name)), bytesField(2, Buffer.from(content))]);
  return editMetadata(value, {
    json: (metadata) => {
      const { [name]: _old, ...others } = objectIn(metadata['annotations']);
      metadata['annotations'] = text === undefined ? others : { ...others, [name]: text };
      if (text === undefined && Object.keys(others).length === 0) delete metadata['annotations'];
    },
    isKept: ({ number, content }) =>
      number !== ANNOTATIONS || textOf(fieldsOf(content!).find((one) => one.number === 1)?.content) !== name,
    added: text === undefined ? [] : [bytesField(ANNOTATIONS, entry(text))],
  });
}

/** Sets a string field in the spec of a readable object. */
export function withSpecText(value: Uint8Array, name: string, text: string): Buffer {
  const { object, isProtobuf } = decodeOrThrow(value);
  if (!isProtobuf) return jsonValue({ ...object, spec: { ...objectIn(object['spec']), [name]: text } });
  const { apiVersion, kind } = readEnvelope(value)!;
  const fieldIn = (message: string, wanted: string) =>
    [...messageType(message).fields.values()].find(({ jsonName }) => jsonName === wanted)!;
  const spec = fieldIn(messageOfKind(apiVersion, kind)!, 'spec');
  const { number } = fieldIn(spec.type, name);
  const edit: Edit = (fields) =>
    Buffer.concat([filterFields(fields, (field) => field !== number), bytesField(number, Buffer.from(text))]);
  return editObject(value, (message) => editField(message, spec.number, edit));
}

/**
 * One edit of an object's metadata, described for both encodings. For JSON, `json` changes the metadata in place. For protobuf, `isKept`
 * selects the fields to keep, and `added` has the fields to add.
 */
interface MetadataEdit {
  json: (metadata: JsonObject) => void;
  isKept: (field: Field) => boolean;
  added?: readonly Uint8Array[];
}

function editMetadata(value: Uint8Array, { json, isKept, added = [] }: MetadataEdit): Buffer {
  const { object, isProtobuf } = decodeOrThrow(value);
  if (isProtobuf) {
    const edit: Edit = (metadata) =>
      Buffer.concat([...fieldsOf(metadata).flatMap((one) => (isKept(one) ? [one.bytes] : [])), ...added]);
    return editObject(value, (message) => editField(message, METADATA, edit));
  }
  json(objectIn(object['metadata']));
  return jsonValue(object);
}

function decodeOrThrow(value: Uint8Array): { object: JsonObject; isProtobuf: boolean } {
  const stored = readStoredObject(value);
  if (!('object' in stored)) throw new TypeError('only a readable object can be edited');
  return { object: stored.object, isProtobuf: stored.form === 'protobuf' };
}

function textOf(content: Uint8Array | undefined): string {
  return Buffer.from(content ?? []).toString();
}

type Edit = (message: Uint8Array) => Uint8Array;

/** Edits the object inside a stored protobuf value, and keeps the envelope around it. The result is not compressed. */
function editObject(stored: Uint8Array, edit: Edit): Buffer {
  const value = withoutCompression(stored);
  return Buffer.concat([value.subarray(0, MAGIC_BYTES), editField(value.subarray(MAGIC_BYTES), OBJECT, edit)]);
}

function editField(message: Uint8Array, field: number, edit: Edit): Buffer {
  return Buffer.concat(
    fieldsOf(message).map(({ number, bytes, content }) =>
      number === field && content !== undefined ? bytesField(field, edit(content)) : bytes,
    ),
  );
}

function numberField(field: number, value: number): Buffer {
  return protobuf.Writer.create()
    .uint32(field << 3)
    .int64(value)
    .finish() as Buffer;
}

export function bytesField(field: number, content: Uint8Array): Buffer {
  return protobuf.Writer.create()
    .uint32((field << 3) | WIRE_BYTES)
    .bytes(content)
    .finish() as Buffer;
}

function filterFields(message: Uint8Array, isKept: (field: number) => boolean): Buffer {
  return Buffer.concat(fieldsOf(message).flatMap(({ number, bytes }) => (isKept(number) ? [bytes] : [])));
}

interface Field {
  number: number;
  /** The whole encoded field, including its tag. */
  bytes: Uint8Array;
  /** The payload, if the field is length-delimited. */
  content: Uint8Array | undefined;
}

/** Splits a protobuf message into its fields. */
function fieldsOf(message: Uint8Array): Field[] {
  const fields: Field[] = [];
  const reader = protobuf.Reader.create(message);
  while (reader.pos < reader.len) {
    const start = reader.pos;
    const tag = reader.uint32();
    const content = (tag & 7) === WIRE_BYTES ? reader.bytes() : undefined;
    if (content === undefined) reader.skipType(tag & 7);
    fields.push({ number: tag >>> 3, bytes: message.subarray(start, reader.pos), content });
  }
  return fields;
}
