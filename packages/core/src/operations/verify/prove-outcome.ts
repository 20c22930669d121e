import type { Inventory } from '../../repository/inventory.ts';
import { planRestore, type RestorePlan, type RestoreTarget } from '../../repository/planning/plan-restore.ts';
import type { ProofOutcome, ProofRecord } from '../../repository/proofs/proof-record.ts';
import { forecastDatabase } from '../restore/history/forecast-database.ts';
import type { DatabaseOutcome } from '../restore/history/keep-history.ts';
import type { RestoreOptions } from '../restore/restore-options.ts';
import type { Finding } from './verify-report.ts';
import type { ChainTarget, VerifyScope } from './verify-scope.ts';

/** The input of a boot test, which restores with default options and starts a real etcd on the result. */
export interface RehearsedRestore extends Pick<
  RestoreOptions,
  'store' | 'plan' | 'unpacked' | 'identities' | 'quotaBackendBytes' | 'signal'
> {
  inventory: Inventory;
  /** A private temporary directory. The boot test deletes what it writes there. */
  scratchDir: string;
  onProgress?: ((phase: string, bytesDone: number, bytesTotal: number) => void) | undefined;
}

/**
 * The interface for a boot test, which restores a backup, starts an etcd on the result, and writes to that etcd. The caller supplies the
 * implementation, because this package cannot run or contact etcd.
 */
export interface Rehearsal {
  /** Returns why this host currently has too few resources to start an etcd from the restored data, or undefined if it has enough. */
  obstacle(plan: RestorePlan): string | undefined;
  /** True if the user requested the boot test, so that a verification without it is incomplete. */
  isRequired: boolean;
  run(restore: RehearsedRestore): Promise<{ database: DatabaseOutcome } & Pick<ProofOutcome, 'recovery' | 'failure'>>;
}

/**
 * Plans the restore of the newest state that `verify` covers. `proveOutcome` then checks whether that restore gives a usable database. The
 * returned `target` identifies the full snapshot and deltas in whose verification record the result of that check is stored.
 */
export function planOutcome(
  inventory: Inventory,
  scope: VerifyScope,
  targets: readonly ChainTarget[],
): { plan: RestorePlan; target: ChainTarget } {
  const timeline = Math.max(...targets.map(({ full }) => full.timeline));
  const newestTargets = targets.filter(({ full }) => full.timeline === timeline);
  const revision = scope.kind === 'revision' ? scope.revision : Math.max(...newestTargets.map(({ to }) => to));
  const restoreTo: RestoreTarget = { kind: 'revision', revision, timeline };
  // If the user asked to verify one snapshot, the restore starts from that snapshot, even if a later one is nearer to the revision.
  const timelines =
    scope.kind === 'snapshot'
      ? [{ ...newestTargets[0]!.timeline, fulls: [newestTargets[0]!.full] }]
      : inventory.timelines;
  const plan = planRestore({ ...inventory, timelines }, restoreTo);
  return { plan, target: newestTargets.find(({ full }) => full.key === plan.full.key) ?? newestTargets.at(-1)! };
}

/**
 * Checks that a restore with default options gives a usable database, because correct data is useless in a cluster that refuses writes.
 * Without a boot test, only the size of the database is computed, and nothing is written.
 */
export async function proveOutcome(restore: RehearsedRestore, rehearse: Rehearsal | undefined): Promise<ProofOutcome> {
  const { onProgress: _, scratchDir, ...forecastOptions } = restore;
  // The reason why a requested boot test cannot run, if there is one.
  const notRehearsed = rehearse?.obstacle(restore.plan);
  const { database, ...rehearsed }: Awaited<ReturnType<Rehearsal['run']>> =
    rehearse === undefined || notRehearsed !== undefined
      ? { database: await forecastDatabase({ ...forecastOptions, exact: { scratchDir } }) }
      : await rehearse.run(restore);
  const { bytes, quotaBytes, quotaSource, overQuota } = database;
  const isDefaultQuota = quotaSource === 'default';
  const problem = `The restored database has ${bytes} bytes, so etcd would refuse writes with the quota of ${quotaBytes} bytes`;
  return {
    revision: restore.plan.revision,
    databaseBytes: bytes,
    ...(quotaBytes === undefined ? {} : { quotaBytes }),
    ...(isDefaultQuota ? { isQuotaAssumed: true } : {}),
    ...rehearsed,
    ...(notRehearsed === undefined ? {} : { notRehearsed }),
    // Exceeding an assumed quota is no failure, because the real one may be larger. `databaseFindings` adds a note instead.
    ...(overQuota === undefined || isDefaultQuota ? {} : { failure: { step: 'quota', problem } }),
  };
}

/** Adds the result of the usability check to the record of a test restore that found no mismatch. */
export function withOutcome(record: ProofRecord, outcome: ProofOutcome): ProofRecord {
  if (outcome.failure === undefined) return { ...record, outcome };
  const { provenTo: _, ...unproven } = record;
  return { ...unproven, verdict: 'failed', problem: outcome.failure.problem, outcome };
}

/** Returns the findings about the restored database, and one more if the boot test had to be skipped. */
export function outcomeFindings(outcome: ProofOutcome, rehearse: Rehearsal | undefined): Finding[] {
  const { revision, notRehearsed: why } = outcome;
  const findings = databaseFindings(outcome);
  if (why === undefined) return findings;
  const kind = rehearse?.isRequired === true ? 'partial' : 'note';
  const remedy = 'Give this process more memory, or run the test restore on another host.';
  return [...findings, { id: 'not-rehearsed', kind, what: `the restore of revision ${revision}`, why, remedy }];
}

function databaseFindings({ revision, databaseBytes, quotaBytes, isQuotaAssumed, failure }: ProofOutcome): Finding[] {
  const what = `the restore of revision ${revision}`;
  if (failure !== undefined) {
    return [{ id: failure.step, kind: 'failed', what, why: failure.problem, remedy: REMEDIES[failure.step] }];
  }
  if (isQuotaAssumed !== true || databaseBytes <= (quotaBytes ?? Infinity)) return [];
  const why = `the restored database has ${databaseBytes} bytes, which exceeds etcd's default quota, and the backups do not record the quota of the cluster`;
  return [
    {
      id: 'default-quota',
      kind: 'note',
      what,
      why,
      remedy: 'Start the restored members with a larger --quota-backend-bytes.',
    },
  ];
}

const REMEDIES: Readonly<Record<NonNullable<ProofOutcome['failure']>['step'], string>> = {
  quota:
    "Increase the cluster's --quota-backend-bytes, or delete keys. A restored cluster needs the larger quota, too.",
  boot: 'Restore into a directory, and start etcd on it to see the complete etcd log.',
  write: 'Restore into a directory, start etcd on it, and run `etcdctl alarm list` to see why it refuses writes.',
  check: 'The restored cluster works, but does not contain the data that your check command expects.',
};
