import {
  apiEndpoint,
  cancellationKey,
  cancellations,
  cancelRequestSchema,
  jobAnswerSchema,
  type ApiEndpoint,
  type JobAnswer,
} from '@etcd-ops/bus';
import { monotonicMs, readUntil, stretched } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import type { ProgressMemory } from '@etcd-ops/service-kit/progress';
import { isPending, readJob } from './read-job.ts';

type Context = Pick<ServiceContext, 'bus' | 'ops' | 'clock' | 'logger'>;

/** How long the reply waits for the job to end. It stays below the five-second timeout of `nats req`. */
const END_MS_MAX = 3_500;
const POLL_MS = 250;

export function createCancelApi(context: Context, memory: ProgressMemory): ApiEndpoint {
  return apiEndpoint({
    name: 'cancel',
    description:
      'Cancels a restore, snapshot or verification by its id. The reply has the same format as the reply to a `job` request',
    request: cancelRequestSchema,
    answer: jobAnswerSchema,
    handler: ({ id }, { signal }) => cancelJob(id, context, memory, signal),
  });
}

/**
 * Requests the cancellation of a job, waits briefly, and returns the job's state. Only the worker that runs a job may end it, because only
 * that worker can clean up.
 */
async function cancelJob(
  id: string,
  context: Context,
  memory: ProgressMemory,
  signal: AbortSignal,
): Promise<JobAnswer> {
  const { clock, logger } = context;
  const untilMs = monotonicMs(clock) + stretched(END_MS_MAX);
  let job = await readJob(id, context, memory, signal);
  if (!isPending(job)) return job;
  const requests = cancellations(job.kind === 'restore' ? context.ops : context.bus);
  const key = cancellationKey(job);
  await requests.create(key, { version: 1, requestedAt: new Date(clock.now()).toISOString() });
  logger.info('task-cancel-requested', { cluster: job.cluster, kind: job.kind, taskId: id });
  await clock.sleep(POLL_MS, signal);
  const read = () => readJob(id, context, memory, signal);
  const timeoutMs = untilMs - monotonicMs(clock);
  job = await readUntil(read, (now) => !isPending(now), { everyMs: POLL_MS, timeoutMs, signal, clock });
  // Delete the cancellation request if the worker has finished the job without seeing that request.
  if (job.state === 'done') await requests.delete(key);
  return job;
}
