import { asText, type KeyValue } from '@etcd-ops/core';
import type { ShownValue } from '../schemas/values.ts';
import { formatJson, isCompressed, parseJson, readStoredObject, type JsonValue } from '@etcd-ops/kubernetes/objects';
import { formatYaml, withWrittenNumbers } from './written-json.ts';

const TEXT_BYTES_MAX = 1_000_000;
const HEX_BYTES_MAX = 4_096;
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

/** Decodes a stored value into the formats that the console shows, such as text, JSON and YAML. */
export function readValue(pair: KeyValue): ReadValue {
  const { value, lease, modRevision, createRevision, version } = pair;
  const isCut = value.length > TEXT_BYTES_MAX;
  const { fields: parsed, ...form } = detectEncoding(value);
  const isJson = parsed !== undefined && form.stored === 'json';
  // Parsing can change how a number is written, so the numbers are taken from the stored text.
  const fields = isJson ? withWrittenNumbers(parsed, Buffer.from(value).toString()) : parsed;
  const text = shownText(isCut ? withoutCutCharacter(value.subarray(0, TEXT_BYTES_MAX)) : value);
  return {
    fields,
    shown: {
      modRevision,
      createRevision,
      version,
      bytes: value.length,
      isCut,
      ...(lease === 0n ? {} : { lease: lease.toString(16) }),
      ...form,
      stored: form.stored ?? (text === undefined ? 'binary' : 'text'),
      ...(text === undefined ? {} : { text }),
      ...(fields === undefined
        ? {}
        : {
            json: formatJson(fields, 2),
            yaml: formatYaml(fields),
          }),
      hex: Buffer.from(value.subarray(0, HEX_BYTES_MAX)).toString('hex'),
    },
  };
}

/** Returns the metadata of a value without its content. */
export function withoutContent({ text: _text, json: _json, yaml: _yaml, ...facts }: ShownValue): ShownValue {
  return { ...facts, hex: '' };
}

/** How a value is encoded, and what could be decoded from it. It is empty for plain text, unknown binary data and oversized values. */
interface Form {
  stored?: ShownValue['stored'];
  kind?: string;
  encryption?: string;
  fields?: JsonValue;
}

function detectEncoding(value: Uint8Array): Form {
  if (value.length > TEXT_BYTES_MAX) return {};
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
function shownText(value: Uint8Array): string | undefined {
  const text = asText(value);
  if (text !== undefined) return text;
  try {
    const decoded = DECODER.decode(value);
    return CONTROL.test(decoded) ? undefined : decoded;
  } catch {
    return undefined;
  }
}

/** Removes the last UTF-8 character, which truncating the value may have left incomplete. */
function withoutCutCharacter(bytes: Uint8Array): Uint8Array {
  let end = bytes.length;
  // Skip the continuation bytes (10xxxxxx). The byte before them starts the character.
  while (end > 0 && (bytes[end - 1]! & 0xc0) === 0x80) end--;
  return bytes.subarray(0, Math.max(0, end - 1));
}
