import { failureOf, type DeletionAlarm, type ClusterReport } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  firstFailure,
  isEtcdOpsError,
  isTimedOut,
  readInventory,
  readProofs,
  restorableRanges,
  type Inventory,
  type ObjectStore,
} from '@etcd-ops/core';
import { readBackupFacts, withStoredEnd, type BackupFacts } from './backup-facts.ts';
import { MESSAGE_LENGTH_MAX } from '../report/cluster-report.ts';
import { judgeRepository, repositoryEvidence } from './judge-repository.ts';
import type { HealthProblem } from '../problems/problem.ts';
import { reviewKey, type Prover } from './review-key.ts';

/** The result of one scan of a cluster's backups, which the restorer service publishes in that cluster's health report. */
export type RepositoryReading = NonNullable<ClusterReport['repository']>;

export interface RepositoryContents {
  inventory: Inventory;
  backups: BackupFacts;
}

interface ReadingOptions {
  cluster: string;
  /** The position up to which the services had uploaded changes before this scan. */
  durable: ClusterReport['durable'];
  /** The fingerprints of the configured recipients, if they are known. */
  recipients: readonly string[] | undefined;
  prover: Prover;
  nowMs: number;
  signal: AbortSignal;
}

/**
 * Scans a repository as `status` does, and returns its problems. Other processes, possibly of other versions, read the `facts` of those
 * problems, so fields may be added to them but never removed.
 */
export async function readRepositoryProblems(
  openStore: () => Promise<ObjectStore>,
  options: ReadingOptions,
): Promise<{ reading: RepositoryReading; contents: RepositoryContents | undefined }> {
  const { cluster, durable, recipients, prover, nowMs, signal } = options;
  let contents: RepositoryContents | undefined;
  const reading: Omit<RepositoryReading, 'problems'> = { at: new Date(nowMs).toISOString() };
  let problems: HealthProblem[];
  try {
    const store = await openStore();
    const [inventory, proofs] = await Promise.all([
      readInventory(store, cluster, { signal }),
      readProofs(store, cluster, { signal }),
    ]);
    const isEncrypted = inventory.timelines.some(({ fulls }) => fulls.at(-1)?.manifest.encryption !== undefined);
    const writer = { recipients, identities: isEncrypted ? await prover.identities() : undefined };
    const backups = withStoredEnd(await readBackupFacts(store, { inventory, proofs, writer, nowMs, signal }), durable);
    const range = restorableRanges(inventory).at(-1);
    if (range?.toTimeMs !== undefined) {
      reading.restorable = { timeline: range.timeline, revision: range.to, at: new Date(range.toTimeMs).toISOString() };
    }
    const { lacksKey, sealed } = await reviewKey(store, backups.sealed, options);
    if (lacksKey) reading.lacksKey = true;
    if (backups.hasUnreadableProof === true) reading.hasUnreadableProof = true;
    if (backups.lastStored !== undefined) reading.lastStored = backups.lastStored;
    const { proven } = proofs;
    // Count only a test restore of the newest timeline, because the same revision means different data in an older one.
    if (proven !== undefined && proven.record.timeline === inventory.timelines.at(-1)?.timeline) {
      reading.proven = { at: proven.record.provedAt, verdict: 'ok', revision: proven.provenTo };
    }
    problems = judgeRepository({ ...backups, sealed }, { nowMs: Date.now() });
    reading.invariants = repositoryEvidence(backups);
    if (backups.chain?.recipients.length === 0) reading.isPlainText = true;
    contents = { inventory, backups };
  } catch (thrown) {
    const error = firstFailure(thrown);
    // Detect a timeout. A store call that times out throws its own error, but the timeout may also expire between two calls.
    const hasTimedOut = isTimedOut(signal) && (!isEtcdOpsError(error) || error.code === 'CANCELLED');
    const cause = hasTimedOut
      ? new EtcdOpsError('STORE_FAILED', { message: 'The store did not answer in time' })
      : error;
    if (!isEtcdOpsError(cause) || cause.code === 'CANCELLED') throw error;
    problems = [{ id: 'store-unreadable', facts: { failure: failureOf(cause) } }];
  }
  // Shorten every string in the problems, however deeply it is nested, to the limit of a report.
  const truncated = JSON.stringify(problems, (_, value: unknown) =>
    typeof value === 'string' ? value.slice(0, MESSAGE_LENGTH_MAX) : value,
  );
  return { reading: { ...reading, problems: JSON.parse(truncated) as RepositoryReading['problems'] }, contents };
}

/**
 * Removes duplicate deletion alarms from a report. An alarm can be reported by two sources: the running services, and a repository scan.
 * The scan finds the alarm's pin. The services' version is preferred, because it shows whether the keys were restored.
 *
 * An alarm from the scan is kept only if it is not in `known`, and was raised before the current watcher service started. Such alarms exist
 * after a failover, or after NATS has lost its data.
 */
export function withoutKnownAlarms(report: ClusterReport, known: readonly DeletionAlarm[]): ClusterReport {
  const { repository, watchedSince = '' } = report;
  if (repository === undefined) return report;
  const problems = repository.problems.filter(
    ({ id, since = '', facts }) =>
      id !== 'deletion' ||
      (Date.parse(since) < Date.parse(watchedSince) && !known.some(({ pin }) => pin === facts['pin'])),
  );
  return { ...report, repository: { ...repository, problems } };
}
