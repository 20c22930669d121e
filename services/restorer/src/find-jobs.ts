import { jobs, requestCommand, type Job, type JobAnswer, type JobRequest } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import type { ProgressMemory } from '@etcd-ops/service-kit/progress';
import { specOf } from './accept-request.ts';
import { isPending, readJob } from './read-job.ts';
import { usage } from './request-errors.ts';

/** Maximum number of jobs to read, because reading the state of each job creates a NATS consumer on the task history. */
const JOBS_MAX = 10;
const REFUSALS_MAX = 3;
const EARLIER_RESTORE_AGE_MS_MAX = 3_600_000;

/**
 * Handles `etcdops.job`. If the request has no id, it returns the cluster's newest restore, and prefers an unfinished restore to a finished
 * one. If the cluster has no restores, it returns the newest job of another kind.
 * @throws EtcdOpsError USAGE; STORE_NOT_FOUND if there is no such job.
 */
export async function findJob(
  { id, cluster, kind }: JobRequest,
  context: ServiceContext,
  memory: Pick<ProgressMemory, 'of'>,
  signal: AbortSignal,
): Promise<JobAnswer> {
  if (id !== undefined) {
    const job = await readJob(id, context, memory, signal);
    // The cluster and the kind are optional, and must match only if they are given.
    if (job.cluster === (cluster ?? job.cluster) && job.kind === (kind ?? job.kind)) return job;
    throw usage({
      en: 'The job with this id belongs to another cluster, or is of another kind, than the request specifies',
      zh: '该 ID 的任务属于其他集群或类型',
    });
  }
  if (cluster === undefined) {
    throw usage({
      en: 'Specify either the id of the job, or the cluster to which the job belongs',
      zh: '请给出任务所属的集群或任务 ID',
    });
  }
  const recorded = (await jobsOf(cluster, context))
    .filter((job) => job.kind === (kind ?? job.kind))
    // Of the refused requests, keep only the newest few. Otherwise many refusals could hide a restore that is still running.
    .filter(({ refusal }, index) => refusal === undefined || index < REFUSALS_MAX);
  const answers = await Promise.all(recorded.slice(0, JOBS_MAX).map((job) => readJob(job.id, context, memory, signal)));
  // Restores come first in the list, so the first job's kind is `restore` if there is any.
  const chosen = answers.find((job) => job.kind === answers[0]!.kind && isPending(job)) ?? answers[0];
  if (chosen === undefined) throw noJob(specOf(context, cluster).name, kind);
  const others = answers.filter((job) => job !== chosen).map(outlineOf);
  return { ...chosen, ...(others.length > 0 && { others }) };
}

/** Describes the newest restore of the past hour that has not failed. After a client's timeout, the user may not know about it. */
export async function describeEarlierRestore(
  cluster: unknown,
  ownId: unknown,
  context: ServiceContext,
): Promise<string | undefined> {
  const recorded = await jobsOf(cluster, context);
  // The list is sorted newest first, so the jobs after the request's own job are the earlier ones.
  const earlierJobs = recorded
    .slice(recorded.findIndex(({ id }) => id === ownId) + 1)
    .filter(({ refusal }) => refusal === undefined);
  for (const { id, kind, acceptedAt } of earlierJobs.slice(0, JOBS_MAX)) {
    if (kind !== 'restore' || context.clock.now() - Date.parse(acceptedAt) > EARLIER_RESTORE_AGE_MS_MAX) break;
    // No progress messages are needed to tell whether the job has failed.
    const job = await readJob(id, context, { of: () => undefined });
    if (job.state !== 'done' && !isPending(job)) continue;
    const state = job.state === 'done' ? 'has finished' : 'has not finished yet';
    return `Another restore of this cluster was accepted at ${acceptedAt}, and ${state}. Before you repeat the request, check that restore with \`${requestCommand('job', { id })}\`.`;
  }
  return undefined;
}

/** Returns the restores of a cluster, followed by its other jobs. Both groups are sorted newest first. */
async function jobsOf(cluster: unknown, { ops }: ServiceContext): Promise<Job[]> {
  return (await jobs(ops).all())
    .map(({ value }) => value)
    .filter((job) => job.cluster === cluster)
    .toSorted(
      (left, right) =>
        Number(right.kind === 'restore') - Number(left.kind === 'restore') ||
        Date.parse(right.acceptedAt) - Date.parse(left.acceptedAt),
    );
}

function outlineOf({ id, kind, acceptedAt, state }: JobAnswer): NonNullable<JobAnswer['others']>[number] {
  return { id, kind, acceptedAt, state };
}

function noJob(cluster: string, kind: string | undefined): EtcdOpsError {
  return new EtcdOpsError('STORE_NOT_FOUND', {
    message: {
      en: `No ${kind ?? 'job'} of ${cluster} was accepted within the last week`,
      zh: `最近一周内没有受理过 ${cluster} 的此类任务`,
    },
    remedy: {
      en: 'If you sent such a request, the restorer service has not recorded it. Send the request again.',
      zh: '如果您发送过请求，则没有 restorer 记录到它。请重新发送。',
    },
  });
}
