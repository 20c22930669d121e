import type { EtcdFacts, ClusterReport, StandingFailure } from '@etcd-ops/bus';
import { CAPTURE_LAG_MS, DELETION_ALARM_MS, MEMBERS_SILENT_MS, WATCHER_SILENT_MS } from '../health-limits.ts';
import type { HealthProblem } from '../problems/problem.ts';

const BACKUP_KINDS = ['full', 'delta'];

/**
 * Returns the problems of a cluster's capture and tasks, based on what the services report. In the report, `durable` is the position up to
 * which etcd's changes are uploaded, and `last` has the most recently finished task of each kind.
 */
export function judgeReport(report: ClusterReport, nowMs: number): HealthProblem[] {
  return [
    ...judgeCapture(report, nowMs),
    ...judgeStoring(report),
    ...judgeOtherTasks(report),
    ...judgeDeletions(report),
    ...judgeDeletionReview(report, nowMs),
    ...judgeMirrors(report),
    ...judgeDelivery(report),
    ...judgeClocks(report),
    ...judgeLeaseRefusal(report),
    ...judgeMachines(report),
  ];
}

/** Returns the member status that the watcher reported, unless it is stale or the capture has since lost its connection to etcd. */
export function currentEtcd(capture: ClusterReport['capture'], nowMs: number): EtcdFacts | undefined {
  const { etcd, watching, failure } = capture ?? {};
  if (etcd === undefined || nowMs - Date.parse(etcd.at) >= MEMBERS_SILENT_MS) return undefined;
  // A status that shows unhealthy members can be used even after the capture has lost its connection. An unhealthy cluster is polled at
  // least every 20 s, so such a status is newer than the lost connection, or is about to be refreshed.
  const wasHealthy = etcd.members.every(({ version }) => version !== undefined) && etcd.verdict?.quorum !== 'no';
  const isConnectionLostSince =
    watching === false && failure?.code === 'ETCD_UNREACHABLE' && Date.parse(failure.at) > Date.parse(etcd.at);
  return wasHealthy && isConnectionLostSince ? undefined : etcd;
}

/**
 * Returns the newest restorable state. It normally uses the upload position that the services recorded in NATS, because the latest scan of
 * the store may be minutes old. It uses the scan in two cases: NATS has lost the position, or the store is missing a full snapshot or delta
 * that a restore to that position needs.
 */
export function restorableState(report: ClusterReport): ClusterReport['durable'] {
  const { durable } = report;
  if (lacksFull(report)) return undefined;
  const { restorable, problems = [] } = report.repository ?? {};
  if (restorable === undefined || hasFullSinceReading(report)) return durable;
  const isPositionUnusable =
    durable?.timeline !== restorable.timeline || problems.some(({ id }) => id === 'newest-not-restorable');
  return isPositionUnusable || durable.revision < restorable.revision ? restorable : durable;
}

/** Returns whether a full snapshot was uploaded after the last repository scan, and so may have fixed the problems that the scan found. */
export function hasFullSinceReading({ last: { full }, repository }: ClusterReport): boolean {
  return full?.ok === true && Date.parse(full.at) > Date.parse(repository?.at ?? '');
}

/** Returns whether the cluster has no full snapshot yet. Deltas may be uploaded earlier, but cannot be restored without a full snapshot. */
function lacksFull(report: ClusterReport): boolean {
  const { repository, last } = report;
  if (repository === undefined) return last['full'] === undefined;
  return repository.problems.some(({ id }) => id === 'no-backup') && !hasFullSinceReading(report);
}

/** Returns the time up to which all changes are uploaded. Without a backlog, that is when etcd was last polled, even if it is idle. */
export function restorableMs(report: ClusterReport): number | undefined {
  return lacksFull(report) ? undefined : storedUntilMs(report, restorableState(report));
}

/** Returns when the services last saw etcd at a stored revision. The deltas of a lagging watch are recent, but contain old changes. */
export function reportedCurrentMs(report: ClusterReport, nowMs: number): number | undefined {
  const storedMs = restorableMs(report);
  const { lagMs = 0 } = report.capture ?? {};
  return storedMs === undefined || lagMs === 0 ? storedMs : Math.min(storedMs, nowMs - lagMs);
}

/** Returns the time up to which the position `durable` covers all changes. Without a position, the last full snapshot counts. */
function storedUntilMs({ capture, last }: ClusterReport, durable: ClusterReport['durable']): number | undefined {
  if (durable === undefined) {
    const { ok = false, at, tick } = last['full'] ?? {};
    // If the latest full snapshot failed, the report has only the `tick` of the latest successful snapshot. That snapshot contains all
    // changes before its tick.
    const storedAt = ok ? at : tick;
    return storedAt === undefined ? undefined : Date.parse(storedAt);
  }
  const times = [durable.at];
  // A position also covers every later time at which etcd was seen to be still at that revision.
  if (capture?.revision !== undefined && capture.timeline === durable.timeline) {
    if (capture.watching && durable.revision >= (capture.headRevision ?? capture.revision)) times.push(capture.at);
    if (capture.seen?.revision === durable.revision) times.push(capture.seen.at);
    if (capture.idle !== undefined && durable.revision >= capture.idle.revision) times.push(capture.idle.until);
  }
  return Math.max(...times.map((time) => Date.parse(time)));
}

/** Returns whether etcd's changes reach NATS, where they survive an outage of the store, or undefined without a recent report. */
export function isCapturing({ capture, schedules }: ClusterReport, nowMs: number): boolean | undefined {
  if (schedules.deltaPeriodMs === 0) return false;
  if (capture === undefined || nowMs - Date.parse(capture.at) > WATCHER_SILENT_MS) return undefined;
  return capture.watching && (capture.lagMs ?? 0) <= CAPTURE_LAG_MS;
}

function judgeCapture(report: ClusterReport, nowMs: number): HealthProblem[] {
  const { capture, schedules, watcher, failures } = report;
  // If deltas are disabled, no watcher captures changes.
  if (schedules.deltaPeriodMs === 0) return [];
  // A watcher that has just taken the cluster may not have reported yet.
  if (capture === undefined) return watcher === undefined ? [{ id: 'not-captured', facts: {} }] : [];
  if (nowMs - Date.parse(capture.at) > WATCHER_SILENT_MS) return [{ id: 'no-answer', since: capture.at, facts: {} }];
  const failure = failures.find(({ of }) => of === 'capture');
  // A capture that is still starting, or is waiting for the first full snapshot, has no failure and is not a problem.
  if (capture.watching || failure === undefined) return [];
  return [{ id: 'not-captured', since: capture.failingSince ?? failure.at, facts: { failure } }];
}

/** Returns at most one problem of the uploads: a missing repository, a failed task, or a pending first backup. */
function judgeStoring(report: ClusterReport): HealthProblem[] {
  const { capture, last, failures, repository } = report;
  const goneFailureAt = failures.find(({ code }) => code === 'REPOSITORY_GONE')?.at;
  const goneSince = capture?.repositoryGoneSince ?? goneFailureAt;
  if (goneSince !== undefined) {
    const [copy] = report.destinations ?? [];
    return [{ id: 'repository-gone', since: goneSince, facts: copy === undefined ? {} : { destination: copy.name } }];
  }
  // If both deltas and full snapshots fail, report the delta failure. It is the more serious one, because it stops the upload of changes.
  const failure = failures.find(({ of }) => of === 'delta') ?? failures.find(({ of }) => of === 'full');
  if (failure !== undefined) return [failedTaskProblem(failure)];
  const isFirst =
    storedUntilMs(report, report.durable) === undefined
      ? repository?.restorable === undefined
      : last['full'] === undefined && lacksFull(report);
  return isFirst ? [{ id: 'first-backup', facts: {} }] : [];
}

/** Returns the likely cause of an overdue backup whose task has not failed. */
export function explainDelay({ store, storeOutage, capture, durable }: ClusterReport): {
  failure?: StandingFailure;
  isQueued?: true;
} {
  if (store !== undefined && storeOutage !== undefined) {
    return {
      failure: {
        ...storeOutage,
        of: 'delta',
        message: `Backups of other clusters are failing at ${store.server ?? store.bucket}`,
      },
    };
  }
  const { watching = false, revision = 0, lagMs = 0 } = capture ?? {};
  // The changes are known to be queued if the capture is up to date and ahead of the upload.
  return watching && lagMs < CAPTURE_LAG_MS && revision > (durable?.revision ?? Infinity) ? { isQueued: true } : {};
}

export function failedTaskProblem(failure: StandingFailure): HealthProblem {
  return {
    id: BACKUP_KINDS.includes(failure.of) ? 'backup-fails' : 'task-fails',
    since: failure.since ?? failure.at,
    facts: { failure },
  };
}

/** Reports failed tasks other than captures and backups. A failed restore is omitted, because it changes neither etcd nor backups. */
function judgeOtherTasks({ failures }: ClusterReport): HealthProblem[] {
  const isOther = ({ of }: StandingFailure): boolean => !['capture', 'restore', ...BACKUP_KINDS].includes(of);
  return (
    failures
      // Only the first failure of each task is reported.
      .filter((failure, index) => isOther(failure) && failures.findIndex(({ of }) => of === failure.of) === index)
      .map(failedTaskProblem)
  );
}

function judgeDeletions({ deletions }: ClusterReport): HealthProblem[] {
  if (deletions === undefined) return [];
  const { open, newest, alarms = [newest] } = deletions;
  const problems = alarms.map((alarm): HealthProblem => ({ id: 'deletion', since: alarm.at, facts: alarm }));
  const count = open - alarms.length;
  return count === 0 ? problems : [...problems, { id: 'more-deletions', facts: { count } }];
}

/** Reports that the newest delta or catch-up was not checked for deletions, for as long as a missed alarm would have lasted. */
function judgeDeletionReview({ last }: ClusterReport, nowMs: number): HealthProblem[] {
  for (const kind of BACKUP_KINDS) {
    const { at = '', reviewFailure: reason } = last[kind] ?? {};
    if (reason !== undefined && nowMs - Date.parse(at) < DELETION_ALARM_MS) {
      return [{ id: 'deletions-unchecked', facts: { reason } }];
    }
  }
  return [];
}

function judgeMirrors({ mirrors = [] }: ClusterReport): HealthProblem[] {
  return mirrors.flatMap(({ name, compared }): HealthProblem[] =>
    compared === undefined || compared.differences === 0
      ? []
      : [{ id: 'mirror-differs', since: compared.at, facts: { mirror: name, keys: compared.differences } }],
  );
}

function judgeDelivery({ undelivered = [] }: ClusterReport): HealthProblem[] {
  return undelivered.map(({ since, ...facts }) => ({ id: 'alerts-undelivered', since, facts }));
}

function judgeClocks({ capture }: ClusterReport): HealthProblem[] {
  return capture?.clockSkew === undefined ? [] : [{ id: 'clocks-differ', facts: capture.clockSkew }];
}

function judgeLeaseRefusal({ leaseRefusal }: ClusterReport): HealthProblem[] {
  if (leaseRefusal === undefined) return [];
  const { since, ...facts } = leaseRefusal;
  return [{ id: 'lease-refused', since, facts }];
}

function judgeMachines({ unableMachines = [] }: ClusterReport): HealthProblem[] {
  return unableMachines.map(({ since, failure, ...facts }) => ({
    id: 'machine-unable',
    since,
    facts: { ...facts, ...(failure && { reason: failure }) },
  }));
}
