import {
  readFailure,
  readOverview,
  readSummary,
  type DeletionAlarm,
  type ClusterReport,
  type LastDone,
  type StatusAnswer,
} from '@etcd-ops/bus';
import { parseObjectKey } from '@etcd-ops/core';

/** The maximum length of a message. Reports must stay small, because one response may contain those of hundreds of clusters. */
export const MESSAGE_LENGTH_MAX = 400;
/** The maximum number of open alarms that a report lists. Further alarms are only counted. */
const ALARMS_MAX = 5;

/** Extracts a cluster's report from the response to `etcdops.status`. `pins` has the IDs of the pins, if the repository was read. */
export function reportFromStatus(
  status: StatusAnswer['clusters'][number],
  { pins, nowMs }: { pins: readonly string[] | undefined; nowMs: number },
): ClusterReport {
  const { cluster, owner, position, last, mirrors, unableMachines, failures = [] } = status;
  // Earlier versions of the restorer service send `position` instead of `durable`, and no schedules. Deltas then count as enabled.
  const durable = status.durable ?? (position && { ...position, at: position.updatedAt });
  const { schedules = { timezone: 'UTC', full: '@daily', deltaPeriodMs: 1, gcPeriodMs: 1 } } = status;
  const open = alarmsNotUndone(status.deletions?.alarms ?? [], nowMs);
  // An alarm whose pin is known to be gone was cleared with `unpin`.
  const deletions = summarizeAlarms(open.filter(({ pin }) => pin === undefined || pins?.includes(pin) !== false));
  const report = buildReport({ cluster, owner, durable, last, mirrors, deletions, schedules, failures });
  return { ...report, ...(unableMachines && { unableMachines }) };
}

type Optional<Fields> = { [Name in keyof Fields]?: Fields[Name] | undefined };

/**
 * The state that the services have recorded about a cluster. `owner` is the watcher service that captures the cluster's changes, and
 * `durable` is the position up to which these changes are uploaded.
 */
export interface ReportParts
  extends
    Pick<ClusterReport, 'cluster' | 'schedules' | 'failures'>,
    Optional<Pick<ClusterReport, 'labels' | 'durable' | 'mirrors' | 'deletions'>>,
    Optional<Pick<StatusAnswer['clusters'][number], 'owner'>> {
  /** The last finished task of each kind. */
  last: Readonly<Record<string, LastDone>>;
}

export function buildReport(parts: ReportParts): ClusterReport {
  const { cluster, labels, owner, durable, last, mirrors, deletions, schedules, failures } = parts;
  const proven = lastProof(last['verify'], last['full'], durable?.timeline);
  return {
    cluster,
    ...(labels === undefined ? {} : { labels }),
    ...(owner === undefined ? {} : { watcher: owner.watcher, watchedSince: owner.since }),
    ...(owner?.capture === undefined ? {} : { capture: owner.capture }),
    ...(owner?.leaseRefusal && { leaseRefusal: owner.leaseRefusal }),
    ...(durable === undefined ? {} : { durable }),
    last: Object.fromEntries(Object.entries(last).map(([kind, done]) => [kind, summarizeTask(done)])),
    ...(proven === undefined ? {} : { proven }),
    ...(mirrors === undefined ? {} : { mirrors }),
    ...(deletions === undefined ? {} : { deletions }),
    schedules,
    failures,
  };
}

/** Returns the open deletion alarms. An alarm clears when the deleted keys exist again, or when its pin expires. */
export function alarmsNotUndone(alarms: readonly DeletionAlarm[], nowMs: number): DeletionAlarm[] {
  return alarms.filter(
    ({ backAt, pinnedUntil }) => backAt === undefined && (pinnedUntil === undefined || Date.parse(pinnedUntil) > nowMs),
  );
}

/** Summarizes the open deletion alarms for a cluster's report. They must be sorted newest first. */
export function summarizeAlarms(open: readonly DeletionAlarm[]): ClusterReport['deletions'] {
  if (open[0] === undefined) return undefined;
  const {
    id,
    at,
    what,
    name,
    keys,
    keysBefore,
    timeline,
    revision,
    isSum = false,
    accident,
    moreDeletions,
    objects,
    release,
  } = open[0];
  const deletionDetails = {
    ...(accident && { accident }),
    ...(moreDeletions && { moreDeletions }),
    ...(release && { release }),
    ...(objects && { objects }),
  };
  const counts = { keys, ...(keysBefore === undefined ? {} : { keysBefore }) };
  return {
    open: open.length,
    // A sum of small deletions has no ID with which it could be undeleted.
    newest: { ...(isSum ? {} : { id }), at, what, name, ...counts, timeline, revision, ...deletionDetails },
    // The most severe alarms are listed.
    alarms: open.toSorted((left, right) => (right.weight ?? 1) - (left.weight ?? 1)).slice(0, ALARMS_MAX),
  };
}

/** Converts a finished task to the short form for a cluster's report, which omits most of the task's result details. */
export function summarizeTask({ finishedAt, ok, tick, summary }: LastDone): ClusterReport['last'][string] {
  const { bytes, revision, plainBytes, lostKeys, blocked, isUnreadable } = readOverview(summary);
  const failure = ok ? undefined : readFailure(summary);
  return {
    at: finishedAt,
    ok,
    // A failed task keeps the `tick` of the last successful one.
    ...(ok || tick === undefined ? {} : { tick }),
    ...(bytes === undefined ? {} : { bytes }),
    ...(revision === undefined ? {} : { revision }),
    ...(plainBytes === undefined ? {} : { plainBytes }),
    ...(lostKeys && { lostKeys }),
    ...(blocked && { blocked }),
    ...(isUnreadable === true ? { isUnreadable } : {}),
    ...(failure && { failure: { ...failure, message: failure.message.slice(0, MESSAGE_LENGTH_MAX) } }),
  };
}

/**
 * Picks which test restore result (`proof`) of the last verify task, `done`, to report. A failed test restore takes priority. Otherwise the
 * newest result since the cluster was last restored is used, because earlier results are about a different history. The verdict `open`
 * means that the restored data has not been compared with etcd yet. A task that only read the backups has no test restore result.
 */
export function lastProof(
  done: LastDone | undefined,
  newestFull: LastDone | undefined,
  timeline: number | undefined,
): ClusterReport['proven'] {
  const restoredRevision = readSummary('full', newestFull?.summary).origins?.at(-1)?.startsAt ?? 0;
  const { proofs: allProofs = [] } = readSummary('verify', done?.summary);
  // A result is current if it reaches the revision at which the cluster was last restored, and is not from another timeline.
  const isOfCurrentHistory = ({ full = '', to = Infinity }: (typeof allProofs)[number]): boolean => {
    const parsed = parseObjectKey(full);
    return to >= restoredRevision && (parsed?.kind !== 'full' || parsed.timeline === (timeline ?? parsed.timeline));
  };
  const proofs = allProofs.filter((proof) => proof.verdict === 'failed' || isOfCurrentHistory(proof));
  const chosenProof = proofs.find(({ verdict }) => verdict === 'failed') ?? proofs.at(-1);
  if (done === undefined || chosenProof === undefined) return undefined;
  const { verdict = 'open', problem } = chosenProof;
  // The newest backups often cannot be compared with etcd yet. In that case, report the newest revision that was verified by the test
  // restore of an earlier chain.
  const { provenTo } =
    verdict === 'open' ? (proofs.findLast((proof) => proof.provenTo !== undefined) ?? chosenProof) : chosenProof;
  const recoveryMs =
    verdict === 'failed' ? undefined : (chosenProof.outcome?.recovery?.recoveryMs ?? chosenProof.restoreMs);
  return {
    at: done.finishedAt,
    verdict,
    ...(provenTo === undefined ? {} : { revision: provenTo }),
    ...(problem === undefined ? {} : { problem: problem.slice(0, MESSAGE_LENGTH_MAX) }),
    ...(recoveryMs === undefined ? {} : { recoveryMs }),
  };
}

/** Returns the test restore to show: the daemon's most recent one, unless another host has recorded a newer or more conclusive one. */
export function newestProof({ proven: own, repository }: ClusterReport): ClusterReport['proven'] {
  const recorded = repository?.proven;
  if (own === undefined || recorded === undefined) return own ?? recorded;
  const isDecided = own.verdict !== 'open' || own.revision !== undefined;
  return isDecided && Date.parse(own.at) >= Date.parse(recorded.at) ? own : recorded;
}

/** Returns whether the repository may hold a test restore result that the services have not read. */
export function isProofUnknown({ repository }: Pick<ClusterReport, 'repository'> = {}): boolean {
  return (
    repository === undefined ||
    repository.hasUnreadableProof === true ||
    repository.problems.some(({ id }) => id === 'store-unreadable')
  );
}
