import type { ClusterReport, LeaseFacts } from '@etcd-ops/bus';
import { comparePositions, type HistoryPosition, storingMs } from '@etcd-ops/core';
import { parseSchedule } from '@etcd-ops/service-kit/schedules';
import { credibleAgeMs } from './backups/judge-repository.ts';
import { recordedSettings } from './backups/recorded-facts.ts';
import { liveHead } from './find-problems.ts';
import { readableBackups, type HealthFacts, type JudgeOptions } from './health-facts.ts';
import { currentLimitMs, DELTA_PERIOD_MS, FULL_LATE_MS, RENEWAL_MS } from './health-limits.ts';
import { affects } from './outcome-rules.ts';
import type { HealthProblem } from './problems/problem.ts';
import { explainDelay, reportedCurrentMs, restorableState } from './report/judge-report.ts';

/** What is known about the outcome "the backups are current". */
interface Currency {
  /** The given problems, with one that explains a delay. */
  problems: HealthProblem[];
  /** The newest time at which etcd was seen at a stored revision. */
  atMs: number | undefined;
  /** When the outcome becomes critical. It is infinite if no limit applies, or if a source that could move it has not been read. */
  deadlineMs: number;
  isKnown: boolean;
  /** Whether the backups are as recent as they are in normal operation. */
  isRecent: boolean;
}

/** Determines when the backups were last known to be current, and how long they may stay behind. */
export function judgeCurrent(
  facts: HealthFacts,
  found: readonly HealthProblem[],
  { nowMs, limits }: JudgeOptions,
): Currency {
  const { report } = facts;
  const backups = readableBackups(facts);
  const lease = facts.lease ?? report?.lease;
  const settings = recordedSettings(backups?.record);
  const deltaPeriodMs =
    report?.schedules.deltaPeriodMs ?? lease?.deltaPeriodMs ?? settings.snapshots?.deltaPeriodMs ?? DELTA_PERIOD_MS;
  const isOtherHistory = found.some(
    (one) => one.id === 'other-cluster' || (one.id === 'invariant-broken' && one.facts.invariant === 'history'),
  );
  const { stored, atMs, isAhead } = compareWithEtcd(facts, { lease, isOtherHistory, nowMs });
  // A slow command must not count the time since its listing, in which the store may have caught up.
  const listedMs = backups?.listedMs ?? nowMs;
  const ageMs = Math.max(0, listedMs - (atMs ?? NaN));
  const isKnown = atMs !== undefined && !isOtherHistory;
  const all = [...found, ...(facts.fleetProblems ?? [])];
  const unlimited = { problems: [...found], atMs, deadlineMs: Infinity, isKnown };
  const lacksDaemon = all.some(({ id }) => id === 'no-daemon' || id === 'daemon-changing');
  // Copies and backups from cron have no daemon, so only an age that the user has passed can show that they are recent enough.
  if (lease?.isSuspended === true || (report === undefined && lease?.renewedAt === undefined && !lacksDaemon)) {
    const hasLimit = (limits?.maxAgeMs ?? limits?.maxDeltaAgeMs) !== undefined;
    return { ...unlimited, isRecent: isKnown && (hasLimit || ageMs === 0) };
  }

  const full = fullDeadline(facts, settings, nowMs);
  const [isFullLate, fullSince] = [nowMs >= full.deadlineMs, new Date(full.newestMs).toISOString()];
  if (deltaPeriodMs === 0 && stored !== undefined) {
    const problems = isFullLate && !lacksDaemon ? withDelay([...found], fullSince, report) : [...found];
    return { ...unlimited, problems, deadlineMs: full.deadlineMs, isRecent: isKnown };
  }
  const problems = [...found];
  if (isFullLate && !found.some(({ id }) => id === 'full-old')) {
    problems.push({ id: 'full-old', since: fullSince, facts: { limitMs: full.deadlineMs - full.newestMs } });
  }

  // A new cluster counts from its registration.
  const beganMs = stored === undefined ? Date.parse(report?.registeredAt ?? lease?.since ?? '') : atMs;
  // The report of a watcher is always recent, but the lease of a large fleet is renewed less often.
  const renewalMs = Math.max(RENEWAL_MS, report?.capture === undefined ? (lease?.renewMs ?? 0) : 0);
  const limitMs = currentLimitMs(deltaPeriodMs) + renewalMs - RENEWAL_MS;
  const idleMs = lease && withoutWriterMs(lease, facts, nowMs);
  // A host that another writer keeps out backs up nothing, however current the backups of that writer are.
  const refusal = found.find((one) => one.id === 'not-captured' && one.facts.failure?.code === 'REPOSITORY_IN_USE');
  const deadlineMs = Math.min(
    ...[hasAllSources(facts) ? beganMs : undefined, parseTime(refusal?.since)].map((ms) => (ms || Infinity) + limitMs),
    nowMs - (idleMs ?? -Infinity) + currentLimitMs(deltaPeriodMs),
  );
  const isRecent = ageMs <= renewalMs + storingMs(deltaPeriodMs);
  // The lease names a revision that should have been uploaded, which also reveals a capture that lags on a busy etcd.
  const isDue =
    comparePositions(lease?.due, stored) > 0 && listedMs - Date.parse(lease!.due!.at) > storingMs(deltaPeriodMs);
  const isBehind = isAhead && ageMs > 0 && (!isRecent || (isDue && report === undefined));
  // The lease in a report may have been read a whole renewal ago.
  const isDelayed = nowMs >= deadlineMs || isBehind || (idleMs ?? 0) > 2 * RENEWAL_MS + storingMs(deltaPeriodMs);
  const since = atMs === undefined ? undefined : new Date(atMs).toISOString();
  // A failing delta explains the delay until the limit. Its problem keeps its id, so that an alert on that id does not start over.
  const isExplained =
    nowMs < deadlineMs && found.some((one) => one.id === 'backup-fails' && one.facts.failure.of === 'delta');
  return {
    problems: isDelayed && !lacksDaemon && !isExplained ? withDelay(problems, since, report) : problems,
    atMs,
    deadlineMs: Math.min(deadlineMs, full.deadlineMs),
    isKnown,
    isRecent: isKnown && isRecent,
  };
}

/** Returns the newest stored state, when etcd was last seen at a stored revision, and whether etcd has been seen beyond that state. */
function compareWithEtcd(
  facts: HealthFacts,
  { lease, isOtherHistory, nowMs }: { lease: LeaseFacts | undefined; isOtherHistory: boolean; nowMs: number },
): { stored: HistoryPosition | undefined; atMs: number | undefined; isAhead: boolean } {
  const { report, members, compared, observed } = facts;
  const { seen = [], aheadMs: skewMs = 0 } = lease ?? {};
  const backups = readableBackups(facts);
  const stored = backups?.chain ?? (report && restorableState(report));
  const liveRevision = (members && liveHead(members))?.headRevision;
  // By how many revisions the caller itself saw etcd ahead of the backups, or NaN.
  const ahead = isOtherHistory ? NaN : (compared?.ahead ?? (liveRevision ?? NaN) - (stored?.revision ?? NaN));
  const uploadedMs = backups?.end?.timeMs ?? 0;
  // An earlier revision is stored too, and the lease dates it even if the writer's clock is wrong. Seen after the upload, it was a rollback.
  const isStored = (one: HistoryPosition & { at: string }): boolean =>
    comparePositions(one, stored) === 0 ||
    (comparePositions(one, stored) < 0 && Date.parse(one.at) <= uploadedMs + Math.abs(skewMs));
  const atMs = newestOf(nowMs, [
    ahead === 0 ? nowMs : undefined,
    report && reportedCurrentMs(report, nowMs),
    report && stored && observed?.currentAtMs,
    uploadedMs,
    ...seen.filter(isStored).map(({ at }) => Date.parse(at)),
  ]);
  const { timeline = stored?.timeline ?? 0, headRevision = 0, seen: polled } = report?.capture ?? {};
  const heads = [{ timeline, revision: Math.max(headRevision, polled?.revision ?? 0) }, ...seen];
  const isAhead = stored !== undefined && (ahead > 0 || heads.some((head) => comparePositions(head, stored) > 0));
  return { stored, atMs, isAhead };
}

/** Returns for how long no writer has run. A watcher that keeps starting, but captures nothing, is no writer. */
function withoutWriterMs({ renewedAt, renewMs = 0 }: LeaseFacts, facts: HealthFacts, nowMs: number) {
  const { capture, durable } = facts.report ?? {};
  const capturedMs = capture?.watching === true ? Date.parse(capture.at) : undefined;
  const leaseMs = renewedAt && Math.min(nowMs, Date.parse(renewedAt) + Math.max(0, renewMs - RENEWAL_MS));
  const storedMs = readableBackups(facts)?.end?.timeMs ?? parseTime(durable?.at);
  const ranMs = newestOf(nowMs, leaseMs ? [capturedMs, leaseMs, storedMs] : [capturedMs]);
  return ranMs && nowMs - ranMs;
}

/** Adds the problem `not-stored`, with the error of a failed upload. It is not needed if another problem explains the delay. */
function withDelay(problems: HealthProblem[], since: string | undefined, report: ClusterReport | undefined) {
  const failed = problems.find(({ id }) => id === 'backup-fails');
  if (problems.some((one) => one !== failed && affects('current', one))) return problems;
  const facts = failed?.facts ?? (report === undefined ? {} : explainDelay(report));
  return [...problems.filter((one) => one !== failed), { id: 'not-stored', since, facts } as HealthProblem];
}

/** Returns whether the repository and its lease were read. Without them, the backups of an etcd that was idle for long only look old. */
function hasAllSources(facts: HealthFacts): boolean {
  const { report, lease } = facts;
  if (lease !== undefined && readableBackups(facts) !== undefined) return true;
  // The repository of a cluster that nothing has ever captured is not read.
  const isUntouched = (report?.durable ?? report?.lease?.renewedAt) === undefined;
  return report?.lease !== undefined && (report.repository !== undefined || isUntouched);
}

/** Returns the time of the newest full snapshot, and when the next one is overdue. One is taken at every tick, even without changes. */
function fullDeadline(
  facts: HealthFacts,
  { snapshots, timezone = 'UTC' }: ReturnType<typeof recordedSettings>,
  nowMs: number,
): { newestMs: number; deadlineMs: number } {
  const { report } = facts;
  const backups = readableBackups(facts);
  const { ok = false, at, tick } = report?.last['full'] ?? {};
  // A failed snapshot keeps the `tick` of the last successful one.
  const times = [parseTime(ok ? at : tick), report?.repository?.lastStored?.full?.timeMs, backups?.newestFull?.timeMs];
  const newestMs = newestOf(nowMs, times) ?? nowMs;
  const schedule = report?.schedules.full ?? snapshots?.schedule;
  // Another host may have taken a snapshot since this one's last. The age is tested first, because finding a tick is slow.
  const isUnread = (backups ?? report?.repository) === undefined;
  if (isUnread || schedule === undefined || nowMs - newestMs < FULL_LATE_MS) return { newestMs, deadlineMs: Infinity };
  const dueMs = parseSchedule(schedule, report?.schedules.timezone ?? timezone).next(newestMs);
  return { newestMs, deadlineMs: (dueMs ?? Infinity) + FULL_LATE_MS };
}

/** Returns the newest of some times. A time in the future comes from a wrong clock, and shows nothing. */
function newestOf(nowMs: number, times: readonly (number | undefined)[]): number | undefined {
  const ages = times.flatMap((timeMs) => credibleAgeMs(timeMs ?? 0, nowMs) ?? []);
  return ages.length === 0 ? undefined : nowMs - Math.min(...ages);
}

function parseTime(at: string | undefined): number | undefined {
  return at === undefined ? undefined : Date.parse(at);
}
