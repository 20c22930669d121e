import {
  fetchAll,
  outermostSummaries,
  type ObjectStore,
  type OpenDeltaOptions,
  type SummaryEntry,
} from '@etcd-ops/core';
import { joinSummaries, type ChangeSummary } from './change-summary.ts';
import { isUnusable, type Span } from './read-changes.ts';
import { putSummary, readSummary, type PutSummaryOptions } from './stored-summaries.ts';

/**
 * Limits the total stored size of the summaries that are merged into one file. Above this size, reading the merged file would take more
 * time than merging saves.
 */
const JOINED_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Merges summaries after their deltas were merged. Adjacent summaries that end between the revisions `first` and `last` are combined into
 * one new summary. Garbage collection later deletes the originals.
 * @returns the number of new summaries.
 * @throws EtcdOpsError IDENTITY_MISSING, STORE_FAILED, CANCELLED.
 */
export async function mergeSummaries(
  store: ObjectStore,
  all: readonly SummaryEntry[] | undefined,
  options: Span & PutSummaryOptions & OpenDeltaOptions,
): Promise<number> {
  const { first, last, timeline, recipients } = options;
  // Encrypted summaries are merged only if there are recipients to encrypt the result for.
  const candidates = outermostSummaries(all, timeline).filter(
    (entry) => first <= entry.last && entry.last <= last && (recipients !== undefined || !entry.isEncrypted),
  );
  let created = 0;
  for (const group of adjacentGroups(candidates).filter(({ length }) => length > 1)) {
    let summaries: ChangeSummary[];
    try {
      summaries = await fetchAll(group, (entry, signal) => readSummary(store, entry, { ...options, signal }), options);
    } catch (error) {
      // A group with a damaged or missing summary stays as it is.
      if (isUnusable(error)) continue;
      throw error;
    }
    await putSummary(store, joinSummaries(summaries), options);
    created++;
  }
  return created;
}

/** Splits the summaries into groups without gaps in their revisions, each within `JOINED_BYTES_MAX`. */
function adjacentGroups(entries: readonly SummaryEntry[]): SummaryEntry[][] {
  const groups: SummaryEntry[][] = [];
  let bytes = 0;
  for (const entry of entries) {
    const group = groups.at(-1);
    bytes += entry.bytes;
    if (group !== undefined && entry.first <= group.at(-1)!.last + 1 && bytes <= JOINED_BYTES_MAX) group.push(entry);
    else {
      groups.push([entry]);
      bytes = entry.bytes;
    }
  }
  return groups;
}
