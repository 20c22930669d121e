import { createHash } from 'node:crypto';
import { type Job, jobKey, jobs, type RestoreRequest } from '@etcd-ops/bus';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { isAccepted } from './read-job.ts';
import { usage } from './request-errors.ts';

/**
 * Returns a digest that identifies a request. The value of `time` is omitted, because `10 minutes ago` resolves to a different time
 * whenever the request is repeated.
 */
export function digestOfRequest({ wait: _wait, startWithin: _startWithin, time, ...fields }: RestoreRequest): string {
  const sorted = Object.entries(fields).toSorted(([left], [right]) => (left < right ? -1 : 1));
  return createHash('sha256')
    .update(JSON.stringify([sorted, time !== undefined]))
    .digest('hex');
}

/**
 * Returns the job of an earlier request with the same id, if there is one.
 * @throws EtcdOpsError USAGE if the earlier request was different, because its result must not be mistaken for the result of this request.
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
    en: `The id ${request.id} belongs to another request. Choose a new id for this restore`,
    zh: `ID ${request.id} 属于另一个请求：请换一个新的`,
  });
}
