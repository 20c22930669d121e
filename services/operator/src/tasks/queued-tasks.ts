import { dirname } from 'node:path';
import {
  callApi,
  jobAnswerSchema,
  readSummary,
  snapshotAnswerSchema,
  verifyAnswerSchema,
  type JobAnswer,
  type TaskSummary,
} from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import { describeFailure, timeOf } from '../control/conditions.ts';
import { resourceSurface } from '../control/field-names.ts';
import { storeWaitingChanges } from './moments.ts';
import { TaskFailure, TaskWaits, type TaskRun } from './task-run.ts';

const POLL_MS = 500;

/** Reconciles a `snapshot` task. Returns the delay until the next poll while the full snapshot is being taken. */
export async function advanceSnapshot(run: TaskRun): Promise<number | undefined> {
  const full = await takeFull(run);
  return full === undefined
    ? POLL_MS
    : await run.finish('Succeeded', `A full snapshot of revision ${full.revision} is stored.`, full);
}

/** Requests a full snapshot for a task, only once however often it is called. Returns undefined until the snapshot is uploaded. */
export async function takeFull(run: TaskRun): Promise<Pick<TaskSummary<'full'>, 'timeline' | 'revision'> | undefined> {
  const job = await submitAndPoll(run, 'Taking a full snapshot.', async (request) => {
    const { outcome } = await callApi(run.operator.context.ops, 'snapshot', request, { answer: snapshotAnswerSchema });
    if (outcome === 'busy') throw new TaskWaits('Another full snapshot of this etcd is being taken.');
  });
  if (job === undefined) return undefined;
  const { timeline, revision } = readSummary('full', job.summary);
  if (revision === undefined) {
    throw new TaskFailure(
      'The uploader service finished without uploading a full snapshot. See the log of that service for the reason.',
    );
  }
  return { timeline, revision };
}

/** Reconciles a `prove` task: requests a verification of the backups, and reports its verdict. */
export async function advanceProof(run: TaskRun): Promise<number | undefined> {
  const scope = run.task.spec.prove?.all === true ? { all: true } : {};
  const job = await submitAndPoll(run, 'Running a test restore.', async (request) => {
    await storeWaitingChanges(run);
    await callApi(run.operator.context.ops, 'verify', { ...request, ...scope }, { answer: verifyAnswerSchema });
  });
  if (job === undefined) return POLL_MS;
  const { verdict = 'unknown', proofs = [], findings = [] } = readSummary('verify', job.summary);
  const problems = findings.map(({ what, why }) => `${what}: ${why}`).join('; ');
  if (verdict !== 'sound') throw new TaskFailure(`The verdict is "${verdict}". ${problems}`);
  if (proofs.length === 0) throw new TaskFailure('There is no backup to test.');
  // Consider only the newest timeline, because earlier timelines reuse revision numbers for different data. The object key of a full
  // snapshot begins with its cluster and timeline.
  const newestTimelinePrefix = dirname(proofs.at(-1)!.full ?? '');
  const revision = proofs.findLast(
    ({ full = '', verdict: proofVerdict }) => proofVerdict === 'ok' && dirname(full) === newestTimelinePrefix,
  )?.provenTo;
  const provenSentence =
    revision === undefined
      ? 'The restored data has not been compared with etcd yet.'
      : `A test restore matched etcd up to revision ${revision}.`;
  const newestProblem = proofs.at(-1)?.problem;
  return await run.finish(
    'Succeeded',
    `The backups are intact. ${provenSentence}${newestProblem === undefined ? '' : ` The test of the newest backup reported: ${newestProblem}.`}`,
    { revision },
  );
}

/** Describes what an unfinished job is doing or waiting for. */
export function describeJob(job: Pick<JobAnswer, 'waitingFor' | 'failure'> | undefined, activity: string): string {
  const { waitingFor, failure } = job ?? {};
  if (waitingFor === undefined) {
    return failure === undefined ? activity : `Retrying after an error: ${describeFailure(failure, resourceSurface())}`;
  }
  const { since, reason, message } = waitingFor;
  const waitSentence = `Waiting since ${timeOf(since)} (${reason}): ${message.replace(/\.?$/, '.')}`;
  return failure === undefined ? waitSentence : `${waitSentence} ${describeFailure(failure, resourceSurface())}`;
}

async function fetchJob({ operator }: TaskRun, id: string): Promise<JobAnswer | undefined> {
  try {
    return await callApi(operator.context.ops, 'job', { id }, { answer: jobAnswerSchema });
  } catch (error) {
    // The job is unknown to the services.
    if (isEtcdOpsError(error, 'STORE_NOT_FOUND')) return undefined;
    throw error;
  }
}

/**
 * Submits a job to the restorer service, and checks on it once per call. Returns the job when it has finished, and undefined until then.
 * The request's id is the task's uid, so a repeated request does not run the job again.
 */
async function submitAndPoll(
  run: TaskRun,
  message: string,
  send: (request: { cluster: string; id: string }) => Promise<void>,
): Promise<JobAnswer | undefined> {
  const id = run.task.metadata.uid;
  const job = run.status.phase === 'Running' ? await fetchJob(run, id) : undefined;
  if (run.cancellation !== undefined && job?.state !== 'done') {
    throw new TaskFailure(
      `${run.cancellation} The etcd-ops services may still complete the work that the task requested.`,
    );
  }
  // Submit the job on the first call, and again if the services have lost it.
  if (job === undefined || job.state === 'unknown') await send({ cluster: run.cluster().name, id });
  const why = job?.failure === undefined ? undefined : describeFailure(job.failure, run.surface);
  if (job?.state === 'failed') {
    throw new TaskFailure(why ?? 'The task failed, and the etcd-ops services have stopped retrying it.');
  }
  if (job?.state === 'done') return job;
  if (run.status.phase !== 'Running') await run.begin({ message });
  else await run.save({ message: describeJob(job, message) });
  const { phase, bytesDone = 0, bytesTotal = 0 } = job?.progress ?? {};
  if (phase !== undefined) {
    await run.showProgress(bytesTotal > 0 ? `${phase} ${Math.floor((100 * bytesDone) / bytesTotal)}%` : phase);
  }
  return undefined;
}
