import {
  readFailure,
  readOverview,
  readSummary,
  type ClusterReport,
  type LastDone,
  type StatusAnswer,
} from '@etcd-ops/bus';
import { parseObjectKey } from '@etcd-ops/core';
import { MESSAGE_LENGTH_MAX } from '@etcd-ops/health';
import { truncated } from '@etcd-ops/texts';

type Optional<Fields> = { [Name in keyof Fields]?: Fields[Name] | undefined };

/**
 * The state that the services have recorded about a cluster. `owner` is the watcher service that captures the cluster's changes, and
 * `durable` is the position up to which these changes are uploaded.
 */
interface ReportParts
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

/** Converts a finished task to the short form for a cluster's report, which omits most of the task's result details. */
export function summarizeTask({
  finishedAt,
  ok,
  tick,
  summary,
  earlierFailures,
}: LastDone): ClusterReport['last'][string] {
  const { bytes, revision, plainBytes, lostKeys, reviewFailure, blocked, isUnreadable, disagreeing } =
    readOverview(summary);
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
    ...(reviewFailure !== undefined && { reviewFailure }),
    ...(disagreeing && { isDisagreement: true }),
    ...(blocked && { blocked }),
    ...(isUnreadable === true ? { isUnreadable } : {}),
    ...(failure && { failure: withShortMessage(failure) }),
    ...(earlierFailures && { earlierFailures: earlierFailures.map(withShortMessage) }),
  };
}

function withShortMessage<Failed extends { message: string }>(failure: Failed): Failed {
  return { ...failure, message: truncated(failure.message, MESSAGE_LENGTH_MAX) };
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
    ...(problem === undefined ? {} : { problem: truncated(problem, MESSAGE_LENGTH_MAX) }),
    ...(recoveryMs === undefined ? {} : { recoveryMs }),
  };
}
