import { type InspectedRaftSnapshot, type InspectedStore, type InspectedWal, Warning } from '@etcd-ops/core';
import { hex } from './inspection.ts';

export function storeFacts({ info, rows, pages, hash, ...store }: InspectedStore): Record<string, unknown> {
  return {
    revision: info.revision,
    compactRevision: info.compactRevision,
    firstRevision: rows.firstRevision,
    // A compaction is unfinished if it was scheduled but not completed. etcd resumes it at the next start.
    unfinishedCompaction: info.scheduledCompact > info.finishedCompact ? info.scheduledCompact : undefined,
    rows: rows.count,
    tombstones: rows.tombstones,
    rowBytes: rows.bytes,
    leases: store.leases,
    hashKv: hash,
    lastRevisionDigest: info.lastRevisionDigest ?? undefined,
    storageVersion: info.storageVersion,
    clusterVersion: info.clusterVersion,
    consistentIndex: Number(info.consistentIndex),
    term: info.term === undefined ? undefined : Number(info.term),
    members: store.members,
    authEnabled: info.authEnabled,
    authRevision: Number(info.authRevision),
    alarms: info.alarms.map(({ memberId, alarm }) => ({ memberId: hex(memberId), alarm })),
    databaseBytes: store.databaseBytes,
    pageSize: store.pageSize,
    pages: pages.pages,
    freePages: pages.freePages,
  };
}

export function storeWarnings({ info, pages }: InspectedStore): Warning[] {
  return [
    // An intact bbolt file has two valid meta pages.
    ...(pages.validMetaPages < 2 ? [new Warning('metaPageInvalid', {})] : []),
    ...info.alarms.map(({ memberId, alarm }) => new Warning('alarmHeld', { alarm, member: hex(memberId) })),
  ];
}

export function walFacts(wal: InspectedWal): Record<string, unknown> {
  return {
    memberId: hex(wal.memberId),
    clusterId: hex(wal.clusterId),
    segments: wal.segments,
    entries: wal.entries,
    firstIndex: wal.entriesFrom,
    lastIndex: wal.lastIndex,
    term: wal.hardState?.term,
    commit: wal.hardState?.commit,
    configChanges: wal.configChanges,
    snapshots: wal.snapshots,
    v2Writes: wal.v2Writes,
    logBytes: wal.bytes,
  };
}

/** Warns about an incomplete (`torn`) record in the write-ahead log, and about writes through etcd's old v2 API. */
export function walWarnings({ torn, v2Writes }: InspectedWal): Warning[] {
  return [
    ...(torn === undefined
      ? []
      : [new Warning('logRecordTorn', { path: torn.path, offset: torn.offset, rule: torn.rule })]),
    ...(v2Writes === 0 ? [] : [new Warning('v2WritesInLog', { count: v2Writes })]),
  ];
}

/** Returns the fields for a Raft snapshot (a `.snap` file), which also contains the keys of etcd's old v2 API. */
export function snapFacts({ index, term, members, voters, v2 }: InspectedRaftSnapshot): Record<string, unknown> {
  return {
    index,
    term,
    members: members.map(({ id, peerUrls }) => ({ id: hex(id), peerUrls })),
    voters: voters.map(hex),
    v2Keys: v2.keys,
    v2Examples: v2.examples.length === 0 ? undefined : v2.examples,
  };
}

export function snapWarnings({ v2 }: InspectedRaftSnapshot): Warning[] {
  if (v2.keys === 0) return [];
  const examples = `${v2.examples.join(', ')}${v2.keys > v2.examples.length ? ', ...' : ''}`;
  return [new Warning('v2KeysStored', { count: v2.keys, examples })];
}
