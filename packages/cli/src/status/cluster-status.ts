import type { RunningServices, StandingAlarms, StandingFailure, StatusAnswer } from '@etcd-ops/bus';
import { ERROR_CODES, type ErrorCode, generalRemedy } from '@etcd-ops/core';
import { nextTicks, type NextTicks } from '@etcd-ops/service-kit/schedules';
import type { DescribedProblem } from '@etcd-ops/health';
import type { EtcdHealth } from '@etcd-ops/health/members';
import type { HealthLevel, Invariants, Outcomes } from '@etcd-ops/texts';
import type { ShownRetention } from '@etcd-ops/texts/retention';
import type { RepositoryAnswer } from './repository-status.ts';

type ReportedCluster = StatusAnswer['clusters'][number];

/** Status of one cluster, combined from the daemon and the repository. */
export type ClusterStatus = Omit<ReportedCluster, 'failures'> & {
  verdict: HealthLevel;
  outcomes: Outcomes;
  problems: DescribedProblem[];
  invariants: Invariants;
  /** How far the newest captured revision is behind etcd's newest revision, in revisions and in seconds. */
  lag?: { revisions: number; seconds: number };
  /** Messages in NATS that are not in the repository yet. */
  backlog?: { messages: number };
  next?: NextTicks;
  retention?: ShownRetention;
  /** Set only for a daemon on this host, while etcd responds. */
  etcd?: EtcdHealth;
  failures: (StandingFailure & { remedy: string })[];
} & RepositoryAnswer;

export type UnjudgedStatus = Omit<ClusterStatus, 'verdict' | 'outcomes' | 'problems' | 'invariants'>;

export interface Status extends Pick<StatusAnswer, 'oldRestores'> {
  /** The worst verdict of all clusters and of the services. */
  verdict: HealthLevel;
  daemon: { running: boolean; stateDir?: string };
  services?: RunningServices;
  /** The problems of the daemon or fleet as a whole. */
  problems: DescribedProblem[];
  clusters: ClusterStatus[];
}

export function describeCluster(
  reported: ReportedCluster,
  nowMs: number,
  repository: RepositoryAnswer,
): UnjudgedStatus {
  const { owner, schedules, failures = [], events, position } = reported;
  const { revision, headRevision, lagMs } = owner?.capture ?? {};
  // The seconds are rounded to one decimal place.
  const lag =
    revision === undefined || headRevision === undefined
      ? undefined
      : { revisions: Math.max(0, headRevision - revision), seconds: Math.round((lagMs ?? 0) / 100) / 10 };
  return {
    ...reported,
    ...(lag === undefined ? {} : { lag }),
    ...(events === undefined
      ? {}
      : { backlog: { messages: Math.max(0, events.lastSequence - (position?.sequence ?? 0)) } }),
    ...(schedules === undefined ? {} : { next: nextTicks(schedules, nowMs) }),
    failures: failures.map((failure) => ({ ...failure, remedy: failure.remedy ?? defaultRemedy(failure.code) })),
    ...repository,
  };
}

/**
 * Updates the deletion alarms by removing references to pins that have expired or were released. An alarm's pin protects the backup from
 * before a mass deletion of keys.
 * @param pins The ids of the pins in the repository, if the repository was read.
 */
export function withPinsLeft(
  standing: StandingAlarms,
  pins: readonly string[] | undefined,
  nowMs: number,
): StandingAlarms {
  const alarms = standing.alarms.map((alarm) => {
    // An alarm without a pin has an empty `pinnedUntil`, which parses as NaN and fails the comparison.
    const { pin = '', pinnedUntil = '', ...unpinned } = alarm;
    const isUnexpired = Date.parse(pinnedUntil) > nowMs;
    // If the pins were not read, the pin is assumed to exist.
    return isUnexpired && pins?.includes(pin) !== false ? alarm : unpinned;
  });
  return { ...standing, alarms };
}

function defaultRemedy(code: string): string {
  return Object.hasOwn(ERROR_CODES, code) ? generalRemedy(code as ErrorCode) : 'See the log of the daemon for details.';
}
