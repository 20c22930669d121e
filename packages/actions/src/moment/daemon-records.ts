import {
  etcdSilentMs,
  isEtcdOpsError,
  isLiveWriter,
  readStandbys,
  renewalDueMs,
  storingMs,
  type RestorableRange,
  type SeenRevision,
  type StandbyRecord,
  type WriterEntry,
} from '@etcd-ops/core';
import { readBackupWriters } from '../restore/backup-origin.ts';
import type { ListedBackups } from './listed-backups.ts';

/** Versions up to 0.8 do not record their period of deltas, so its default is assumed. */
const DELTA_PERIOD_MS = 10_000;

/** What the daemons of a cluster have recorded in its repository. A copy has none of it. */
export interface DaemonRecords {
  writers: readonly WriterEntry[];
  standbys: readonly StandbyRecord[];
}

/** What those records show of the time after the end of the backups. */
export interface AfterEnd {
  /** A revision that the backups lack, and that is not just on its way. */
  reached?: SeenRevision | undefined;
  /** The hosts in whose state directories changes may wait. */
  hosts: string[];
  /** The writer that heard etcd last. */
  last?: { state: WriterState; heard: { host: string; at: string }; seen: SeenRevision };
}

/**
 * - `running`: its next renewal is not yet overdue, although it may have failed a moment ago.
 * - `restarted`: it has not reached etcd since its start.
 * - `silent`: it has died, has lost the store, or was stopped without the store.
 * - `ended`: it has recorded the last revision that it knew, and captures no more.
 */
type WriterState = 'running' | 'restarted' | 'silent' | 'ended';

/** Reads the records in one round trip. Those that cannot be read are left out, because a restore works without them. */
export async function readDaemonRecords(
  { store, inventory }: Pick<ListedBackups, 'store' | 'inventory'>,
  signal?: AbortSignal,
): Promise<DaemonRecords> {
  const [writers, standbys] = await Promise.all([
    readBackupWriters(store, inventory, signal),
    readStandbys(store, inventory.cluster, { listed: inventory.standbys ?? [], signal }).catch((error: unknown) => {
      if (isEtcdOpsError(error, 'CANCELLED')) throw error;
      return [];
    }),
  ]);
  return { writers, standbys };
}

/**
 * Compares the records with the end of the backups. The writer that heard etcd last decides. The highest revision would
 * not do, because a cluster that was restored to the end of its backups continues their timeline.
 */
export function compareWithEnd({ writers, standbys }: DaemonRecords, end: RestorableRange, nowMs: number): AfterEnd {
  const ofTimeline = writersOfTimeline(writers, end.timeline);
  const [last] = ofTimeline;
  if (last === undefined) return { hosts: [] };
  const { record, seen, heard } = last;
  const state = stateOf(last, nowMs);
  const limitMs = storingMs(record.deltaPeriodMs ?? DELTA_PERIOD_MS);
  const isDue = state !== 'running' || nowMs - last.heardMs + last.silentMs > limitMs;
  const ofStandbys = seenAfter(last, standbys).filter(
    ({ at }) => state !== 'running' || nowMs - Date.parse(at) > limitMs,
  );
  const [reached] = [...(isDue ? [seen] : []), ...ofStandbys, ...(record.due ? [record.due] : [])]
    .filter(({ revision }) => revision > end.to)
    .toSorted((left, right) => right.revision - left.revision);
  const hosts = ofTimeline
    .filter(
      (one) =>
        one === last ||
        one.seen.revision > end.to ||
        (stateOf(one, nowMs) === 'silent' && one.heardMs + one.record.ttlMs > (end.toTimeMs ?? 0)),
    )
    // Only a daemon with a private NATS counts its renewals.
    .flatMap((one) => (one.record.renewal === undefined ? [] : one.record.host));
  return { reached, hosts: [...new Set(hosts)], last: { state, heard, seen } };
}

/** Returns the last response of etcd that a daemon has recorded for a timeline. A renewal of a record is no such response. */
export function findLastSeen({ writers, standbys }: DaemonRecords, timeline: number): SeenRevision | undefined {
  const [last] = writersOfTimeline(writers, timeline);
  // A standby does not know the timeline of what it sees, so it counts only for the newest one.
  const isNewest = writers.every(({ record }) => record.timeline <= timeline);
  return last && (seenAfter(last, isNewest ? standbys : [])[0] ?? last.seen);
}

/** Returns the writers of a timeline, beginning with the one to which etcd responded last. */
function writersOfTimeline(writers: readonly WriterEntry[], timeline: number): Writer[] {
  return writers
    .map((entry) => asOfTimeline(entry, timeline))
    .filter(({ record }) => record.state !== 'claims' && record.timeline === timeline)
    .flatMap((entry) => describeWriter(entry) ?? [])
    .toSorted((left, right) => right.seenMs - left.seenMs);
}

/** Returns what standbys have seen of the same cluster later than a writer, newest first. */
function seenAfter({ record, seenMs }: Writer, standbys: readonly StandbyRecord[]): SeenRevision[] {
  return standbys
    .flatMap((standby) => standby.seen ?? [])
    .filter(({ clusterId, at }) => clusterId === record.clusterId && Date.parse(at) > seenMs)
    .map(({ revision, at }) => ({ revision, at }))
    .toSorted((left, right) => Date.parse(right.at) - Date.parse(left.at));
}

/** Presents a writer that has gone on to another timeline as one that has ended on this one. */
function asOfTimeline(entry: WriterEntry, timeline: number): WriterEntry {
  const { former, due: _, ...record } = entry.record;
  if (former?.timeline !== timeline) return entry;
  return {
    ...entry,
    record: { ...record, timeline, state: 'ended', headRevision: former.revision, seenAt: former.at },
  };
}

type Writer = NonNullable<ReturnType<typeof describeWriter>>;

/** Returns undefined for a writer that records no revision, as one without deltas. */
function describeWriter(entry: WriterEntry) {
  const { record } = entry;
  const seen = record.headRevision === undefined ? record.due : { revision: record.headRevision, at: record.seenAt };
  if (seen === undefined) return undefined;
  const aheadMs = record.skew?.isOver === false ? record.skew.aheadSeconds * 1_000 : 0;
  // Services keep their listings, so the listed time may be that of an earlier renewal.
  const heardMs = Math.max(entry.modifiedAtMs, Date.parse(seen.at) + (record.silentMs ?? 0));
  return {
    entry: { ...entry, modifiedAtMs: heardMs },
    record,
    seen,
    seenMs: Date.parse(seen.at) - aheadMs,
    silentMs: Math.max(0, etcdSilentMs(entry)),
    heardMs,
    heard: { host: record.host, at: new Date(heardMs).toISOString() },
  };
}

function stateOf({ entry }: Writer, nowMs: number): WriterState {
  const { state, isRemoved, silentMs, due } = entry.record;
  if (isRemoved === true) return 'ended';
  if (state === 'writes' && (!isLiveWriter(entry, nowMs) || renewalDueMs(entry) < nowMs)) return 'silent';
  if (due !== undefined && silentMs === undefined) return 'restarted';
  return state === 'ended' ? 'ended' : 'running';
}
