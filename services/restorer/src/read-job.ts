import {
  attemptKey,
  attempts,
  cancellationKey,
  cancellations,
  failureOf,
  findResult,
  isCancelledJob,
  jobKey,
  jobs,
  lastDone,
  lastDoneKey,
  queuedTask,
  readFailure,
  readSummary,
  TASK_KINDS,
  WAIT_RECORD_MS,
  type Attempt,
  type Bus,
  type Job,
  type JobAnswer,
  type LastDone,
  type TaskKind,
  type TaskResult,
} from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import type { ProgressMemory } from '@etcd-ops/service-kit/progress';
import { checkExpiry } from './start-deadline.ts';

/** Returns the error for a restore that was never queued, because the service did not finish planning it. */
export function notQueued(): EtcdOpsError {
  return new EtcdOpsError('BUS_FAILED', {
    message: {
      en: 'The restorer service stopped or timed out before it queued the restore; nothing was restored',
      zh: 'restorer 在恢复任务排队之前已停止或超时；没有恢复任何内容',
    },
    remedy: { en: 'Send the request again.', zh: '请重新发送请求。' },
  });
}

/**
 * Returns the state of a job. The state is derived from the task history, the queue, the record of attempts and the progress messages.
 * `unknown` means that the task is neither queued nor recorded as finished. Restores are queued in the clients' NATS account (`ops`), and
 * other tasks in the services' account (`bus`).
 * @throws EtcdOpsError STORE_NOT_FOUND for an unknown or expired id.
 */
export async function readJob(
  id: string,
  context: Pick<ServiceContext, 'bus' | 'ops' | 'clock'>,
  memory: Pick<ProgressMemory, 'of'>,
  signal?: AbortSignal,
): Promise<JobAnswer> {
  const job = (await jobs(context.ops).get(jobKey(id)))?.value;
  const kind = TASK_KINDS.find((one) => one === job?.kind);
  if (job === undefined || kind === undefined) throw unknownIdError(id);
  const answer = await readTaskState(job, kind, context, memory, signal);
  if (answer.state !== 'unknown') return { ...answer, ...warningsOf(kind, answer) };
  // There is no task. The request was refused, or the restore is still being planned, or its planning was interrupted.
  const { refusal, queueBefore, acceptedAt } = job;
  if (refusal !== undefined) return { ...answer, state: 'failed', failure: refusal };
  if (queueBefore === undefined) return answer;
  if (context.clock.now() > Date.parse(queueBefore)) {
    return { ...answer, state: 'failed', failure: failureOf(notQueued()) };
  }
  const message = `The restorer service is planning the restore. If planning has not finished by ${queueBefore}, the job fails.`;
  return { ...answer, state: 'waiting', waitingFor: { reason: 'plan', message, since: acceptedAt } };
}

/** Repeats the warnings of a restore's result at the top level of the reply, where clients look for them. */
function warningsOf(kind: TaskKind, { summary }: JobAnswer): Pick<JobAnswer, 'warnings'> {
  const { warnings = [] } = kind === 'restore' && summary !== undefined ? readSummary('restore', summary) : {};
  return warnings.length === 0 ? {} : { warnings };
}

/** Returns the state of a job's task, which is `unknown` if there is no task. */
async function readTaskState(
  job: Job,
  kind: TaskKind,
  context: Pick<ServiceContext, 'bus' | 'ops' | 'clock'>,
  memory: Pick<ProgressMemory, 'of'>,
  signal?: AbortSignal,
): Promise<JobAnswer> {
  const bus = kind === 'restore' ? context.ops : context.bus;
  const { id, cluster, acceptedAt, zone } = job;
  const base = { id, kind, cluster, acceptedAt, ...(zone && { zone }) };
  const progress = memory.of(id);
  const progressFields = progress === undefined ? {} : { progress, ...(progress.host && { host: progress.host }) };

  const ended = await readFinalState(bus, job, kind, signal);
  if (ended !== undefined) return { ...base, ...progressFields, ...ended };

  const address = { id, kind, cluster, pool: job.pool };
  const [queued, attempt, cancellation] = await Promise.all([
    queuedTask(bus, address),
    attempts(bus).get(attemptKey(address)),
    cancellations(bus).get(cancellationKey(address)),
  ]);
  const pending = {
    ...base,
    ...progressFields,
    ...(cancellation && { cancelRequestedAt: cancellation.value.requestedAt }),
  };
  if (queued?.id !== id) {
    // Read the result again, because the task may have finished after the first read.
    const justEnded = await readFinalState(bus, job, kind, signal);
    return justEnded === undefined
      ? { ...pending, state: 'unknown', attempts: 0 }
      : { ...base, ...progressFields, ...justEnded };
  }
  const recorded = attempt?.value.taskId === id ? recordedState(attempt.value, context.clock.now()) : undefined;
  if (recorded !== undefined) return { ...pending, ...recorded };
  if (progress !== undefined) return { ...pending, state: 'running', attempts: 0 };
  // A restore that no worker has started before its deadline has failed.
  const expired = await checkExpiry(bus, job, context.clock.now());
  if (expired !== undefined) return { ...base, state: 'failed', failure: expired, attempts: 0 };
  return { ...pending, state: 'waiting', attempts: 0, waitingFor: waitingForWorker(acceptedAt) };
}

/** Returns the state of a job that a worker has postponed, or whose previous attempt has failed. */
function recordedState(
  { attempts: count, failure, waitingFor, updatedAt }: Attempt,
  nowMs: number,
): Pick<JobAnswer, 'state' | 'attempts' | 'failure' | 'waitingFor'> | undefined {
  const state = { state: count > 0 ? 'retrying' : 'waiting', attempts: count, ...(failure && { failure }) } as const;
  if (waitingFor === undefined) return count > 0 ? state : undefined;
  // A worker renews the reason for waiting regularly. If it has stopped doing so, the reason no longer applies.
  const isStale = nowMs - Date.parse(updatedAt) > 2 * WAIT_RECORD_MS;
  return { ...state, waitingFor: isStale ? waitingForWorker(updatedAt) : waitingFor };
}

function waitingForWorker(since: string): NonNullable<JobAnswer['waitingFor']> {
  return { reason: 'worker', message: 'No worker has reported progress on this job yet.', since };
}

/**
 * Returns whether a request with a client-chosen id is queued or finished. One that was refused before its task was queued does not count,
 * so it may be sent again.
 */
export async function isAccepted(
  { id }: { id?: string },
  context: Pick<ServiceContext, 'bus' | 'ops' | 'clock'>,
  signal: AbortSignal,
): Promise<boolean> {
  const job = id === undefined ? undefined : (await jobs(context.ops).get(jobKey(id)))?.value;
  if (job === undefined) return false;
  const kind = TASK_KINDS.find((one) => one === job.kind);
  if (kind === undefined) throw unknownIdError(job.id);
  return (await readTaskState(job, kind, context, { of: () => undefined }, signal)).state !== 'unknown';
}

type Ended = Pick<JobAnswer, 'state' | 'host' | 'attempts' | 'finishedAt' | 'summary' | 'failure'>;

async function readFinalState(bus: Bus, job: Job, kind: TaskKind, signal?: AbortSignal): Promise<Ended | undefined> {
  const { id, cluster, acceptedAt } = job;
  const wanted = { kind, cluster, id, since: acceptedAt, ...(signal === undefined ? {} : { signal }) };
  const entry = await findResult(bus, wanted);
  if (entry !== undefined) return endOfResult(entry);
  const last = (await lastDone(bus).get(lastDoneKey(kind, cluster)))?.value;
  if (last?.taskId !== id) return undefined;
  // The task may have ended since the search. Its history entry is then already written, and has more details. A task that changed nothing
  // has no such entry.
  const lateEntry = await findResult(bus, wanted);
  return lateEntry === undefined ? endOfLast(last) : endOfResult(lateEntry);
}

function endOfResult(entry: TaskResult): Ended {
  const { ok, attempt, finishedAt, summary, failure, worker } = entry;
  // Extract the host from the worker's name, which has the form `host/pid`.
  const host = worker.replace(/\/\d+$/, '');
  // `attempts` counts only failed attempts, so an attempt that succeeded or was cancelled is left out.
  const base = { host, attempts: ok || isCancelledJob(entry) ? attempt - 1 : attempt, finishedAt, summary };
  return { state: ok ? 'done' : 'failed', ...base, ...(failure === undefined ? {} : { failure }) };
}

function endOfLast({ ok, finishedAt, summary }: LastDone): Ended {
  const failure = ok ? undefined : readFailure(summary);
  return { state: ok ? 'done' : 'failed', attempts: 0, finishedAt, summary, ...(failure && { failure }) };
}

function unknownIdError(id: string): EtcdOpsError {
  return new EtcdOpsError('STORE_NOT_FOUND', {
    message: {
      en: `No request with the id ${JSON.stringify(id)} is known`,
      zh: `没有 ID 为 ${JSON.stringify(id)} 的请求`,
    },
    remedy: {
      en: 'Job ids are kept for a week. You can find older results in the task history, on the NATS subjects etcdops.done.>.',
      zh: 'ID 保留一周；更早的结果见历史记录（etcdops.done.>）。',
    },
  });
}

export function isPending({ state }: Pick<JobAnswer, 'state'>): boolean {
  return state === 'waiting' || state === 'running' || state === 'retrying';
}
