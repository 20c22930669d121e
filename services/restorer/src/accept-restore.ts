import { hostname } from 'node:os';
import {
  type Failure,
  type JobAnswer,
  lastDone,
  lastDoneKey,
  requestCommand,
  type RestoreAnswer,
  type RestoreRequest,
  type RestoreTask,
} from '@etcd-ops/bus';
import { isEtcdOpsError, monotonicMs, stretched, type Clock } from '@etcd-ops/core';
import type { ProgressMemory } from '@etcd-ops/service-kit/progress';
import { specOf } from './accept-request.ts';
import type { RequestHost } from './plan-of-request.ts';
import { MEMBERS_MS_MAX, preflightRestore, type TypedRestoreRequest } from './preflight-restore.ts';
import { isPending, readJob } from './read-job.ts';
import { findFirstJob } from './repeated-restore.ts';
import { isFields } from './replies/loose-fields.ts';
import { typedZoneOf } from './replies/reply-times.ts';
import { choicesOf, errorOfFailure, REQUEST_SURFACE } from './request-errors.ts';
import { needsRecordedMembers } from './request-members.ts';
import { recordRefusal, RestoreRecord } from './restore-record.ts';
import { warnOfRunningCluster } from './running-cluster.ts';
import { findSharedTargets } from './shared-targets.ts';
import { REPLY_MARGIN_MS, WAIT_MS_MAX } from './waiting-reply.ts';

const FIRST_FULL_MS_MAX = 120_000;
const NOT_AWAITED =
  'The restore did not finish before this reply had to be sent. To get the result, send the job id to the NATS subject etcdops.job. Repeating the request without the job id starts another restore.';
const POLL_MS_MIN = 100;
const POLL_MS_MAX = 2_000;
/** Time limit for a reply to a request without `wait`. It is below the five-second default timeout of `nats req`. */
const QUICK_REPLY_MS_MAX = 4_000;

/** Returns the reply timeout for a request that has to wait, or undefined for the service's default. */
export function restoreTimeoutMs(request: RestoreRequest): number | undefined {
  if (request.wait === true) return WAIT_MS_MAX + REPLY_MARGIN_MS;
  return needsRecordedMembers(request) ? MEMBERS_MS_MAX + REPLY_MARGIN_MS : undefined;
}

/**
 * Handles `etcdops.restore`. It records the job, plans the restore and queues the task. A request that repeats the id of an earlier request
 * gets the state of the earlier job.
 *
 * If planning fails, the task is still queued, with the error in `refusal`. Clients poll the job id, and expect to find the error in the
 * job, in the task history and in the notifications.
 * @param signal Aborted when the time for the reply has run out.
 * @param body The request as it was sent. Later replies show their times in the zone in which its time was typed.
 */
export async function acceptRestore(
  request: RestoreRequest,
  host: RequestHost & { memory: Pick<ProgressMemory, 'of'> },
  signal: AbortSignal,
  body?: unknown,
): Promise<RestoreAnswer> {
  const { context, memory } = host;
  const { clock, logger } = context;
  const beganMs = monotonicMs(clock);
  // The wait counts from the arrival of the request, because the reply's timeout does too.
  const waitForJob = (id: string, waitMs: number): Promise<JobState> =>
    awaitEnd(() => readJob(id, context, memory, signal), { clock, untilMs: beganMs + waitMs, signal });
  const replyWith = async (accepted: Accepted, state: JobState, warnings: string[]): Promise<RestoreAnswer> => {
    const { job, warning } = await warnOfRunningCluster(state, request.cluster, context);
    const reply = buildReply(accepted, job, warnings);
    return warning === undefined ? reply : { ...reply, warnings: [warning, ...(reply.warnings ?? [])] };
  };
  const replyIfRepeated = async (): Promise<RestoreAnswer | undefined> => {
    const firstJob = await findFirstJob(request, context, signal);
    if (firstJob === undefined) return undefined;
    const job = await (request.wait === true
      ? waitForJob(firstJob.id, WAIT_MS_MAX)
      : readJob(firstJob.id, context, memory, signal));
    return await replyWith(
      { ...firstJob, to: firstJob.request.target },
      job,
      request.wait === true ? [NOT_AWAITED] : [],
    );
  };
  const record = new RestoreRecord(request, context);
  const repeated = await replyIfRepeated().catch(async (error: unknown) => {
    if (isEtcdOpsError(error, 'USAGE')) await recordRefusal(request, error.message, context);
    throw error;
  });
  if (repeated !== undefined) return repeated;
  // Throw USAGE if the cluster is unknown.
  specOf(context, request.cluster);
  let checked: Awaited<ReturnType<typeof preflightRestore>>;
  try {
    await record.begin(request, typedZoneOf(body), signal);
    const typedTime = isFields(body) && typeof body['time'] === 'string' ? body['time'] : undefined;
    checked = await preflightAfterFirstFull({ ...request, typedTime }, host, record, signal);
    // Check again for a repeated request, because another instance of this service may have received the same request meanwhile. If both
    // instances still queue a task, NATS drops the second task as a duplicate.
    const concurrentAnswer = await replyIfRepeated();
    if (concurrentAnswer !== undefined) return concurrentAnswer;
    await record.queue(checked.task, signal);
  } catch (error) {
    await record.refuse(error, signal);
    throw error;
  }

  const { task, warnings, mayFail } = checked;
  const { id, cluster, to, dataDirs, refusal } = task;
  logger.info('restore-requested', { cluster, taskId: id, to, dataDirs });
  const accepted = { ...task, time: request.time };
  if (refusal !== undefined) return buildReply(accepted, { state: 'failed', host: hostname(), failure: refusal }, []);
  if (request.wait === true) {
    return await replyWith(accepted, await waitForJob(id, WAIT_MS_MAX), [...warnings, NOT_AWAITED]);
  }
  const sharedTargetWarnings = await findSharedTargets(task, context);
  // A task that would fail on this host fails quickly, so a short wait lets the first reply report that.
  const job = mayFail === true ? await waitForJob(id, stretched(QUICK_REPLY_MS_MAX)) : ({ state: 'waiting' } as const);
  return await replyWith(accepted, job, [...sharedTargetWarnings, ...warnings]);
}

type Accepted = Pick<RestoreTask, 'id' | 'to' | 'startBefore'> & { time?: string | undefined };

/** @param warnings The warnings from planning, which are shown only while the job has no result. */
function buildReply(
  { id, to, startBefore, time }: Accepted,
  { state, host, summary = {}, failure, warnings: ofResult }: JobState,
  warnings: string[],
): RestoreAnswer {
  const answer = {
    id,
    target: to,
    ...(startBefore && { startBefore }),
    ...(to.kind === 'time' && { time: time ?? new Date(to.timeMs).toISOString() }),
    state,
    ...(host && { host }),
    follow: requestCommand('job', { id }),
  };
  if (state === 'done') return { ...answer, ...(ofResult && { warnings: ofResult }), summary };
  if (failure === undefined || isPending({ state })) return { ...answer, warnings };
  return { ...answer, error: describeFailure(failure) };
}

/** Right after a fleet starts, the first full snapshot may not exist yet, so a request with `wait` also waits for that snapshot. */
async function preflightAfterFirstFull(
  request: TypedRestoreRequest,
  host: RequestHost,
  record: RestoreRecord,
  signal: AbortSignal,
): ReturnType<typeof preflightRestore> {
  const { bus, clock } = host.context;
  const untilMs = monotonicMs(clock) + (request.wait === true ? FIRST_FULL_MS_MAX : 0);
  // Once a full snapshot task has ended, plan one last time. The job's record is renewed meanwhile, so that it does not expire.
  for (let hasFullEnded = false; ;) {
    const checked = await preflightRestore(request, host, signal, record.id);
    if (checked.task.refusal?.code !== 'NO_BACKUP' || hasFullEnded || monotonicMs(clock) >= untilMs) return checked;
    hasFullEnded = (await lastDone(bus).get(lastDoneKey('full', request.cluster))) !== undefined;
    if (!hasFullEnded) await clock.sleep(POLL_MS_MAX, signal);
    await record.renew(signal);
  }
}

type JobState = Pick<JobAnswer, 'state' | 'host' | 'summary' | 'failure' | 'warnings'>;

/** Waits until the job ends. After a timeout or at shutdown, it returns the unfinished job, whose id the client needs to keep polling. */
export async function awaitEnd(
  read: () => Promise<JobState>,
  { clock, untilMs, signal }: { clock: Clock; untilMs: number; signal: AbortSignal },
): Promise<JobState> {
  let job: JobState = { state: 'waiting' };
  for (
    let pauseMs = POLL_MS_MIN;
    monotonicMs(clock) < untilMs && !signal.aborted;
    pauseMs = Math.min(pauseMs * 1.2, POLL_MS_MAX)
  ) {
    try {
      await clock.sleep(pauseMs, signal);
      job = await read();
      if (!isPending(job)) break;
    } catch (error) {
      // After a failed read, keep the last known state and poll again.
      if (!signal.aborted && !isEtcdOpsError(error)) throw error;
    }
  }
  return job;
}

function describeFailure(failure: Failure): NonNullable<RestoreAnswer['error']> {
  const { code, message } = failure;
  // Replace the default advice for this error code, which applies to a single daemon and not to a fleet.
  if (code === 'NO_BACKUP' && failure.remedy === undefined) {
    return {
      code,
      message,
      remedy:
        'Repeat the request after the first full snapshot has been uploaded. Run `etcd-ops status` to see why there is no full snapshot yet. If `etcd-ops status` shows that backups exist in a local directory, then the restorer service cannot access that directory.',
    };
  }
  const error = errorOfFailure(failure);
  const texts = error.textsOn(REQUEST_SURFACE);
  // The codes differ if this version does not know the failure's code, and then it has no advice for it.
  return { code, message: texts.message, ...(error.code === code && { remedy: texts.remedy }), ...choicesOf(failure) };
}
