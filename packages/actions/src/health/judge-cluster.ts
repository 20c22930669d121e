import type { EtcdFacts, FleetLine } from '@etcd-ops/bus';
import { CLUSTER_STATES, type ClusterState, type FleetCluster } from '@etcd-ops/http-api';
import { parseSchedule } from '@etcd-ops/service-kit/schedules';
import { QUOTA_SHARE_HIGH } from './assess-cluster.ts';

type Failure = FleetLine['failures'][number];

export interface Judgement {
  state: ClusterState;
  since?: string | undefined;
  counts?: [number, number];
  failure?: Failure | undefined;
}

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
/** The watcher renews its facts every few seconds; in a large fleet, every half minute. */
const SILENT_MS = 2 * MINUTE_MS;
/** The watcher asks the members every one to two minutes, and reports within half a minute. */
const MEMBERS_SILENT_MS = 3 * MINUTE_MS;
/** Deltas may wait for a slow store this long before somebody has to look. */
const UNSTORED_MS = 5 * MINUTE_MS;
/** A full may begin up to an hour after its tick, and take as long. */
const FULL_LATE_MS = 120 * MINUTE_MS;
/** By default, backups are proven once a day. */
const UNPROVEN_MS = 3 * DAY_MS;
const BACKUP_KINDS = ['full', 'delta'];

/** Returns the most urgent fact about a cluster, with what explains it. */
export function judgeCluster(line: FleetLine, nowMs: number): Judgement {
  return (
    judgeEtcd(line, nowMs) ??
    judgeCapture(line, nowMs) ??
    judgeBackups(line, nowMs) ??
    judgeRest(line, nowMs) ?? { state: 'fine' }
  );
}

/** Returns what is known of the members, unless it is too old, or the capture has lost etcd since. */
export function currentEtcd(capture: FleetLine['capture'], nowMs: number): EtcdFacts | undefined {
  const { etcd, watching, failure } = capture ?? {};
  if (etcd === undefined || nowMs - Date.parse(etcd.at) >= MEMBERS_SILENT_MS) return undefined;
  // While members are in trouble, they are asked every 10 to 20 s: those facts are newer than the failure, or soon will be.
  const wasWell = etcd.members.every(({ version }) => version !== undefined) && etcd.verdict?.quorum !== 'no';
  const isLost =
    watching === false && failure?.code === 'ETCD_UNREACHABLE' && Date.parse(failure.at) > Date.parse(etcd.at);
  return wasWell && isLost ? undefined : etcd;
}

function judgeEtcd({ capture, last }: FleetLine, nowMs: number): Judgement | undefined {
  const etcd = currentEtcd(capture, nowMs);
  if (etcd !== undefined) {
    const { voters, answering } = votersOf(etcd);
    // Watchers up to 0.2 send no verdict.
    const { quorum = answering > voters / 2 ? 'yes' : 'no', equal } = etcd.verdict ?? {};
    if (quorum !== 'yes') {
      return { state: quorum === 'no' ? 'no-quorum' : 'quorum-unknown', since: etcd.at, counts: [answering, voters] };
    }
    if (equal === 'no') return { state: 'corrupt' };
    const alarm = etcd.alarms.find(({ kind }) => kind === 'CORRUPT') ?? etcd.alarms[0];
    if (alarm !== undefined) return { state: alarm.kind === 'CORRUPT' ? 'corrupt' : 'refuses-writes' };
  }
  const lost = last['full']?.lostKeys;
  return lost === undefined
    ? undefined
    : { state: 'keys-lost', since: last['full']!.at, counts: [lost.now, lost.before] };
}

function judgeCapture({ capture, schedules, watcher, failures }: FleetLine, nowMs: number): Judgement | undefined {
  // Without deltas, no watcher captures.
  if (schedules.deltaPeriodMs === 0) return undefined;
  if (capture === undefined) return watcher === undefined ? { state: 'not-captured' } : undefined;
  if (nowMs - Date.parse(capture.at) > SILENT_MS) return { state: 'no-answer', since: capture.at };
  if (capture.watching) return undefined;
  const failure = failures.find(({ of }) => of === 'capture');
  // A capture that only begins, or waits for its first full, has no failure.
  return failure === undefined ? undefined : { state: 'not-captured', since: failure.at, failure };
}

function judgeBackups(line: FleetLine, nowMs: number): Judgement | undefined {
  const failure = line.failures.find(({ of }) => BACKUP_KINDS.includes(of));
  const restorableTo = restorableMs(line);
  if (restorableTo === undefined && failure === undefined) return { state: 'first-backup' };
  const { deltaPeriodMs } = line.schedules;
  if (deltaPeriodMs === 0 && missesFull(line, nowMs)) {
    return { state: 'not-stored', since: line.last['full']!.at, failure };
  }
  const isLate = deltaPeriodMs > 0 && nowMs - (restorableTo ?? nowMs) > UNSTORED_MS + 3 * deltaPeriodMs;
  if (isLate) return { state: 'not-stored', since: new Date(restorableTo!).toISOString(), failure };
  return failure === undefined ? undefined : { state: 'backup-fails', since: failure.at, failure };
}

/** Every tick gives a full, also when nothing has changed. A full that failed for good is reported as a failure instead. */
function missesFull({ last, schedules: { full: schedule, timezone } }: FleetLine, nowMs: number): boolean {
  const full = last['full'];
  if (full?.ok !== true) return false;
  const due = parseSchedule(schedule, timezone).next(Date.parse(full.at));
  return due !== undefined && nowMs - due > FULL_LATE_MS;
}

function judgeRest({ capture, proven, failures }: FleetLine, nowMs: number): Judgement | undefined {
  if (proven?.verdict === 'failed') return { state: 'proof-failed', since: proven.at };
  const etcd = capture?.etcd;
  if (etcd !== undefined) {
    const { voters, down } = votersOf(etcd);
    if (down > 0) return { state: 'member-down', counts: [voters - down, voters] };
    if (isAlmostFull(capture)) return { state: 'almost-full', counts: [databaseBytes(capture)!, etcd.quotaBytes!] };
  }
  // A failed restore has changed nothing in the cluster or its backups. The list of tasks shows it.
  const failure = failures.find(({ of }) => of !== 'restore');
  if (failure !== undefined) return { state: 'task-fails', since: failure.at, failure };
  const isOld = proven !== undefined && nowMs - Date.parse(proven.at) > UNPROVEN_MS;
  return isOld ? { state: 'not-proven', since: proven.at } : undefined;
}

/** A member that the watcher cannot reach is not down. */
function votersOf({ members, verdict }: EtcdFacts): { voters: number; answering: number; down: number } {
  const voters = members.filter(({ learner }) => learner !== true);
  const down = voters.filter(({ version, state }) =>
    state === undefined ? version === undefined : ['lost', 'cut-off', 'unstarted'].includes(state),
  );
  return {
    voters: verdict?.voters ?? voters.length,
    answering: voters.filter(({ version }) => version !== undefined).length,
    down: down.length,
  };
}

export function isAlmostFull(capture: FleetLine['capture']): boolean {
  const bytes = databaseBytes(capture);
  const { quotaBytes, verdict } = capture?.etcd ?? {};
  if (bytes === undefined || quotaBytes === undefined) return false;
  return verdict === undefined ? bytes >= QUOTA_SHARE_HIGH * quotaBytes : verdict.room === 'no';
}

/** Size of the largest member. */
export function databaseBytes(capture: FleetLine['capture']): number | undefined {
  const sizes = (capture?.etcd?.members ?? []).flatMap(({ databaseBytes: bytes }) => bytes ?? []);
  return sizes.length === 0 ? undefined : Math.max(...sizes);
}

/**
 * The time before which every change is stored. While all captured revisions are stored, it is the time of the last look at etcd, also if
 * the last change was long ago.
 */
export function restorableMs({ capture, durable, last }: FleetLine): number | undefined {
  if (durable === undefined) {
    const { ok = false, at, tick } = last['full'] ?? {};
    // After a full that failed for good, only the tick of the last good one is known: it has every change before its tick.
    const storedAt = ok ? at : tick;
    return storedAt === undefined ? undefined : Date.parse(storedAt);
  }
  const isAllStored =
    capture?.revision !== undefined &&
    capture.timeline === durable.timeline &&
    durable.revision >= (capture.headRevision ?? capture.revision);
  const seenAt = capture?.watching === true ? capture.at : capture?.etcd?.at;
  return Math.max(Date.parse(durable.at), isAllStored && seenAt !== undefined ? Date.parse(seenAt) : 0);
}

const ORDER = Object.keys(CLUSTER_STATES);

/** The worst first, then by name. */
export function byUrgency(
  left: Pick<FleetCluster, 'state' | 'name'>,
  right: Pick<FleetCluster, 'state' | 'name'>,
): number {
  return ORDER.indexOf(left.state) - ORDER.indexOf(right.state) || (left.name < right.name ? -1 : 1);
}
