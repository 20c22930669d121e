import { decode } from 'cborg';
import type { JsonValue } from './stored-object.ts';

/** The tag "self-described CBOR", with which an API server begins each value (k8s.io/apimachinery, runtime/serializer/cbor). */
const MAGIC = [0xd9, 0xd9, 0xf7];
/** Maximum nesting depth, which is the same as for JSON. A limit is needed because callers process the result recursively. */
const DEPTH_MAX = 1_000;

export function isCbor(value: Uint8Array): boolean {
  return MAGIC.every((byte, index) => value[index] === byte);
}

/** Decodes a custom resource stored with the feature gate CBORServingAndStorage. @throws Error when it is damaged. */
export function parseCbor(value: Uint8Array): JsonValue {
  return toJson(decode(value.subarray(MAGIC.length), { useMaps: true, allowUndefined: false }), 0);
}

function toJson(value: unknown, depth: number): JsonValue {
  if (depth > DEPTH_MAX) throw new RangeError(`it is nested more than ${DEPTH_MAX} deep`);
  // Kubernetes writes all text as byte strings, because a string of Go need not be valid UTF-8.
  if (value instanceof Uint8Array) return Buffer.from(value.buffer, value.byteOffset, value.length).toString();
  if (Array.isArray(value)) return value.map((item) => toJson(item, depth + 1));
  if (!(value instanceof Map)) return value as JsonValue;
  return Object.fromEntries(
    [...value].map(([name, field]): [string, JsonValue] => {
      const text = toJson(name, depth + 1);
      if (typeof text !== 'string') throw new TypeError('a field name in it is not text');
      return [text, toJson(field, depth + 1)];
    }),
  );
}
