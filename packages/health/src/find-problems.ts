import { failureOf, type ClusterReport, type Failure, type FleetAnswer } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { SERVICES } from '@etcd-ops/texts/parse';
import type { Assessment } from './members/assessment.ts';
import { describeEtcd } from './members/describe-etcd.ts';
import type { HealthFacts, JudgeOptions } from './health-facts.ts';
import { currentLimitMs, NATS_NODE_MS } from './health-limits.ts';
import { brokenBy, isReadingSuperseded } from './invariants.ts';
import { judgeMembers } from './members/judge-members.ts';
import { currentEtcd, hasFullSinceReading, judgeReport } from './report/judge-report.ts';
import type { BackupFacts } from './backups/backup-facts.ts';
import { judgeProofs, judgeRepository, type LiveHead } from './backups/judge-repository.ts';
import { judgeUpkeep } from './report/judge-upkeep.ts';
import { accessFailureOf } from './members/require-facts.ts';
import { failureClassOf, ruleOf } from './problems/problem-rules.ts';
import { PROBLEM_IDS, type HealthProblem, type ProblemId } from './problems/problem.ts';
import { outlineOf } from './members/split-advice.ts';
import { wasReached } from './members/was-reached.ts';

const FIRST_BACKUP: HealthProblem = { id: 'first-backup', facts: {} };
/** The error codes which mean that etcd does not respond at all. */
const SILENCE_CODES = ['ETCD_UNREACHABLE', 'ETCD_TIMEOUT'];

/**
 * Finds the problems of a cluster and its backups. It merges up to three sources: the services' `report`, the current status of the etcd
 * `members`, and the `backups` in the store. If `backups` is absent, it uses the services' own periodic scan of the store
 * (`report.repository`). This file calls that scan the reading.
 */
export function findProblems(facts: HealthFacts, options: JudgeOptions): HealthProblem[] {
  const { report } = facts;
  const reported =
    report === undefined ? [] : [...judgeReport(report, options.nowMs), ...judgeUpkeep(report, options.nowMs)];
  const running = [...judgeEtcd(facts, reported, options.nowMs), ...reported];
  // etcd computes these hashes at each compaction, so they also cover a database that is too large to hash on demand.
  const isDisagreement = report?.last['witness']?.isDisagreement === true;
  if (isDisagreement && !running.some(({ id }) => id === 'corrupt')) {
    running.push({ id: 'corrupt', facts: { members: [] } });
  }
  // An outage explains every failure to reach etcd.
  const hasOutage = running.some(({ id }) => id === 'no-quorum' || id === 'etcd-unreachable');
  const causes = running.filter((one) => !hasOutage || failureClassOf(one) !== 'outage');
  const all = [...withBackups(causes, facts, options), ...(facts.found ?? [])];
  // `first-backup` advises waiting, which does not help while etcd cannot be read.
  const isBlocked = all.some(({ id }) => id === 'etcd-unreachable' || id === 'not-captured');
  return all.filter(({ id }) => !isBlocked || id !== 'first-backup');
}

/** Returns the problems of a daemon or fleet as a whole. `services` is undefined if no service has responded. */
export function judgeServices(
  services: Readonly<Record<string, boolean>> | undefined,
  { isFleet }: { isFleet?: boolean } = {},
): HealthProblem[] {
  if (services === undefined) return [{ id: 'no-daemon', facts: isFleet === true ? { state: 'fleet-silent' } : {} }];
  const problems = Object.keys(services)
    .filter((service) => !services[service])
    .map((service): HealthProblem => ({
      id: 'service-missing',
      facts: { service, ...(isFleet === false && { isOfDaemon: true }) },
    }));
  const unknown = SERVICES.filter((service) => services[service] === undefined);
  return unknown.length === 0 ? problems : [...problems, { id: 'services-unknown', facts: { services: unknown } }];
}

/** Returns the problems of a fleet's NATS nodes. Unless the result is for an alert, a node that is down is reported without delay. */
export function judgeNodes(nodes: FleetAnswer['degradedNodes'] = [], { isAlert = false } = {}): HealthProblem[] {
  return nodes
    .filter(({ isDown, forMs }) => forMs >= NATS_NODE_MS || (isDown && !isAlert))
    .map(({ node, isDown }) => ({ id: 'nats-degraded', facts: { node, isDown } }));
}

/** Returns the problems that remain from the last `apply` of a fleet. */
export function judgeApply(lastApply: FleetAnswer['lastApply']): HealthProblem[] {
  const { at, failure, forgotten = [] } = lastApply ?? {};
  const problems = forgotten.map((name): HealthProblem => ({ id: 'cluster-forgotten', facts: { name } }));
  return failure === undefined ? problems : [...problems, { id: 'apply-failed', since: at, facts: failure }];
}

/** What a reply to `etcdops.fleet` says about the daemon or fleet as a whole. */
export type Installation = { [Name in 'services' | 'lastApply' | 'degradedNodes']?: FleetAnswer[Name] | undefined };

/** Returns the problems of a daemon or fleet that has replied. The reply lists the services only if the restorer has seen them recently. */
export function findFleetProblems({ services, lastApply, degradedNodes }: Installation): HealthProblem[] {
  return [
    ...(services === undefined ? [] : judgeServices(services)),
    ...judgeApply(lastApply),
    ...judgeNodes(degradedNodes),
  ];
}

/** Returns the newest revision and the id of a cluster that has served a consistent read. */
export function liveHead({ facts }: Assessment): LiveHead | undefined {
  const heads = [...facts.endpoints, ...facts.members].flatMap(({ readRevision }) => readRevision ?? []);
  if (heads.length === 0 || facts.failure !== undefined) return undefined;
  return { headRevision: Math.max(...heads), clusterId: facts.clusterId.toString(16) };
}

/** Returns the problems of etcd, from the best source: the members' own answers, the watcher's report, or an alert in the repository. */
function judgeEtcd(facts: HealthFacts, reported: HealthProblem[], nowMs: number): HealthProblem[] {
  const { report, members, alertedOutage } = facts;
  const watched = currentEtcd(report?.capture, nowMs);
  // Ignore the member status if etcd rejected the certificate or login, because that shows nothing about the cluster's health.
  const queried = members !== undefined && accessFailureOf(members) === undefined ? members : undefined;
  const endpoints = queried?.facts.endpoints ?? [];
  // A member has answered the caller, or a majority runs at other addresses.
  if (endpoints.some(({ status }) => status !== undefined) || queried?.facts.elsewhere !== undefined) {
    const { problemsSince = {} } = report?.capture?.etcd ?? {};
    // The watcher's report of a split brain has only the member names of each side. Add each side's revisions and writes here.
    const states = queried!.facts.sides?.map(outlineOf) ?? [];
    return judgeMembers({ ...describeEtcd(queried!), problemsSince }).map((problem) =>
      problem.id === 'split' ? { ...problem, facts: { ...problem.facts, states } } : problem,
    );
  }
  // No member has answered the caller, so rely on the watcher.
  const silentSince = report?.capture?.etcd?.silentSince;
  if (silentSince !== undefined) return [unreachableProblem(facts, silentSince)];
  const problems = watched === undefined ? [] : judgeMembers(watched);
  const lostCapture = reported.find((one) => one.id === 'not-captured' && SILENCE_CODES.includes(failureCode(one)));
  const areEndpointsSilent =
    endpoints.length > 0 && endpoints.every(({ failure }) => SILENCE_CODES.includes(failure?.code ?? ''));
  // A member without a version did not answer the watcher. The condition also holds if the watcher has no current status at all.
  const hasWatcherLostEtcd =
    watched?.members.every(({ version }) => version === undefined) !== false && lostCapture !== undefined;
  // Without a report, the daemon's alert is the evidence. Silent endpoints are more precise, unless the alert is about a recovery.
  if (alertedOutage !== undefined && report === undefined && (alertedOutage.isOfRecovery || !areEndpointsSilent)) {
    const { since, isOfRecovery } = alertedOutage;
    return [
      { id: 'quorum-unknown', since, facts: { voters: 0, answering: 0, members: [], alerted: { isOfRecovery } } },
    ];
  }
  if (problems.some(({ id }) => id === 'no-quorum') || !(areEndpointsSilent || hasWatcherLostEtcd)) return problems;
  return [unreachableProblem(facts, lostCapture?.since)];
}

/** Builds the problem `etcd-unreachable`. The services' error comes first, because it is the one that stops the backups. */
function unreachableProblem(facts: HealthFacts, since: string | undefined): HealthProblem {
  const { report, members } = facts;
  const failures: (Failure | undefined)[] = [
    report?.failures.find(({ of }) => of === 'capture'),
    report?.capture?.etcd?.silentBecause,
    ...(members?.facts.endpoints ?? []).map(({ failure }) => failure && failureOf(failure)),
  ];
  const reason = failures.find((failure) => SILENCE_CODES.includes(failure?.code ?? ''));
  return {
    id: 'etcd-unreachable',
    since,
    facts: { ...(reason && { reason }), ...(wasReached(facts) === false && { isNeverReached: true }) },
  };
}

/** Adds the problems of the stored backups: from the repository if it was read, and otherwise from the results of the last tasks. */
function withBackups(running: HealthProblem[], facts: HealthFacts, options: JudgeOptions): HealthProblem[] {
  const { report, members, backups } = facts;
  if (backups === undefined) {
    if (report?.repository !== undefined) return withReading(running, report, report.repository, options.nowMs);
    return [...running, ...(report === undefined ? [] : judgeLastResults(report, options.nowMs))];
  }
  // The caller could not read the store. Use the services' view, and report the caller's own failure.
  if (backups instanceof EtcdOpsError) {
    const reported = withBackups(running, { report }, options).filter(({ id }) => id !== 'store-unreadable');
    return [...reported, { id: 'store-unreadable', facts: { failure: failureOf(backups) } }];
  }
  const stored = judgeRepository(backups, {
    ...options,
    live: members && liveHead(members),
    lease: facts.lease,
  });
  if (report === undefined) {
    // A daemon that has only just begun to write is still taking its first snapshot.
    const isNew = options.nowMs - Date.parse(facts.lease?.since ?? '') < currentLimitMs();
    return [...running, ...(isNew && backups.newestFull === undefined ? [FIRST_BACKUP] : stored)];
  }
  // A daemon with a new state directory has no record of earlier backups, so only the repository can show whether a first backup exists.
  const others = running.filter((one) => one.id !== 'first-backup' && !isUnpinned(one, backups));
  const isGone = others.some(({ id }) => id === 'repository-gone');
  // An empty repository is no further problem if it is reported as gone, or if the first backup is still failing or under way.
  if (isGone && backups.newestFull === undefined) return others;
  if (backups.newestFull === undefined && report.last['full']?.ok !== true) {
    const isFailing = others.some(({ id }) => id === 'backup-fails');
    return isFailing ? others : [...others, FIRST_BACKUP];
  }
  // Each deletion alarm leaves a pin. The services know which of their own alarms are still active, so a pin counts as an alarm only if
  // their repository scan lists it. The scan lists the alarms that another daemon raised.
  const scannedPins = report.repository?.problems.map(({ facts: { pin } }) => pin) ?? [];
  const additional = stored.filter(
    (one) =>
      (one.id !== 'deletion' || scannedPins.includes(one.facts.pin)) &&
      !others.some((other) => isSameProblem(one, other)),
  );
  // Only the services can compare `cluster.json` with their settings.
  const differing = isReadingSuperseded(facts)
    ? []
    : problemsOfReading(report).filter(({ id }) => id === 'recipients-differ');
  const all = [...others, ...differing, ...additional, ...unreadByServices(report, others, options.nowMs)];
  // Keep the problems that only the services can detect. They know their most recent upload, and the content of their recipients files.
  const broken = isReadingSuperseded(facts) ? [] : problemsOfReading(report).filter(breaksInvariant);
  // Add them only for an invariant that no other problem has broken.
  return [...all, ...broken.filter((one) => !all.some((other) => brokenBy(other) === brokenBy(one)))];
}

/** Returns whether a deletion alarm has ended with its pin. The services notice that only later. */
function isUnpinned(problem: HealthProblem, { alarmPins }: BackupFacts): boolean {
  if (problem.id === 'more-deletions') return alarmPins.length === 0;
  const pin = problem.id === 'deletion' ? problem.facts.pin : undefined;
  return pin !== undefined && !alarmPins.some((one) => one.pin === pin);
}

/** Returns a problem if the services cannot read a store that the caller has read. While etcd is idle, no failed upload shows it. */
function unreadByServices(report: ClusterReport, known: readonly HealthProblem[], nowMs: number): HealthProblem[] {
  const isOutdated = nowMs > Date.parse(report.repository?.expiresAt ?? '') || hasFullSinceReading(report);
  if (isOutdated || known.some((one) => ruleOf(one).group === 'storing')) return [];
  return problemsOfReading(report).flatMap((one) =>
    one.id === 'store-unreadable' ? { ...one, facts: { ...one.facts, isOfServices: true } } : [],
  );
}

/** Returns the problems of the reading, without those whose ID only a newer version knows. */
function problemsOfReading({ repository }: ClusterReport): HealthProblem[] {
  return (repository?.problems ?? []).filter(({ id }) => PROBLEM_IDS.includes(id as ProblemId)) as HealthProblem[];
}

function breaksInvariant(problem: HealthProblem): boolean {
  return brokenBy(problem) !== undefined;
}

/** Adds the problems that the restorer found in the repository, unless a later full snapshot or test restore has made them obsolete. */
function withReading(
  running: HealthProblem[],
  report: ClusterReport,
  reading: NonNullable<ClusterReport['repository']>,
  nowMs: number,
): HealthProblem[] {
  // The negation makes the result true if no such task has run, because a comparison with NaN is false.
  const isReadingNewerThan = (kind: string): boolean =>
    !(Date.parse(report.last[kind]?.at ?? '') > Date.parse(reading.at));
  const found = problemsOfReading(report);
  const hasBackups = !found.some(({ id }) => id === 'no-backup' || id === 'store-unreadable');
  // `no-backup` counts only if a snapshot should exist, and the repository is not already reported as gone.
  const expectsBackup = report.last['full']?.ok === true && !running.some(({ id }) => id === 'repository-gone');
  const stored = found.filter(
    (one) => (one.id !== 'no-backup' || expectsBackup) && !(breaksInvariant(one) && hasFullSinceReading(report)),
  );
  const isCurrent = hasBackups && isReadingNewerThan('full') && isReadingNewerThan('verify');
  const all = [...running, ...stored];
  const isNew = (one: HealthProblem, others: HealthProblem[]): boolean =>
    !others.some((other) => isSameProblem(one, other));
  return [
    ...running,
    ...stored.filter((one) => isNew(one, running)),
    // If the reading is outdated or saw no backups, the results of the last tasks fill in.
    ...(isCurrent ? [] : judgeLastResults(report, nowMs).filter((one) => isNew(one, all))),
  ];
}

function failureCode({ facts }: HealthProblem): string {
  return ('failure' in facts ? facts.failure?.code : undefined) ?? '';
}

function isSameProblem(one: HealthProblem, other: HealthProblem): boolean {
  if (one.id === 'task-fails' && other.id === 'task-fails') return one.facts.failure.of === other.facts.failure.of;
  if (one.id === 'deletion' && other.id === 'deletion') return one.facts.pin === other.facts.pin;
  return one.id === other.id;
}

/** Returns the problems that the last test restore and the last full snapshot have reported. */
function judgeLastResults({ last, proven }: ClusterReport, nowMs: number): HealthProblem[] {
  const { at, lostKeys } = last['full'] ?? {};
  const failedProof = proven?.verdict === 'failed' ? { at: proven.at, problem: proven.problem } : undefined;
  const problems = judgeProofs({ proven: proven && { timeMs: Date.parse(proven.at) }, failedProof }, { nowMs });
  if (lostKeys === undefined) return problems;
  return [...problems, { id: 'keys-lost', since: at, facts: { keys: lostKeys.now, keysBefore: lostKeys.before } }];
}
