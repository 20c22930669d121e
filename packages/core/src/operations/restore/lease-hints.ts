import { describeError, isEtcdOpsError, orError, type EtcdOpsError } from '../../base/errors.ts';
import { prefetch } from '../../base/prefetch.ts';
import type { LeaseRecord } from '../../formats/mvcc/lease-record.ts';
import { OBJECT_COST_BYTES } from '../../repository/planning/choose-deltas.ts';
import { readAllLeases } from '../../repository/stored-leases.ts';
import type { DeltaEntry, LeaseEntry } from '../../repository/inventory.ts';
import { openStoredDelta, type OpenDeltaOptions } from '../../repository/delta-source.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { Warning } from '../../base/warnings.ts';

/** The maximum number of deltas, and of lease objects, to search for TTLs. Assuming a TTL is better than delaying the restore. */
const HINT_OBJECTS_MAX = 200;

/** Backups that are not being restored, but may have lease TTLs. Those nearest to the restored revision come first. */
export interface LeaseHintSources {
  deltas: readonly DeltaEntry[];
  leases: readonly LeaseEntry[];
}

/**
 * Searches for missing lease TTLs in backups that the restore does not otherwise use: deltas, and objects that hold only lease TTLs. From a
 * delta, only the lease records are read. Unreadable objects are skipped with a warning, and their leases then get the default TTL for
 * unknown leases.
 */
export async function readLeaseHints(
  store: ObjectStore,
  { deltas, leases }: LeaseHintSources,
  wanted: ReadonlySet<bigint>,
  options: OpenDeltaOptions = {},
): Promise<{ records: LeaseRecord[]; warnings: Warning[] }> {
  const missing = new Set(wanted);
  const records: LeaseRecord[] = [];
  const warnings: Warning[] = [];
  const takeMissing = (found: readonly LeaseRecord[]): void => {
    for (const record of found) {
      if (!missing.has(record.id) || record.grantedTtlSeconds === 0) continue;
      records.push(record);
      missing.delete(record.id);
    }
  };
  // Search the lease objects first, and the deltas only for the TTLs that are still missing.
  const fromObjects = await readLeaseRecords(store, leases.slice(0, HINT_OBJECTS_MAX), options);
  warnings.push(...fromObjects.warnings);
  takeMissing(fromObjects.records);
  if (missing.size === 0) return { records, warnings };
  for await (const { entry, found } of leasesOfDeltas(store, deltas.slice(0, HINT_OBJECTS_MAX), options)) {
    // `found` is the delta's lease records, or the error that prevented reading them.
    if (!isEtcdOpsError(found)) takeMissing(found);
    else warnings.push(new Warning('leaseSearchFailed', { key: entry.key, problem: describeError(found) }));
    if (missing.size === 0) break;
  }
  return { records, warnings };
}

/** Reads the records in lease objects, in order. Unreadable objects are skipped with a warning. */
export async function readLeaseRecords(
  store: ObjectStore,
  entries: readonly LeaseEntry[],
  options: OpenDeltaOptions = {},
): Promise<{ records: LeaseRecord[]; warnings: Warning[] }> {
  const warnings: Warning[] = [];
  const objects = await readAllLeases(store, entries, {
    ...options,
    onError: ({ key }, error) => {
      if (options.signal?.aborted === true || !isEtcdOpsError(error)) throw error;
      warnings.push(new Warning('leaseSearchFailed', { key, problem: describeError(error) }));
    },
  });
  return { records: objects.flatMap(({ records }) => [...records]), warnings };
}

/** Yields the lease records of each delta, or why they cannot be read. It reads only the end of a large delta. */
export function leasesOfDeltas(
  store: ObjectStore,
  deltas: readonly DeltaEntry[],
  { identities, signal }: OpenDeltaOptions,
): AsyncGenerator<{ entry: DeltaEntry; found: LeaseRecord[] | EtcdOpsError }> {
  const read = async (entry: DeltaEntry, ahead: AbortSignal) => ({
    entry,
    found: await orError(async () => (await openStoredDelta(store, entry, { identities, signal: ahead })).leases()),
  });
  return prefetch(deltas, read, { bytesOf: ({ bytes }) => Math.min(bytes, OBJECT_COST_BYTES), signal });
}
