import {
  openStoredDelta,
  readDeltaEnd,
  type DeltaEntry,
  type FullEntry,
  type Identities,
  type ObjectStore,
  withoutPauseRecords,
} from '@etcd-ops/core';

export type Facts = Record<string, unknown>;

export function fullFacts({ key, manifest, hostFiles }: FullEntry): Facts {
  const { version: _, kind, ...facts } = manifest;
  const hostNames = hostFiles && [...new Set(hostFiles.map(({ host }) => host))].join(', ');
  return { kind, key, ...facts, ...(hostNames === undefined ? {} : { filesOf: hostNames }) };
}

/**
 * Reads the fields that `etcd-ops info` shows for a delta. Without a key, only the unencrypted header of an encrypted delta is read. A
 * wrong key is an error.
 */
export async function deltaFacts(
  store: ObjectStore,
  entry: DeltaEntry,
  identities: Identities | undefined,
): Promise<Facts> {
  if (entry.encryption !== undefined && identities === undefined) {
    const { recipients, ...endFacts } = await readDeltaEnd(store, entry);
    const { timeline, firstRevision, lastRevision, clusterId } = endFacts;
    const revisions = { timeline, firstRevision, lastRevision, clusterId: clusterId.toString(16) };
    const lastObserved = iso(entry.lastObservedMs);
    const encryption = { format: entry.encryption, recipients };
    return { kind: 'delta', key: entry.key, ...revisions, lastObserved, encryption, storedBytes: entry.bytes };
  }
  const reader = await openStoredDelta(store, entry, { identities });
  const { facts } = reader;
  const leases = await reader.leases();
  return {
    kind: 'delta',
    key: entry.key,
    timeline: facts.timeline,
    firstRevision: facts.firstRevision,
    lastRevision: facts.lastRevision,
    rows: facts.rowCount,
    rowBytes: facts.rowBytes,
    leases: withoutPauseRecords(leases).length,
    firstObserved: iso(facts.firstObservedMs),
    lastObserved: iso(facts.lastObservedMs),
    clusterId: facts.clusterId.toString(16),
    epoch: facts.epoch,
    codec: facts.codec,
    ...(entry.encryption === undefined ? {} : { encryption: { format: entry.encryption }, plainBytes: facts.bytes }),
    storedBytes: entry.bytes,
    sha256: facts.sha256,
    lastRevisionDigest: facts.lastRevisionDigest,
  };
}

/** Formats a time as ISO 8601. Returns undefined for an unknown time. */
export function iso(timeMs: number | undefined): string | undefined {
  return timeMs === undefined || timeMs === 0 ? undefined : new Date(timeMs).toISOString();
}

export function totalBytes(objects: readonly { bytes: number }[]): number {
  return objects.reduce((total, { bytes }) => total + bytes, 0);
}
