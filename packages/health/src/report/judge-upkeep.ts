import type { ClusterReport } from '@etcd-ops/bus';
import { parseSchedule } from '@etcd-ops/service-kit/schedules';
import { BLOCKED, CERTIFICATE_MS, copyLimitMs, MIRROR_SILENT_MS, UNCOLLECTED_MS } from '../health-limits.ts';
import type { HealthProblem } from '../problems/problem.ts';

/**
 * Returns the problems that produce no error: overdue retention or copies, a mirror that stopped reporting, a certificate that expires
 * soon or cannot be read, and backups that go to a local folder which was probably meant to be a remote store.
 */
export function judgeUpkeep(report: ClusterReport, nowMs: number): HealthProblem[] {
  const { mistakenFolders = [], mirrors = [], capture } = report;
  const problems = [
    ...mistakenFolders.map((facts): HealthProblem => ({ id: 'store-is-local', facts })),
    ...judgeRetention(report, nowMs),
    ...judgeCopies(report, nowMs),
  ];
  for (const { name, at } of mirrors) {
    if (isMirrorSilent({ at }, nowMs)) problems.push({ id: 'mirror-silent', since: at, facts: { mirror: name } });
  }
  const certificate = capture?.etcd?.certificate;
  if (certificate !== undefined && expiresSoon(Date.parse(certificate.endsAt), nowMs)) {
    problems.push({ id: 'certificate-expires', facts: certificate });
  }
  const path = capture?.etcd?.unreadableFile;
  if (path !== undefined) problems.push({ id: 'tls-file-unreadable', facts: { path } });
  return problems;
}

export function isMirrorSilent({ at }: { at: string }, nowMs: number): boolean {
  return nowMs - Date.parse(at) > MIRROR_SILENT_MS;
}

export function expiresSoon(endMs: number, nowMs: number): boolean {
  return endMs - nowMs < CERTIFICATE_MS;
}

/** Reports that expired backups are not being deleted: either a job is still reading them, or garbage collection has not run. */
function judgeRetention(report: ClusterReport, nowMs: number): HealthProblem[] {
  // A failed garbage collection is reported as a failed task instead.
  if (report.failures.some(({ of }) => of === 'gc')) return [];
  const { at, blocked } = report.last['gc'] ?? {};
  if (blocked !== undefined) {
    const limitMs = blocked.fulls >= BLOCKED.fulls ? BLOCKED.withFullsMs : BLOCKED.ms;
    // A job that reads old backups blocks their deletion. Count the blocked time up to the latest garbage collection, not up to now,
    // because the job may have finished since.
    if (msOf(at) - msOf(blocked.since) > limitMs) {
      return [{ id: 'retention-stands', since: blocked.since, facts: { reader: blocked.by } }];
    }
  }
  // Garbage collection has work once a full snapshot was uploaded after its last run. It is late after three periods and a margin.
  const since = lateSince(report, firstFullAfter(report, at), nowMs - UNCOLLECTED_MS - 3 * report.schedules.gcPeriodMs);
  return since === undefined ? [] : [{ id: 'retention-stands', since, facts: {} }];
}

/**
 * Reports the secondary stores to which copying is overdue. A store with a recorded copy failure is skipped, because that failure is
 * reported instead.
 */
function judgeCopies(report: ClusterReport, nowMs: number): HealthProblem[] {
  const { destinations = [], failures } = report;
  return destinations.flatMap(({ name, periodMs, copiedAt }): HealthProblem[] => {
    if (failures.some(({ of }) => of === `copy.${name}` || of === `copy ${name}`)) return [];
    const storedMs = Math.min(firstFullAfter(report, copiedAt), firstDeltaAfter(report, copiedAt));
    const since = lateSince(report, storedMs, nowMs - copyLimitMs(periodMs));
    return since === undefined ? [] : [{ id: 'copy-late', since, facts: { destination: name } }];
  });
}

/** Returns the time since which work has been due, if that is before `cutoffMs`. Time before the daemon started does not count. */
function lateSince({ watchedSince }: ClusterReport, dueMs: number, cutoffMs: number): string | undefined {
  const sinceMs = Math.max(dueMs, msOf(watchedSince));
  return sinceMs < cutoffMs ? new Date(sinceMs).toISOString() : undefined;
}

/**
 * Returns the latest time at which the first full snapshot after `time` can have been uploaded, or Infinity if there is no such snapshot.
 * The report has only the newest full snapshot, so the times of earlier snapshots are estimated from the schedule. Each snapshot is assumed
 * to finish before the next is due.
 */
function firstFullAfter({ last, schedules, watchedSince }: ClusterReport, time: string | undefined): number {
  const full = last['full'];
  if (full?.ok !== true || msOf(full.at) <= msOf(time)) return Infinity;
  const schedule = parseSchedule(schedules.full, schedules.timezone);
  // The snapshot of the first tick after `time` is finished by the second tick at the latest.
  const tick = schedule.next(msOf(time ?? watchedSince ?? full.at));
  return Math.min(msOf(full.at), (tick && schedule.next(tick)) ?? Infinity);
}

/**
 * Estimates when the first delta after `time` was uploaded, assuming steady writes since etcd was last idle. Returns Infinity if there is
 * no such delta.
 */
function firstDeltaAfter({ last, capture, schedules }: ClusterReport, time: string | undefined): number {
  const delta = last['delta'];
  if (!delta?.bytes || capture === undefined || msOf(delta.at) <= msOf(time)) return Infinity;
  // A delta that has only lease records, and no rows, means that etcd is still idle. No earlier delta is assumed then.
  if (delta.plainBytes === 0) return msOf(delta.at);
  return Math.min(msOf(delta.at), Math.max(msOf(time), msOf(capture.idle?.until)) + schedules.deltaPeriodMs);
}

/** Converts a time to milliseconds. A missing time is 0, so that it is before all others. */
function msOf(time: string | undefined): number {
  return time === undefined ? 0 : Date.parse(time);
}
