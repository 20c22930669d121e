import {
  failureOf,
  readSummary,
  type ClusterSpec,
  type LastDone,
  type StandingFailure,
  type TaskSummary,
  type VerifyTask,
} from '@etcd-ops/bus';
import { EtcdOpsError, orError, requireOwnReplica, type ObjectStore } from '@etcd-ops/core';
import { withOffsiteFlags } from '@etcd-ops/service-kit';
import { runVerifyTask, type VerifyTaskOptions } from './verify-task.ts';

type Results = NonNullable<TaskSummary<'verify'>['replicas']>;

/** Runs a test restore from each replica, and returns the results for the summary of the cluster's verification. */
export async function verifyReplicas(
  task: VerifyTask,
  options: VerifyTaskOptions,
  openStore: (spec: ClusterSpec['store']) => Promise<ObjectStore>,
): Promise<Pick<TaskSummary<'verify'>, 'replicas'>> {
  const {
    spec,
    store: source,
    context: { signal },
  } = options;
  const replicas: Results = {};
  for (const replicaSpec of spec.destinations?.filter(({ replica }) => replica) ?? []) {
    const { name: destination, store } = replicaSpec;
    const outcome = await orError(async () => {
      const target = await openStore(store);
      // `received` is unset if no complete copy has reached the replica yet, so there is nothing to test.
      const { received } = await requireOwnReplica({ source, target, cluster: spec.name, destination, signal });
      const logger = options.logger.child({ destination });
      // Pass no metrics, because the metrics describe only the primary store.
      const replicaOptions = { ...options, store: target, logger, metrics: undefined, rehearse: undefined };
      return received && (await runVerifyTask({ ...task, scope: { kind: 'newest' } }, replicaOptions));
    });
    if (outcome instanceof EtcdOpsError && signal.aborted) throw outcome;
    replicas[destination] = resultOf(
      destination,
      outcome instanceof EtcdOpsError ? withOffsiteFlags(outcome, replicaSpec) : outcome?.summary,
    );
  }
  return Object.keys(replicas).length === 0 ? {} : { replicas };
}

/** Converts the verification of one replica into its result. `outcome` is undefined if there was nothing to test. */
function resultOf(destination: string, outcome: EtcdOpsError | TaskSummary<'verify'> | undefined): Results[string] {
  if (outcome === undefined) return { verdict: 'unknown' };
  if (outcome instanceof EtcdOpsError) {
    // Leave these errors to the task that copies backups to the off-site copy. That task already reports an outage, or an off-site copy
    // that belongs to a different source store. It also clears its report as soon as the problem is resolved.
    const isReportedByCopyTask = ['STORE_UNREACHABLE', 'STORE_CREDENTIALS', 'STORE_EXISTS'].includes(outcome.code);
    return { verdict: 'unknown', failure: isReportedByCopyTask ? undefined : failureOf(outcome) };
  }
  const { verdict, findings: [firstFinding] = [], isUnreadable } = outcome;
  // Backups that could not be decrypted are no failure of the replica.
  if (firstFinding === undefined || (verdict === 'partial' && isUnreadable === true)) return { verdict };
  const error = new EtcdOpsError(verdict === 'damaged' ? 'OBJECT_DAMAGED' : 'PROOF_FAILED', {
    message: { en: `${firstFinding.what}: ${firstFinding.why}`, zh: `${firstFinding.what} 未通过验证` },
    remedy: (say) => ({
      en: `For details, run ${say.command('verify', '--destination', destination)}. If you delete a damaged object from the off-site copy, the object is copied again from the primary store.`,
      zh: `请查看 ${say.command('verify', '--destination', destination)}。在副本中删除损坏的对象后，它会被重新复制。`,
    }),
  });
  return { verdict, failure: failureOf(error) };
}

/** Returns the failures that the last verification found in the off-site copies. */
export function failuresOfReplicas({ summary, finishedAt: at }: LastDone): StandingFailure[] {
  return Object.entries(readSummary('verify', summary).replicas ?? {}).flatMap(([name, { failure }]) =>
    failure === undefined ? [] : [{ ...failure, of: `copy.${name}`, at }],
  );
}
