import { createHash } from 'node:crypto';
import { type Job, jobKey, jobs, type RestoreRequest } from '@etcd-ops/bus';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { isAccepted } from './read-job.ts';
import { usage } from './request-errors.ts';

/** The value of `time` is left out, because words such as `10 minutes ago` mean another instant in each repetition. */
export function digestOfRequest({ wait: _wait, startWithin: _startWithin, time, ...fields }: RestoreRequest): string {
  const sorted = Object.entries(fields).toSorted(([left], [right]) => (left < right ? -1 : 1));
  return createHash('sha256')
    .update(JSON.stringify([sorted, time !== undefined]))
    .digest('hex');
}

/**
 * Returns the job of an earlier request with the same id, if there was one.
 * @throws EtcdOpsError USAGE if that asked for something else, whose result must not pass for this one's.
 */
export async function findFirstJob(
  request: RestoreRequest,
  context: ServiceContext,
  signal: AbortSignal,
): Promise<(Job & Required<Pick<Job, 'request'>>) | undefined> {
  if (!(await isAccepted(request, context, signal))) return undefined;
  const job = (await jobs(context.ops).get(jobKey(request.id!)))?.value;
  if (job?.request?.digest === digestOfRequest(request)) return { ...job, request: job.request };
  throw usage({
    en: `The id ${request.id} belongs to another request: choose a new one`,
    zh: `ID ${request.id} 属于另一个请求：请换一个新的`,
  });
}
