import { asText, type KeyValue } from '@etcd-ops/core';
import type { FieldChange, ShownValue, Value } from '../schemas/values.ts';
import { formatJson, isCompressed, parseJson, readStoredObject, type JsonValue } from '@etcd-ops/kubernetes/objects';
import { formatYaml } from '../../yaml/index.ts';
import { withWrittenNumbers } from './written-json.ts';

/** Larger values are not also formatted as JSON and YAML, which takes about a second per MB. By default, etcd accepts 1.5 MiB. */
const FORMATTED_BYTES_MAX = 2 * 1024 * 1024;
/** The magic number with which the Kubernetes API server begins an object that it stores as protobuf. */
const OBJECT_PREFIX = 'k8s\0';
/** The self-describing tag with which a CBOR object begins. */
const CBOR_PREFIX = '\u00d9\u00d9\u00f7';

/** A value in every format that the console offers. */
export interface ReadValue {
  shown: ShownValue;
  /** The decoded fields. Undefined if the value is not structured data. */
  fields: JsonValue | undefined;
}

/** Decodes a whole stored value into the formats that the console shows, such as text, JSON and YAML. */
export function readValue(pair: KeyValue): ReadValue {
  const { value, lease, modRevision, createRevision, version } = pair;
  const { fields, ...form } = decodeValue(value);
  const text = shownText(value);
  const isFormatted = fields !== undefined && value.length <= FORMATTED_BYTES_MAX;
  return {
    fields,
    shown: {
      modRevision,
      createRevision,
      version,
      bytes: value.length,
      isCut: false,
      ...(lease === 0n ? {} : { lease: lease.toString(16) }),
      ...form,
      stored: form.stored ?? (text === undefined ? 'binary' : 'text'),
      ...(text === undefined ? {} : { text }),
      ...(isFormatted ? { json: formatJson(fields, 2), yaml: formatYaml(fields) } : {}),
      hex: Buffer.from(value).toString('hex'),
    },
  };
}

/** Returns the kind and the fields of a value, without the cost of formatting them. */
export function decodeValue(value: Uint8Array): Form {
  const form = detectEncoding(value);
  if (form.fields === undefined || form.stored !== 'json') return form;
  // Parsing can change how a number is written, so the numbers are taken from the stored text.
  return { ...form, fields: withWrittenNumbers(form.fields, Buffer.from(value).toString()) };
}

/** Returns the first changed fields, and the number of the others. */
export function firstChanges(all: readonly FieldChange[], max: number): Pick<Value, 'changes' | 'moreChanges'> {
  return { changes: all.slice(0, max), ...(all.length > max && { moreChanges: all.length - max }) };
}

/** Returns the metadata of a value without its content. */
export function withoutContent({ text: _text, json: _json, yaml: _yaml, ...facts }: ShownValue): ShownValue {
  return { ...facts, hex: '' };
}

/** How a value is encoded, and what could be decoded from it. It is empty for plain text and unknown binary data. */
interface Form {
  stored?: ShownValue['stored'];
  kind?: string;
  encryption?: string;
  fields?: JsonValue;
}

function detectEncoding(value: Uint8Array): Form {
  const head = Buffer.from(value.subarray(0, OBJECT_PREFIX.length)).toString('latin1');
  if (head.startsWith('k8s') || head.startsWith('{') || head.startsWith(CBOR_PREFIX) || isCompressed(value)) {
    const object = readStoredObject(Buffer.from(value));
    if (object.form === 'encrypted') {
      const { provider, keyName } = object.encryption;
      return { stored: 'encrypted', encryption: `${provider}, ${keyName}` };
    }
    if ('object' in object) {
      return {
        stored: object.form === 'cbor' || isCompressed(value) ? 'binary' : object.form,
        kind: object.kind,
        fields: object.object,
      };
    }
  }
  // Any other value is parsed only if it begins like a JSON object or array.
  if (!/^\s*[[{]/.test(Buffer.from(value.subarray(0, 64)).toString('latin1'))) return {};
  try {
    return { stored: 'json', fields: parseJson(value) };
  } catch {
    return {};
  }
}

const DECODER = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/** Matches a control character other than a line break or a tab. */
const CONTROL = /(?![\n\r\t])\p{Cc}/u;

/** Decodes a value as text for the console. It accepts direction marks and carriage returns, because the page makes them visible. */
export function shownText(value: Uint8Array): string | undefined {
  const text = asText(value);
  if (text !== undefined) return text;
  try {
    const decoded = DECODER.decode(value);
    return CONTROL.test(decoded) ? undefined : decoded;
  } catch {
    return undefined;
  }
}
