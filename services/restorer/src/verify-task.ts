import { hostname } from 'node:os';
import { assessDamage } from '@etcd-ops/health';
import { TaskOutcome, type ClusterSpec, type TaskContext, type VerifyTask } from '@etcd-ops/bus';
import {
  holdScope,
  parseObjectKey,
  readInventory,
  readProofs,
  verifyRepository,
  writeProof,
  type Identities,
  type ObjectStore,
  type ProofRecord,
  type Rehearsal,
  type VerifyReport,
} from '@etcd-ops/core';
import type { Clock, Logger } from '@etcd-ops/service-kit';
import type { ProofMetrics } from './proof-metrics.ts';

export interface VerifyTaskOptions {
  spec: ClusterSpec;
  store: ObjectStore;
  /** The temporary directory for test restores. It is emptied afterwards. */
  scratchDir: string;
  /** The keys for decrypting backups. Without them, only the unencrypted parts of the backups are checked. */
  identities?: Identities | undefined;
  /** The boot test. If it is not set, the verification does not start an etcd. */
  rehearse?: Rehearsal | undefined;
  logger: Logger;
  metrics: ProofMetrics | undefined;
  clock: Clock;
  context: Pick<TaskContext, 'signal' | 'progress'>;
}

/** Maximum number of findings in an entry of the task history. The log contains all findings. */
const FINDINGS_MAX = 20;
/** A test restore that could not run for lack of a decryption key is recorded at most once in this interval. */
const KEYLESS_RECORD_PERIOD_MS = 12 * 3_600_000;

/**
 * Verifies a repository, and uploads the proof of each test restore to it. Damage is logged as an error but does not fail the task, because
 * a retry would find the same damage.
 */
export async function runVerifyTask(task: VerifyTask, options: VerifyTaskOptions): Promise<TaskOutcome<'verify'>> {
  const { spec, store, scratchDir, identities, logger, metrics, clock, context } = options;
  const { signal, progress } = context;
  const cluster = spec.name;
  // The hold keeps retention from deleting the objects under test. A quick verification takes none.
  await using held =
    task.depth === 'quick' ? undefined : await holdScope(store, { cluster, scope: task.scope, signal });
  const inventory = held?.inventory ?? (await readInventory(store, cluster, { signal }));
  const report = await verifyRepository({
    store,
    depth: task.depth,
    scope: task.scope,
    scratchDir,
    identities,
    signal,
    inventory,
    rehearse: options.rehearse,
    scratchBytesMax: spec.proof.scratchBytesMax,
    worker: `${hostname()}-${process.pid}`,
    onProgress: (phase, bytesDone, bytesTotal) => progress({ phase, bytesDone, bytesTotal }),
    onFinding: ({ id, kind, what, why, remedy }) => {
      // Backups that cannot be decrypted only get a note, because the key may deliberately be kept elsewhere. If backups stay untested for
      // too long as a result, the health check reports the problem `nothing-proven`.
      const isNote = kind === 'note' || (id === 'unreadable' && identities === undefined);
      if (id === 'not-rehearsed') {
        logger.warn('proof-not-rehearsed', { cluster, why, remedy });
      } else if (isNote) logger.debug('verify-noted', { cluster, what, why });
      else logger.error('verify-failed', { cluster, kind, what, why, remedy });
    },
    onProof: async (record) => {
      const full = parseObjectKey(record.full);
      if (full?.kind === 'full' && (await shouldStoreProof(record, store, signal))) {
        await writeProof(store, record, full, { signal });
      }
      metrics?.noteProof(record);
      // An attempt without the decryption key has tested nothing, so it is not logged as a test restore.
      if (record.isUnreadable === true) return;
      logger[record.verdict === 'failed' ? 'error' : 'info']('chain-proved', {
        cluster,
        full: record.full,
        to: record.to,
        verdict: record.verdict,
        problem: record.problem,
        outcome: record.outcome,
      });
    },
  });
  metrics?.noteReport(report, clock.now());
  const newDamage = report.findings.flatMap(({ kind, what }) => (kind === 'damaged' ? what : []));
  // This task may have read only the newest backups, so the restorable range must also allow for damage that earlier tasks found.
  const knownDamage = (inventory.doubts ?? []).flatMap(({ key, isDamaged }) => (isDamaged === true ? key : []));
  const damage =
    newDamage.length === 0 ? undefined : assessDamage(inventory, [...new Set([...newDamage, ...knownDamage])]);
  return TaskOutcome.of('verify', { ...summaryOf(report), ...(damage && { damage }) });
}

/**
 * Decides whether to upload the record of a test restore. An attempt without the decryption key (`isUnreadable`) is recorded only rarely.
 * It is never recorded if a host with the key has already tested the same full snapshot. The record of the attempt would hide that host's
 * result, because only the newest record is evaluated.
 */
async function shouldStoreProof(proof: ProofRecord, store: ObjectStore, signal: AbortSignal): Promise<boolean> {
  if (proof.isUnreadable !== true) return true;
  const { chains } = await readProofs(store, proof.cluster, { signal });
  const recentSinceMs = Date.parse(proof.provedAt) - KEYLESS_RECORD_PERIOD_MS;
  return !chains.some(({ record: { full, isUnreadable, provedAt } }) =>
    isUnreadable === true ? Date.parse(provedAt) > recentSinceMs : full === proof.full,
  );
}

function summaryOf(report: VerifyReport) {
  const { depth, verdict, fulls, deltas, bytesRead, durationMs, proofs, findings } = report;
  const problems = findings.filter(({ kind }) => kind !== 'note');
  return {
    depth,
    verdict,
    fulls,
    deltas,
    bytesRead,
    durationMs,
    ...(proofs.length > 0 && proofs.every(({ isUnreadable }) => isUnreadable) ? { isUnreadable: true } : {}),
    proofs: proofs.slice(-FINDINGS_MAX).map(summaryOfProof),
    findings: problems.slice(0, FINDINGS_MAX).map(({ kind, what, why }) => ({ kind, what, why })),
    ...(problems.length > FINDINGS_MAX ? { moreFindings: problems.length - FINDINGS_MAX } : {}),
  };
}

function summaryOfProof(record: ProofRecord) {
  const { full, to, provenTo, verdict, restoreMs, problem, outcome, comparisons = [] } = record;
  const equal = comparisons.filter((comparison) => comparison.outcome === 'equal').length;
  const provenToField = provenTo === undefined ? {} : { provenTo };
  const causeFields = { ...(problem === undefined ? {} : { problem }), ...(record.damaged && { isDamaged: true }) };
  return { full, to, ...provenToField, verdict, equal, restoreMs, outcome, ...causeFields };
}
