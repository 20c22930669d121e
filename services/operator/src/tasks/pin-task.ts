import { callApi, pinAnswerSchema, type PinAnswer } from '@etcd-ops/bus';
import { momentFields, NOT_THE_PRESENT, planDespiteLoss, storeWaitingChanges } from './moments.ts';
import type { TaskRun } from './task-run.ts';

interface Pin {
  /** A label that tells this pin apart from other pins that the same task creates. */
  purpose: string;
  name?: string | undefined;
  reason: string;
  timeline: number | undefined;
  revision: number | undefined;
  until: string | undefined;
}

/** Pins a revision, so that retention keeps it. A repeated call with the same purpose returns the existing pin of this task. */
export async function pinOnce(run: TaskRun, { purpose, until, ...pin }: Pin): Promise<PinAnswer> {
  const request = {
    cluster: run.cluster().name,
    tag: run.tag(purpose),
    ...pin,
    until: until && new Date(until).toISOString(),
  };
  return await callApi(run.operator.context.ops, 'pin', request, { answer: pinAnswerSchema });
}

/** Reconciles a `pin` task: resolves its point in time to a revision, and pins that revision. */
export async function advancePin(run: TaskRun): Promise<undefined> {
  const { name, reason, at, until } = run.task.spec.pin!;
  const isCurrent = (await storeWaitingChanges(run)) || at !== undefined;
  // A pin changes no data, so a time whose state is unknown selects the last known state before it, as `etcd-ops pin` does.
  const orOlder = at?.time === undefined ? {} : { allowOlder: true };
  const { timeline, revision } = await planDespiteLoss(run, { ...(await momentFields(run, at)), ...orOlder });
  const pin = await pinOnce(run, { purpose: 'pin', name, reason, timeline, revision, until });
  const message = `Revision ${pin.revision} of timeline ${pin.timeline} is pinned as ${pin.id}. The pin protects it from automatic deletion.`;
  const result = { pin: pin.id, timeline: pin.timeline, revision: pin.revision };
  return await run.finish('Succeeded', isCurrent ? message : `${message} ${NOT_THE_PRESENT}`, result);
}
