import {
  type Failure,
  type JobAnswer,
  lastDone,
  lastDoneKey,
  type RestoreAnswer,
  type RestoreRequest,
} from '@etcd-ops/bus';
import { type Clock, EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { queue } from './accept-request.ts';
import type { RequestHost } from './plan-of-request.ts';
import { MEMBERS_MS_MAX, preflightRestore } from './preflight-restore.ts';
import type { ProgressMemory } from './progress-memory.ts';
import { readJob } from './read-job.ts';
import { errorOfFailure, withFieldNames } from './request-errors.ts';
import { needsRecordedMembers } from './request-members.ts';
import { findSharedTargets } from './shared-targets.ts';

/** The rights of a restorer let it answer for five minutes (`allow_responses`), and NATS drops a later reply. */
const WAIT_MS_MAX = 270_000;
/** Time to queue the task or to read its job once more. */
const SPARE_MS = 20_000;
const FIRST_FULL_MS_MAX = 120_000;
const POLL_MS_MIN = 100;
const POLL_MS_MAX = 2_000;
const OPEN_STATES: readonly string[] = ['waiting', 'running', 'retrying'];

/** Returns the reply timeout for a request that has to wait, or undefined for the service's default. */
export function restoreTimeoutMs(request: RestoreRequest): number | undefined {
  if (request.wait === true) return WAIT_MS_MAX + SPARE_MS;
  return needsRecordedMembers(request) ? MEMBERS_MS_MAX + SPARE_MS : undefined;
}

/**
 * Handles `etcdops.restore`: plans the restore and queues it. A restore whose plan fails is queued, too, with the failure in `refusal`.
 * Clients poll its id, and expect the failure in the job, the history and the notifications.
 * @param signal Aborted when the time for the answer is over.
 */
export async function acceptRestore(
  request: RestoreRequest,
  host: RequestHost & { memory: Pick<ProgressMemory, 'of'> },
  signal: AbortSignal,
): Promise<RestoreAnswer> {
  const { context, memory } = host;
  const { ops, clock, logger } = context;
  const untilMs = clock.now() + WAIT_MS_MAX;
  const { task, warnings } = await preflightAfterFirstFull(request, host, signal);
  const { id, cluster, to, dataDirs, startBefore, refusal } = task;
  const outcome = await queue(task, { bus: ops, ops, signal });
  if (outcome !== 'accepted') {
    throw new EtcdOpsError('BUS_FAILED', { message: `The restore of ${cluster} was not accepted: ${outcome}` });
  }
  logger.info({ cluster, taskId: id, to, dataDirs }, 'A restore was requested');
  const accepted = {
    id,
    target: to,
    ...(startBefore && { startBefore }),
    ...(request.time && { time: request.time }),
    follow: `nats req etcdops.job '${JSON.stringify({ id })}'`,
  };
  if (refusal !== undefined) return { ...accepted, state: 'failed', error: describeFailure(refusal) };
  if (request.wait !== true) {
    return { ...accepted, state: 'waiting', warnings: [...(await findSharedTargets(task, context)), ...warnings] };
  }
  const {
    state,
    summary = {},
    failure,
  } = await awaitEnd(() => readJob(id, context, memory, signal), { clock, untilMs, signal });
  const { missing } = summary;
  if (state === 'done') {
    return { ...accepted, state, ...(typeof missing === 'string' && { warnings: [missing] }), summary };
  }
  if (failure !== undefined && !OPEN_STATES.includes(state)) {
    return { ...accepted, state, error: describeFailure(failure) };
  }
  return {
    ...accepted,
    state,
    warnings: [...warnings, 'The reply could not wait for the result. Follow the job, and do not repeat the request.'],
  };
}

/** A request right after the start of a fleet can overtake the first full snapshot, so one with `wait` waits for that, too. */
async function preflightAfterFirstFull(
  request: RestoreRequest,
  host: RequestHost,
  signal: AbortSignal,
): ReturnType<typeof preflightRestore> {
  const { bus, clock } = host.context;
  const untilMs = clock.now() + (request.wait === true ? FIRST_FULL_MS_MAX : 0);
  for (let hasFullEnded = false; ;) {
    const checked = await preflightRestore(request, host, signal);
    if (checked.task.refusal?.code !== 'NO_BACKUP' || hasFullEnded || clock.now() >= untilMs) return checked;
    hasFullEnded = (await lastDone(bus).get(lastDoneKey('full', request.cluster))) !== undefined;
    if (!hasFullEnded) await clock.sleep(POLL_MS_MAX, signal);
  }
}

type JobState = Pick<JobAnswer, 'state' | 'summary' | 'failure'>;

/** Returns the job when it has ended, or its last state when the time is over or the service stops: the caller still needs its id. */
export async function awaitEnd(
  read: () => Promise<JobState>,
  { clock, untilMs, signal }: { clock: Clock; untilMs: number; signal: AbortSignal },
): Promise<JobState> {
  let job: JobState = { state: 'waiting' };
  for (
    let pauseMs = POLL_MS_MIN;
    clock.now() < untilMs && !signal.aborted;
    pauseMs = Math.min(pauseMs * 1.2, POLL_MS_MAX)
  ) {
    try {
      await clock.sleep(pauseMs, signal);
      job = await read();
      if (!OPEN_STATES.includes(job.state)) break;
    } catch (error) {
      if (!signal.aborted && !isEtcdOpsError(error)) throw error;
    }
  }
  return job;
}

function describeFailure(failure: Failure): NonNullable<RestoreAnswer['error']> {
  const { code, message } = failure;
  // The usual remedy of this code is for a daemon.
  if (code === 'NO_BACKUP' && failure.remedy === undefined) {
    return {
      code,
      message,
      remedy: 'Repeat the request after the first full snapshot. `etcd-ops status` shows what delays it.',
    };
  }
  const error = errorOfFailure(failure);
  return {
    code,
    message: withFieldNames(message),
    ...(error.code === code && { remedy: withFieldNames(error.remedy) }),
  };
}
