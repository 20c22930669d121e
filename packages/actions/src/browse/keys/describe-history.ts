import type { HistoryEntry } from '@etcd-ops/core';
import type { History } from '../schemas/values.ts';
import {
  changedFields,
  fieldChanges,
  managersOf,
  uidOf,
  type JsonObject,
  type JsonValue,
} from '@etcd-ops/kubernetes/objects';
import { isoTime } from '../sources/cluster-source.ts';
import { decodeValue, firstChanges } from './show-value.ts';

const VERSIONS_DEFAULT = 200;
const CHANGES_SHOWN = 5;

interface HistoryPage {
  timeline: number;
  /** If set, the page contains only versions below this revision. */
  before?: number | undefined;
  limit?: number | undefined;
}

/**
 * Describes a page of the versions of one key, newest first, with the changes in each version. `entries` are oldest first. Decoding takes
 * far longer than finding the versions. So only the versions on the page are decoded, plus the one version that precedes them.
 */
export async function describeHistory(
  entries: AsyncIterable<HistoryEntry>,
  { timeline, before = Infinity, limit = VERSIONS_DEFAULT }: HistoryPage,
): Promise<History> {
  // First pass: keep only the newest `limit + 1` entries.
  const pageAndPredecessor: HistoryEntry[] = [];
  let count = 0;
  for await (const entry of entries) {
    if (entry.revision >= before) break;
    count++;
    if (pageAndPredecessor.push(entry) > limit + 1) pageAndPredecessor.shift();
  }
  // Second pass: decode each of them, and compare it with the one before it. An entry without `put` is a deletion.
  const versions: History['versions'] = [];
  let previousFields: JsonValue | undefined;
  let isSecret = false;
  let previousUid: string | undefined;
  for (const { revision, put, storedBytes, reachedMs, isTimeClose, timeline: entryTimeline } of pageAndPredecessor) {
    const { fields, kind } = put === undefined ? {} : decodeValue(put.value);
    isSecret ||= kind === 'Secret';
    const isUpdate = put !== undefined && put.createRevision !== revision;
    // These are set only for a Kubernetes object, whose value has a `kind`.
    const [previousObject, object] = [
      isUpdate ? objectOf(previousFields) : undefined,
      kind === undefined ? undefined : objectOf(fields),
    ];
    const lacksPrevious = isUpdate && previousObject === undefined;
    // `managersOf` names the clients that made this write. For an update, it needs the previous object.
    const managers =
      object === undefined || lacksPrevious
        ? []
        : managersOf(previousObject, object, { reachedMs, isTimeClose, earlierUid: previousUid });
    if (object !== undefined) previousUid = uidOf(object);
    // `changedFields` omits the values of a Secret, so all fields are compared instead. Showing the values is safe, because a user needs
    // permission to read a Secret in order to view its history.
    const comparesAllFields = previousObject === undefined || object === undefined || isSecret;
    const changes =
      !isUpdate || previousFields === undefined
        ? []
        : comparesAllFields
          ? fieldChanges(previousFields, fields)
          : changedFields(previousObject, object);
    versions.push({
      revision,
      timeline: entryTimeline ?? timeline,
      isTimeClose,
      ...isoTime(reachedMs),
      action: put === undefined ? 'deleted' : isUpdate ? 'changed' : 'created',
      bytes: put === undefined ? 0 : storedBytes,
      ...firstChanges(changes, CHANGES_SHOWN),
      ...(managers.length === 0 ? {} : { managers }),
    });
    previousFields = fields;
  }
  const page = versions.slice(-limit).toReversed();
  return { versions: page, older: count - page.length, ...(isSecret ? { isSecret } : {}) };
}

function objectOf(value: JsonValue | undefined): JsonObject | undefined {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? value : undefined;
}
