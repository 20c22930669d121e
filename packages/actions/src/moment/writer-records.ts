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

/** The interval between deltas that is assumed if a writer record has none. */
const DELTA_PERIOD_MS = 10_000;

/** The writer records that the daemons of a cluster have written to its repository. A copy of the repository has no such records. */
export interface WriterRecords {
  writers: readonly WriterEntry[];
  standbys: readonly StandbyRecord[];
}

/** What the writer records reveal about changes that were made after the newest backup. */
export interface AfterEnd {
  /** A revision that etcd reached, but that is missing from the backups. Not set if it is only waiting for the next regular upload. */
  reached?: SeenRevision | undefined;
  /** The hosts whose state directories may contain a backlog. */
  hosts: string[];
  /** The active daemon that most recently received a response from etcd. */
  last?: { state: WriterState; heard: { host: string; at: string }; seen: SeenRevision };
}

/**
 * The state of an active daemon, according to its record:
 * - `running`: the next renewal of the record is not overdue yet, although the daemon may have failed just now.
 * - `restarted`: the daemon has not reached etcd since it started.
 * - `silent`: the daemon has crashed, cannot reach the store, or was stopped while the store was unreachable.
 * - `ended`: the daemon has recorded the last revision that it knew, and has stopped capturing.
 */
type WriterState = 'running' | 'restarted' | 'silent' | 'ended';

/** Reads the writer records in one round trip. Unreadable records are skipped, because a restore does not need them. */
export async function readWriterRecords(
  { store, inventory }: Pick<ListedBackups, 'store' | 'inventory'>,
  signal?: AbortSignal,
): Promise<WriterRecords> {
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
 * Compares the writer records with the end of the backups. It uses the record of the daemon that most recently received a response
 * from etcd, and not the record with the highest revision. That highest revision may no longer exist, because the cluster may since have
 * been restored to the end of its backups.
 */
export function compareWithEnd({ writers, standbys }: WriterRecords, end: RestorableRange, nowMs: number): AfterEnd {
  const ofTimeline = writersOfTimeline(writers, end.timeline);
  const [lastWriter] = ofTimeline;
  if (lastWriter === undefined) return { hosts: [] };
  const { record, seen, heard } = lastWriter;
  const state = stateOf(lastWriter, nowMs);
  // While the daemon runs, a revision after the end is reported only once its upload is overdue.
  const uploadDelayMsMax = storingMs(record.deltaPeriodMs ?? DELTA_PERIOD_MS);
  // The time since etcd's last response is the age of the record plus the time for which etcd had then been silent.
  const isUploadOverdue = state !== 'running' || nowMs - lastWriter.heardMs + lastWriter.silentMs > uploadDelayMsMax;
  const ofStandbys = seenByStandbysAfter(lastWriter, standbys).filter(
    ({ at }) => state !== 'running' || nowMs - Date.parse(at) > uploadDelayMsMax,
  );
  // `record.due` is a revision that the daemon itself has recorded as overdue for upload.
  const reached = newestAbove(end.to, [isUploadOverdue ? seen : undefined, ...ofStandbys, record.due]);
  // A backlog may be with the last daemon, with one that saw a later revision, and with one that went silent after the backups' end.
  const hosts = ofTimeline
    .filter(
      (one) =>
        one === lastWriter ||
        one.seen.revision > end.to ||
        (stateOf(one, nowMs) === 'silent' && one.heardMs + one.record.ttlMs > (end.toTimeMs ?? 0)),
    )
    // Select the daemons that have their own embedded NATS server. Only their records have a `renewal` counter.
    .flatMap((one) => (one.record.renewal === undefined ? [] : one.record.host));
  return { reached, hosts: [...new Set(hosts)], last: { state, heard, seen } };
}

/** Returns the responses from etcd that `compareWithEnd` considers, whether or not the upload of their revisions is due. */
export function findResponses({ writers, standbys }: WriterRecords, timeline: number): SeenRevision[] {
  const [lastWriter] = writersOfTimeline(writers, timeline);
  if (lastWriter === undefined) return [];
  const { due } = lastWriter.record;
  return [lastWriter.seen, ...seenByStandbysAfter(lastWriter, standbys), ...(due ? [due] : [])];
}

/** Returns the response with the highest revision above `revision`. Of several such responses, it returns the latest. */
export function newestAbove(
  revision: number,
  responses: readonly (SeenRevision | undefined)[],
): SeenRevision | undefined {
  return responses
    .flatMap((one) => (one !== undefined && one.revision > revision ? one : []))
    .toSorted((left, right) => right.revision - left.revision || Date.parse(right.at) - Date.parse(left.at))[0];
}

/**
 * Returns the most recent response from etcd that a daemon has recorded for one timeline. A daemon also renews its record without a
 * response from etcd, and such a renewal does not count.
 */
export function findLastSeen({ writers, standbys }: WriterRecords, timeline: number): SeenRevision | undefined {
  const [lastWriter] = writersOfTimeline(writers, timeline);
  // A standby daemon does not know which timeline its revisions belong to, so its record is used only for the newest timeline.
  const isNewest = writers.every(({ record }) => record.timeline <= timeline);
  return lastWriter && (seenByStandbysAfter(lastWriter, isNewest ? standbys : [])[0] ?? lastWriter.seen);
}

/** Returns where and when the last daemon of a timeline was stopped, if etcd still responded then. */
export function findStop({ writers }: WriterRecords, timeline: number): { host: string; at: string } | undefined {
  const { host = '', stoppedAt: at } = writersOfTimeline(writers, timeline)[0]?.record ?? {};
  return at === undefined ? undefined : { host, at };
}

/** Returns the daemons that have written a timeline, sorted so that the daemon with the most recent response from etcd comes first. */
function writersOfTimeline(writers: readonly WriterEntry[], timeline: number): Writer[] {
  return (
    writers
      .map((entry) => asOfTimeline(entry, timeline))
      // A daemon in the state `claims` has not begun to write yet.
      .filter(({ record }) => record.state !== 'claims' && record.timeline === timeline)
      .flatMap((entry) => describeWriter(entry) ?? [])
      .toSorted((left, right) => right.seenMs - left.seenMs)
  );
}

/** Returns the revisions of the same cluster that standbys saw after the active daemon's last response from etcd, newest first. */
function seenByStandbysAfter({ record, seenMs }: Writer, standbys: readonly StandbyRecord[]): SeenRevision[] {
  return standbys
    .flatMap((standby) => standby.seen ?? [])
    .filter(({ clusterId, at }) => clusterId === record.clusterId && Date.parse(at) > seenMs)
    .map(({ revision, at }) => ({ revision, at }))
    .toSorted((left, right) => Date.parse(right.at) - Date.parse(left.at));
}

/** If a daemon has moved on to another timeline, returns its record as if the daemon had stopped at the end of the given timeline. */
function asOfTimeline(entry: WriterEntry, timeline: number): WriterEntry {
  const { former, due: _, stoppedAt: __, ...record } = entry.record;
  if (former?.timeline !== timeline) return entry;
  return {
    ...entry,
    record: { ...record, timeline, state: 'ended', headRevision: former.revision, seenAt: former.at },
  };
}

type Writer = NonNullable<ReturnType<typeof describeWriter>>;

/**
 * Summarises a writer record. `seen` is the daemon's last response from etcd, and `heard` is its last renewal of the record. Returns
 * undefined if the record has no revision, for example because the daemon takes no deltas.
 */
function describeWriter(entry: WriterEntry) {
  const { record } = entry;
  const seen = record.headRevision === undefined ? record.due : { revision: record.headRevision, at: record.seenAt };
  if (seen === undefined) return undefined;
  // Correct for the daemon's clock skew, so that the times of different daemons can be compared.
  const aheadMs = record.skew?.isOver === false ? record.skew.aheadSeconds * 1_000 : 0;
  // Use the later of two times. The record's modification time may be outdated, because it comes from a listing that services cache.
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
  // `silentMs` is recorded only after etcd has responded to this process.
  if (due !== undefined && silentMs === undefined) return 'restarted';
  return state === 'ended' ? 'ended' : 'running';
}
