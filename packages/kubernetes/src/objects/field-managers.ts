import { isDeepStrictEqual } from 'node:util';
import { tryParseJson } from '@etcd-ops/core';
import { fieldAt, textIn } from './object-facts.ts';
import type { JsonObject, JsonValue } from './stored-object.ts';

/**
 * Returns the field managers that the API server recorded for a write, such as `kubectl-edit` or `kube-controller-manager (scale)`. Empty when the
 * records do not tell: a write that only removes fields, or sets a deletionTimestamp, may leave no trace.
 * Source: k8s.io/apimachinery, pkg/util/managedfields/internal/managedfieldsupdater.go and scalehandler.go.
 * @param before Undefined for the write that created the object.
 */
export function managersOf(before: JsonObject | undefined, after: JsonObject): string[] {
  const known = new Set(entriesOf(before).map(identityOf));
  const entries = entriesOf(after);
  // Undelete and rollback write old `managedFields` entries back. Those name earlier writers, not the author of this write.
  if (before === undefined ? entries.length > 1 : entries.some((entry) => isOlder(entry, entriesOf(before)))) return [];
  // An entry with a new time identifies the writer. A manager that only loses fields to another one keeps its old time.
  const renewed = entries.filter((entry) => !known.has(identityOf(entry)));
  if (renewed.length > 0) return [...new Set(renewed.map(managerName))];
  // No entry has a new time: times have whole seconds, and entries of the subresource `scale` have none. So look for the one manager that
  // owns a changed field.
  const owners = new Set(entries.filter((entry) => ownsChange(entry['fieldsV1'], before, after)).map(managerName));
  if (owners.size === 0 && before !== undefined && isScaledToZero(before, after)) return ['unknown (scale)'];
  return owners.size === 1 ? [...owners] : [];
}

/**
 * Returns whether a write has scaled a workload to zero. The subresource `scale` omits a 0, so the API server sees a removed field,
 * and records no manager for it.
 */
function isScaledToZero(before: JsonObject, after: JsonObject): boolean {
  const [old, fresh] = [before, after].map((object) => fieldAt(object, 'spec', 'replicas'));
  return fresh === 0 && old !== 0 && entriesOf(before).some((entry) => ownsChange(entry['fieldsV1'], before, after));
}

function isOlder(entry: JsonObject, known: readonly JsonObject[]): boolean {
  const isSame = (other: JsonObject): boolean =>
    identityOf({ ...other, time: '' }) === identityOf({ ...entry, time: '' });
  return known.some((other) => isSame(other) && textIn(entry['time']) < textIn(other['time']));
}

function entriesOf(object: JsonObject | undefined): JsonObject[] {
  const entries = object && fieldAt(object, 'metadata', 'managedFields');
  return Array.isArray(entries) ? entries.filter(isObject) : [];
}

function identityOf(entry: JsonObject): string {
  return JSON.stringify(['manager', 'operation', 'subresource', 'time'].map((name) => textIn(entry[name])));
}

function managerName(entry: JsonObject): string {
  const [manager, subresource] = [textIn(entry['manager']), textIn(entry['subresource'])];
  // `kubectl scale` sets no field manager, so it gets the first word of its user agent. The other commands are named like this.
  if (subresource === 'scale' && /^kubectl(?:\.exe)?$/.test(manager)) return 'kubectl-scale';
  return subresource === '' || subresource === 'status' ? manager : `${manager} (${subresource})`;
}

/**
 * Returns whether a manager owns a field that differs between two versions.
 * @param owned A set of fields: `f:<name>` is a field, `k:<JSON>` the item of a list with those fields, `v:<JSON>` that value.
 */
function ownsChange(
  owned: JsonValue | undefined,
  before: JsonValue | undefined,
  after: JsonValue | undefined,
): boolean {
  if (!isObject(owned) || isDeepStrictEqual(before, after)) return false;
  const members = Object.entries(owned).filter(([name]) => name !== '.');
  if (members.length === 0) return true;
  return members.some(([name, inner]) => ownsChange(inner, memberOf(before, name), memberOf(after, name)));
}

function memberOf(value: JsonValue | undefined, name: string): JsonValue | undefined {
  const text = name.slice(2);
  if (name.startsWith('f:')) return isObject(value) && Object.hasOwn(value, text) ? value[text] : undefined;
  if (!Array.isArray(value)) return undefined;
  const wanted = tryParseJson(text) as JsonValue | undefined;
  if (wanted === undefined) return undefined;
  const fields = name.startsWith('k:') && isObject(wanted) ? Object.entries(wanted) : undefined;
  return value.find((item) =>
    fields === undefined
      ? isDeepStrictEqual(item, wanted)
      : isObject(item) && fields.every(([field, one]) => isDeepStrictEqual(item[field], one)),
  );
}

function isObject(value: JsonValue | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
