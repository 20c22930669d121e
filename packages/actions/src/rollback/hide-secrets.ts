// Hides secret values in the diffs of a rollback plan, because plans end up in CI logs. Tools copy a Secret's data into arbitrary
// annotations, so a plan shows only the values that are known to be harmless.
import { isDeepStrictEqual } from 'node:util';
import type { JsonObject, JsonValue } from '@etcd-ops/kubernetes/objects';

const HARMLESS_FIELDS = new Set([
  'apiVersion',
  'kind',
  'immutable',
  'metadata.name',
  'metadata.namespace',
  'metadata.ownerReferences',
  'metadata.deletionTimestamp',
]);
/** For these fields, a diff shows the names of the entries. Any other field is hidden as a whole. */
const LISTED_FIELDS = new Set(['data', 'stringData', 'metadata', 'metadata.annotations', 'metadata.labels']);

/** Returns both versions of an object with placeholders for their values. A placeholder shows only whether its value changes. */
export function hideValues(now: JsonObject, then: JsonObject): [JsonObject, JsonObject] {
  return [hideEntries(now, then, '(hidden, current value)'), hideEntries(then, now, '(hidden, old value)')];
}

/** Replaces the values of `own` with placeholders: `ifChanged` where `other` differs. `prefix` is the path of `own` in the object. */
function hideEntries(own: JsonObject, other: JsonObject, ifChanged: string, prefix = ''): JsonObject {
  const hide = (name: string, value: JsonValue): JsonValue => {
    const [path, counterpart] = [prefix + name, other[name]];
    if (HARMLESS_FIELDS.has(path)) return value;
    if (LISTED_FIELDS.has(path) && isMap(value)) {
      return hideEntries(value, isMap(counterpart) ? counterpart : {}, ifChanged, `${path}.`);
    }
    return isDeepStrictEqual(value, counterpart) ? '(hidden)' : ifChanged;
  };
  return Object.fromEntries(Object.entries(own).map(([name, value]) => [name, hide(name, value)]));
}

function isMap(value: JsonValue | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * Returns whether a text contains the manifest of a Secret, as YAML or JSON and with any quoting. A mere reference to a Secret does not
 * count, because it has no data.
 */
export function quotesSecret(text: string): boolean {
  // Both `kind: Secret` and a field `data` or `stringData` must occur. In JSON within JSON, quotes and line breaks are escaped.
  return /kind[\\"' ]*:[\\"'\s]*Secret\b/.test(text) && /(?:(?:\b|\\n)data|stringData)[\\"' ]*:/.test(text);
}
