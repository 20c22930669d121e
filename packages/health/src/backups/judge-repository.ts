import { failureOf, type LeaseFacts } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  standingRetentions,
  standingWeakenings,
  type ClusterRecord,
  type LostState,
  type PendingRetention,
  type Remedy,
  type Weakening,
} from '@etcd-ops/core';
import { formatNumberOf, isInFuture, type Invariants } from '@etcd-ops/texts';
import { isUnknownPolicy, parseRecordedSpec, parseRetention, storesOf } from '@etcd-ops/service-kit';
import type { BackupFacts } from './backup-facts.ts';
import { DELETION_ALARM_MS, LOSS_MS, UNPROVEN_MS, type AgeLimits } from '../health-limits.ts';
import type { HealthProblem } from '../problems/problem.ts';

/** The largest clock error that S3 accepts. If this host's clock is slow, another host's test restore can be dated this far ahead. */
const SKEW_MS_MAX = 900_000;

/** The state of the cluster at the endpoints, if it was queried and has responded. */
export interface LiveHead {
  headRevision: number;
  clusterId: string;
}

export interface RepositoryContext {
  nowMs: number;
  live?: LiveHead | undefined;
  /** The revisions at which the daemons have seen etcd substitute for `live`. */
  lease?: LeaseFacts | undefined;
  limits?: AgeLimits | undefined;
}

/** Returns the problems of the stored backups: their age, damage and gaps, lost data, failed test restores and wrong keys. */
export function judgeRepository(backups: BackupFacts, context: RepositoryContext): HealthProblem[] {
  const { newestFull, opens, future, refusedDeletions } = backups;
  const { live } = context;
  if (newestFull === undefined) return [{ id: 'no-backup', facts: {} }];
  const problems = [
    ...judgeAges(backups, context),
    ...judgeChains(backups),
    ...backups.lost.map(lossProblem),
    ...judgeProofs(backups, context),
    ...judgeAlarmPins(backups, context.nowMs),
    ...judgeRecord(backups, context.nowMs),
  ];
  if (backups.dispute !== undefined) problems.push({ id: 'repository-disputed', facts: backups.dispute });
  for (const host of backups.deadStandbys ?? []) {
    problems.push({ id: 'standby-down', facts: { host, isRecorded: true } });
  }
  for (const facts of backups.differingStandbys ?? []) problems.push({ id: 'standby-differs', facts });
  const recipients = lockedOutRecipients(backups);
  if (recipients.length > 0) problems.push({ id: 'recipients-changed', facts: { recipients } });
  // After a change of the recipients, the next full snapshot fixes both problems, so `recipients-differ` is not reported too.
  else if (backups.differingHost !== undefined) {
    problems.push({ id: 'recipients-differ', facts: { host: backups.differingHost } });
  }
  if (live !== undefined && live.clusterId !== newestFull.clusterId) {
    problems.push({ id: 'other-cluster', facts: { stored: newestFull.clusterId, live: live.clusterId } });
  }
  if (opens?.encrypted === true && opens.hasIdentity && !opens.opens) {
    problems.push({ id: 'key-wrong', facts: { reason: opens.reason } });
  }
  if (backups.clockSkew !== undefined) problems.push({ id: 'clocks-differ', facts: backups.clockSkew });
  if (future.length > 0) problems.push({ id: 'future-dates', facts: { count: future.length, key: future[0]!.key } });
  if (refusedDeletions > 0) {
    const message = `The store refused to delete ${formatNumberOf(refusedDeletions, 'expired object')}`;
    const remedy: Remedy<string> = (say) =>
      `Give the daemon permission to delete objects, or wait until their locks expire; ${say.command('gc', 'plan')} lists the objects.`;
    const failure = failureOf(EtcdOpsError.relayed('STORE_DENIED', { message, remedy }));
    problems.push({ id: 'task-fails', facts: { failure: { of: 'gc', ...failure } } });
  }
  return problems;
}

/** Returns whether the newest state is restorable (`chain`), the configured `keys` decrypt it, and `cluster.json` is intact (`records`). */
export function repositoryEvidence(backups: BackupFacts): Pick<Invariants, 'chain' | 'keys' | 'records'> {
  const { chain, later, record, recipients = [], opens } = backups;
  if (chain === undefined) return { chain: 'no', keys: 'unknown', records: 'unknown' };
  // The keys can be judged if the backups are not encrypted, the recipients are known, or a decryption has succeeded.
  const areKeysKnown = chain.recipients.length === 0 || recipients.length > 0 || opens?.opens === true;
  return {
    chain: chain.isSound && later === undefined ? 'yes' : 'no',
    keys: lockedOutRecipients(backups).length > 0 ? 'no' : areKeysKnown ? 'yes' : 'unknown',
    records: record === undefined || record === 'later-format' ? 'unknown' : typeof record === 'object' ? 'yes' : 'no',
  };
}

/**
 * Returns the recipients whose owners could not restore the newest state, because the full snapshot or one of its deltas is not encrypted
 * to them. If the configured recipients are unknown, the function checks the recipients of the newest file instead.
 */
function lockedOutRecipients({ chain, recipients = chain?.recipients.at(-1) ?? [] }: BackupFacts): string[] {
  return recipients.filter((one) => chain?.recipients.some((ofObject) => !ofObject.includes(one)));
}

/** Returns the problems that `cluster.json` shows: a missing file, vanished objects, and settings that protect less than before. */
export function judgeRecord(
  { record, proven }: Pick<BackupFacts, 'record' | 'proven'>,
  nowMs: number,
): HealthProblem[] {
  if (typeof record !== 'object') {
    return record === undefined || record === 'later-format' ? [] : [{ id: 'record-missing', facts: {} }];
  }
  // A test restore that has passed since the loss confirms the repair. What stays unrestorable is a problem of its own, such as a gap.
  const provenAgeMs = (proven && credibleAgeMs(proven.timeMs, nowMs)) ?? Infinity;
  const losses = (record.losses ?? []).filter(({ at }) => nowMs - Date.parse(at) < Math.min(LOSS_MS, provenAgeMs));
  const spec = parseRecordedSpec(record.spec);
  // A change for a destination that the settings no longer have affects nothing.
  const pending = standingRetentions(record)
    .filter(
      ({ destination }) => destination === undefined || spec?.destinations?.some(({ name }) => name === destination),
    )
    .toSorted((left, right) => left.at.localeCompare(right.at));
  // The oldest pending retention change is reported, instead of a weakened retention.
  const weakened = standingWeakenings(record, nowMs).filter(({ what }) => what !== 'retention' || pending.length === 0);
  return [
    ...losses.map(({ what, at }): HealthProblem => ({ id: 'backups-lost', since: at, facts: { what } })),
    ...pending.slice(0, 1).map((one) => problemOfPendingRetention(one, record)),
    ...weakened.map((one) => problemOfWeakening(one, record)),
  ];
}

function problemOfWeakening({ what, at, host, before }: Weakening, record: ClusterRecord): HealthProblem {
  const from = parseRecordedSpec(before)?.retention;
  const to = parseRecordedSpec(record.spec)?.retention;
  const facts = { what, host, ...(what === 'retention' && from && to && { retentions: { from, to } }) };
  return { id: 'settings-weakened', since: at, facts };
}

function problemOfPendingRetention(pending: PendingRetention, record: ClusterRecord): HealthProblem {
  const { at, host, destination, isEdit } = pending;
  const spec = parseRecordedSpec(record.spec);
  const to = spec && storesOf(spec).find((one) => one.destination === destination)?.retention;
  const facts = {
    what: 'retention',
    host,
    pendingSince: at,
    ...(destination !== undefined && { destination }),
    ...(to && { retentions: { from: parseRetention(pending.retention), to } }),
    ...(isEdit && { isEdit }),
    ...(isUnknownPolicy(pending) && { isUnknown: true }),
  };
  return { id: 'settings-weakened', since: at, facts };
}

/** Returns the age of a timestamp, or undefined if the timestamp is unknown or implausible. */
export function credibleAgeMs(timeMs: number, nowMs: number): number | undefined {
  return timeMs === 0 || isInFuture(timeMs, nowMs) ? undefined : Math.max(0, nowMs - timeMs);
}

/** If a timestamp is older than the limit, returns the `since` field for the resulting problem. An unknown age exceeds every limit. */
function olderThan(timeMs: number, limitMs: number, nowMs: number): { since?: string } | undefined {
  const ageMs = credibleAgeMs(timeMs, nowMs);
  if (ageMs === undefined) return {};
  return ageMs > limitMs ? { since: new Date(timeMs).toISOString() } : undefined;
}

/**
 * Checks the age of the backups against the limits that the user has set. There are no default limits, because the store alone does not
 * show whether backups are late or the cluster is idle.
 */
function judgeAges({ newestFull, end }: BackupFacts, context: RepositoryContext): HealthProblem[] {
  const { nowMs, live, lease, limits = {} } = context;
  const { maxAgeMs, maxDeltaAgeMs } = limits;
  const problems: HealthProblem[] = [];
  if (maxAgeMs !== undefined) {
    const overdue = olderThan(newestFull!.timeMs, maxAgeMs, nowMs);
    if (overdue !== undefined) problems.push({ id: 'full-old', ...overdue, facts: { limitMs: maxAgeMs } });
  }
  // An idle cluster produces no deltas, so the age limit does not apply while the backups have etcd's newest revision.
  if (maxDeltaAgeMs !== undefined && end !== undefined && (live === undefined || live.headRevision > end.revision)) {
    // Without `live`, the writer record may show until when etcd was still at the backed-up revision.
    const idle = live === undefined ? lease?.seen.findLast(({ revision }) => revision === end.revision) : undefined;
    const idleSeenMs = idle === undefined ? 0 : Date.parse(idle.at);
    const overdue = olderThan(Math.max(end.timeMs, Math.min(idleSeenMs, nowMs)), maxDeltaAgeMs, nowMs);
    if (overdue !== undefined) problems.push({ id: 'not-stored', ...overdue, facts: { limitMs: maxDeltaAgeMs } });
  }
  return problems;
}

/** Returns only the most serious of these problems: a damaged object, a newest state that cannot be restored, or a gap. */
function judgeChains({ damaged, later, end, gaps, chain }: BackupFacts): HealthProblem[] {
  const [first] = damaged;
  if (first !== undefined) {
    return [{ id: 'damaged', facts: { count: damaged.length, ...first } }];
  }
  if (chain?.diverged?.isSettled === false) {
    return [{ id: 'newest-not-restorable', facts: { revision: chain.diverged.revision - 1, isDiverged: true } }];
  }
  if (later !== undefined) return [{ id: 'newest-not-restorable', facts: { revision: end?.revision ?? 0, later } }];
  const newest = gaps.at(-1);
  if (newest === undefined) return [];
  const { since, ...position } = newest;
  return [{ id: 'gap', since, facts: { count: gaps.length, ...position } }];
}

function lossProblem({ what, before, now, pin, isOpen }: LostState): HealthProblem {
  const state = {
    before,
    foundAt: now.time,
    isSameTimeline: now.timeline === before.timeline,
    ...(pin === undefined ? {} : { pin }),
    ...(isOpen && { isOpen }),
  };
  const since = before.time;
  return what === 'keys'
    ? { id: 'keys-lost', since, facts: { keys: now.keys ?? 0, keysBefore: before.keys ?? 0, ...state } }
    : {
        id: 'cluster-replaced',
        since,
        facts: { clusterId: now.clusterId, clusterIdBefore: before.clusterId, ...state },
      };
}

/**
 * Returns the problems of test restores. If no test restore has ever run, that alone is not a problem. Test restores may be disabled, or
 * the first one may not be due for another day.
 */
export function judgeProofs(
  {
    proven,
    failedProof,
    sealed,
  }: Pick<BackupFacts, 'failedProof' | 'sealed'> & { proven?: { timeMs: number } | undefined },
  { nowMs, limits }: RepositoryContext,
): HealthProblem[] {
  if (failedProof !== undefined) {
    const { at, problem, damage } = failedProof;
    const reason = problem === undefined ? undefined : { en: problem, zh: problem };
    return [{ id: 'proof-failed', since: at, facts: { reason, ...(damage && { damage }) } }];
  }
  // Check whether test restores have failed for too long because they have no private key that decrypts the backups.
  const isRefused =
    sealed !== undefined && sealed.refusedMs > sealed.decryptedMs && nowMs - sealed.decryptedMs > UNPROVEN_MS;
  const noKeyProblems: HealthProblem[] = isRefused
    ? [{ id: 'nothing-proven', since: new Date(proven?.timeMs ?? sealed.sinceMs).toISOString(), facts: {} }]
    : [];
  // Without a limit from the user, the age counts only if a test restore has succeeded before, and the key is not the cause.
  if ((proven === undefined || isRefused) && limits?.maxProofAgeMs === undefined) return noKeyProblems;
  const limitMs = limits?.maxProofAgeMs ?? UNPROVEN_MS;
  const provenMs = proven?.timeMs ?? 0;
  // A time slightly in the future counts as now. One further ahead stays as it is, and so is implausible and overdue.
  const overdue = olderThan(provenMs - nowMs < SKEW_MS_MAX ? Math.min(provenMs, nowMs) : provenMs, limitMs, nowMs);
  return overdue === undefined
    ? noKeyProblems
    : [{ id: 'not-proven', ...overdue, facts: { limitMs } }, ...noKeyProblems];
}

function judgeAlarmPins({ alarmPins }: BackupFacts, nowMs: number): HealthProblem[] {
  return alarmPins
    .filter(({ at }) => nowMs - Date.parse(at) < DELETION_ALARM_MS)
    .map((facts) => ({ id: 'deletion', since: facts.at, facts }));
}
