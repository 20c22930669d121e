import { callApi, jobAnswerSchema, type Bus, type JobAnswer } from '@etcd-ops/bus';
import { monotonicMs, pause } from '@etcd-ops/core';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { AuditFacts } from './audit.ts';

const POLL_MS = 1_000;
/** A long task is polled at this share of its age, so that few requests follow it for hours. */
const POLL_SHARE = 0.05;
const FOLLOWED_MS_MAX = 86_400_000;

type StartTask = <Task extends { id: string }>(
  request: Pick<FastifyRequest, 'auditFacts' | 'recordEnd'>,
  facts: AuditFacts,
  start: () => Promise<Task>,
) => Promise<Task>;

/**
 * Returns a function that starts a task, and audits both its start and its end. If this server stops first, the audit log has only the
 * start.
 */
export function auditedTasks(app: Pick<FastifyInstance, 'addHook'>, bus: Bus): StartTask {
  const closing = new AbortController();
  app.addHook('preClose', async () => closing.abort());
  return async (request, facts, start) => {
    request.auditFacts = facts;
    const task = await start();
    request.auditFacts = { ...facts, task: task.id, result: 'begun' };
    void finishedJob(bus, task.id, closing.signal).then(
      (job) => {
        if (job?.state === 'done') request.recordEnd('ok', { result: 'done' });
        if (job?.state === 'failed') request.recordEnd(job.failure?.code ?? 'FAILED', { result: 'failed' });
      },
      () => undefined,
    );
    return task;
  };
}

async function finishedJob(bus: Bus, id: string, signal: AbortSignal): Promise<JobAnswer | undefined> {
  const startMs = monotonicMs();
  for (let ageMs = 0; ageMs < FOLLOWED_MS_MAX && !signal.aborted; ageMs = monotonicMs() - startMs) {
    await pause(Math.max(POLL_MS, ageMs * POLL_SHARE), signal);
    // The task continues while the services are unreachable.
    const job = await callApi(bus, 'job', { id }, { answer: jobAnswerSchema }).catch(() => undefined);
    if (job !== undefined && ['done', 'failed', 'unknown'].includes(job.state)) return job;
  }
  return undefined;
}
