import {
  callApi,
  jobAnswerSchema,
  planAnswerSchema,
  snapshotAnswerSchema,
  type PlanAnswer,
  type PlanRequest,
} from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import type { Moment } from '../resources/etcd-task.ts';
import type { TaskRun } from './task-run.ts';

/** A restorer searches up to a minute for the moment before a deletion. */
const PLAN_TIMEOUT_MS = 65_000;
const FLUSH_MS_MAX = 20_000;
const POLL_MS = 200;

/** Returns a moment as the fields of a request, which takes times in UTC only. */
export function momentFields({ time, ...rest }: Moment = {}): Pick<PlanRequest, keyof Moment> {
  return {
    ...(rest as Pick<PlanRequest, keyof Moment>),
    ...(time === undefined ? {} : { time: new Date(time).toISOString() }),
  };
}

export async function planMoment(run: TaskRun, request: Omit<PlanRequest, 'cluster' | 'token'>): Promise<PlanAnswer> {
  const options = { answer: planAnswerSchema, timeoutMs: PLAN_TIMEOUT_MS };
  return await callApi(run.operator.context.ops, 'plan', { cluster: run.cluster().name, ...request }, options);
}

/**
 * Has the captured changes that wait in NATS stored now, so that the newest moment in the store is the present. Returns false if that did
 * not happen in time: a task goes on with what is stored, and says so.
 */
export async function storeWaitingChanges(run: TaskRun): Promise<boolean> {
  const { context, signal } = run.operator;
  const { ops, clock } = context;
  const { name: cluster, snapshots } = run.cluster();
  if (snapshots.deltaPeriodMs === 0) return false;
  const deadlineMs = clock.now() + FLUSH_MS_MAX;
  let id: string | undefined;
  try {
    for (; clock.now() < deadlineMs; await clock.sleep(POLL_MS, signal)) {
      if (id === undefined) {
        const answer = await callApi(ops, 'snapshot', { cluster, kind: 'delta' }, { answer: snapshotAnswerSchema });
        if (answer.outcome !== 'busy') id = answer.id;
        continue;
      }
      const { state } = await callApi(ops, 'job', { id }, { answer: jobAnswerSchema });
      if (state === 'done' || state === 'failed') return state === 'done';
      // A delta that had nothing to store leaves no record once another has followed it.
      if (state === 'unknown') id = undefined;
    }
    return false;
  } catch (error) {
    if (isEtcdOpsError(error, 'NOTHING_TO_DO')) return true;
    throw error;
  }
}

export const NOT_THE_PRESENT =
  'The newest changes could not be stored first, so the newest moment may not be the present.';
