import { isDeepStrictEqual } from 'node:util';
import { tryParseJson, type HistoryEntry } from '@etcd-ops/core';
import { fieldAt, textIn } from './object-facts.ts';
import type { JsonObject, JsonValue } from './stored-object.ts';

/**
 * A managedFields entry is attributed to a write only if the entry's timestamp is at most this much earlier than the time at which etcd-ops
 * captured the write. The margin allows for capture lag and clock skew.
 */
const CAPTURE_DELAY_MS_MAX = 300_000;

/** What is known about an etcd write, apart from the Kubernetes object that was written. */
interface WriteFacts extends Pick<HistoryEntry, 'reachedMs' | 'isTimeClose'> {
  /** The uid of the previous version of the key, even if that version was deleted. */
  earlierUid: string | undefined;
}

/**
 * Returns the field managers that the API server recorded for a write, such as `kubectl-edit` or `kube-controller-manager (scale)`. The
 * result is empty if the manager cannot be determined: a write that only removes fields, or sets a deletionTimestamp, may leave no record.
 * Undelete and rollback write back old `managedFields` entries, which name earlier clients, so an entry is used only if its time is
 * consistent with the time of the write. Source: k8s.io/apimachinery, pkg/util/managedfields/internal/managedfieldsupdater.go and
 * scalehandler.go.
 * @param before Undefined for the write that created the object.
 */
export function managersOf(before: JsonObject | undefined, after: JsonObject, write: WriteFacts): string[] {
  const [entriesBefore, entries] = [entriesOf(before), entriesOf(after)];
  if (before === undefined) {
    // The API server gives each new object a new uid. So an object that was created with its previous uid was undeleted, and its
    // managedFields name the clients from before the deletion.
    const isUndeleted = write.earlierUid !== undefined && write.earlierUid === uidOf(after);
    // A creation has just one manager, and its entry is new.
    return isUndeleted || entries.length > 1 || entries.some((entry) => isTooOldForWrite(entry, write))
      ? []
      : entries.map(managerName);
  }
  // A timestamp that moved backwards shows that an old version of the object was written back.
  if (entries.some((entry) => isOlderThanPreviousEntry(entry, entriesBefore))) return [];
  const isNewest = (entry: JsonObject): boolean => !entriesBefore.some((other) => timeOf(entry) < timeOf(other));
  // The managedFields entry with a new timestamp identifies the client that made the write. A manager that only loses fields to another
  // manager keeps its old timestamp.
  const identities = new Set(entriesBefore.map(identityOf));
  const renewed = entries.filter((entry) => !identities.has(identityOf(entry)));
  if (renewed.length > 0) return renewed.every(isNewest) ? [...new Set(renewed.map(managerName))] : [];
  // No managedFields entry has a new timestamp. That can happen because timestamps are rounded to seconds, and entries of the subresource
  // `scale` have none. So look for the single manager that owns a changed field.
  const ownsChangedField = (entry: JsonObject): boolean => ownsChange(entry['fieldsV1'], before, after);
  const [owner, ...others] = entries.filter(ownsChangedField);
  if (owner === undefined) return isScaledToZero(before, after) ? ['unknown (scale)'] : [];
  const isOwner = (entry: JsonObject): boolean => managerName(entry) === managerName(owner);
  // Check whether the field has a new owner although that owner's managedFields entry has an old timestamp. If so, an old version of the
  // object was written back, and this owner did not make the write.
  const wasWrittenBack = owner['time'] !== undefined && !entriesBefore.filter(ownsChangedField).every(isOwner);
  return others.every(isOwner) && isNewest(owner) && !isTooOldForWrite(owner, write) && !wasWrittenBack
    ? [managerName(owner)]
    : [];
}

/** Returns the object's uid, or undefined if it has none. */
export function uidOf(object: JsonObject): string | undefined {
  return textIn(fieldAt(object, 'metadata', 'uid')) || undefined;
}

/** Returns the timestamp of a managedFields entry. For an entry without one it returns NaN, for which every comparison is false. */
function timeOf(entry: JsonObject): number {
  return Date.parse(textIn(entry['time']));
}

/** The capture time `reachedMs` can be compared only if it is known to be close to the time of the write (`isTimeClose`). */
function isTooOldForWrite(entry: JsonObject, { reachedMs = 0, isTimeClose }: WriteFacts): boolean {
  return isTimeClose && timeOf(entry) < reachedMs - CAPTURE_DELAY_MS_MAX;
}

/**
 * Returns whether a write has scaled a workload to zero. The subresource `scale` omits a replica count of 0, so the API server sees a
 * removed field, and records no manager for it.
 */
function isScaledToZero(before: JsonObject, after: JsonObject): boolean {
  const [old, fresh] = [before, after].map((object) => fieldAt(object, 'spec', 'replicas'));
  return fresh === 0 && old !== 0 && entriesOf(before).some((entry) => ownsChange(entry['fieldsV1'], before, after));
}

function isOlderThanPreviousEntry(entry: JsonObject, entriesBefore: readonly JsonObject[]): boolean {
  const isSame = (other: JsonObject): boolean =>
    identityOf({ ...other, time: '' }) === identityOf({ ...entry, time: '' });
  return entriesBefore.some((other) => isSame(other) && textIn(entry['time']) < textIn(other['time']));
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
  // `kubectl scale` sets no field manager, so the API server records the first word of kubectl's user agent instead. Rename that manager to
  // match the names that other kubectl commands use.
  if (subresource === 'scale' && /^kubectl(?:\.exe)?$/.test(manager)) return 'kubectl-scale';
  return subresource === '' || subresource === 'status' ? manager : `${manager} (${subresource})`;
}

/**
 * Returns whether a manager owns a field that differs between two versions.
 * @param owned The manager's fields in the FieldsV1 format. `f:<name>` is a field, `k:<JSON>` is the list item with those key fields, and
 * `v:<JSON>` is the list item with that value.
 */
function ownsChange(
  owned: JsonValue | undefined,
  before: JsonValue | undefined,
  after: JsonValue | undefined,
): boolean {
  if (!isObject(owned) || isDeepStrictEqual(before, after)) return false;
  // `.` stands for the value itself. An entry without other members is a leaf, so the difference is in an owned field.
  const members = Object.entries(owned).filter(([name]) => name !== '.');
  if (members.length === 0) return true;
  return members.some(([name, inner]) => ownsChange(inner, partNamed(before, name), partNamed(after, name)));
}

/** Returns the part of a value that a FieldsV1 name refers to. */
function partNamed(value: JsonValue | undefined, name: string): JsonValue | undefined {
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
