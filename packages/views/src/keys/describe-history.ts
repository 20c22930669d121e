import type { HistoryEntry, JsonValue, Kubernetes } from '@etcd-ops/core';
import type { History } from '@etcd-ops/http-api';
import { isoTime } from '../sources/cluster-source.ts';
import { fieldChanges } from './field-changes.ts';
import { readValue } from './show-value.ts';

const VERSIONS_MAX = 200;
const CHANGES_SHOWN = 5;

/** Describes the versions of one key, newest first, with the changes in each. `entries` are oldest first. */
export async function describeHistory(
  entries: AsyncIterable<HistoryEntry>,
  { timeline, kubernetes }: { timeline: number; kubernetes: Kubernetes },
): Promise<History> {
  const versions: History['versions'] = [];
  let older = 0;
  let before: JsonValue | undefined;
  let isSecret = false;
  for await (const { revision, put, storedBytes, reachedMs, isTimeClose } of entries) {
    const { fields, shown } = put === undefined ? { fields: undefined } : readValue(put, kubernetes);
    isSecret ||= shown?.kind === 'Secret';
    const isChange = put !== undefined && put.createRevision !== revision;
    versions.push({
      revision,
      timeline,
      isTimeClose,
      ...isoTime(reachedMs),
      action: put === undefined ? 'deleted' : isChange ? 'changed' : 'created',
      bytes: put === undefined ? 0 : storedBytes,
      changes: isChange && before !== undefined ? fieldChanges(before, fields).slice(0, CHANGES_SHOWN) : [],
    });
    before = fields;
    if (versions.length > VERSIONS_MAX) {
      versions.shift();
      older++;
    }
  }
  return { versions: versions.toReversed(), older, ...(isSecret ? { isSecret } : {}) };
}
