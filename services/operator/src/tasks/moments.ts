import { callApi, flushEvents, planAnswerSchema, type PlanAnswer, type PlanRequest } from '@etcd-ops/bus';
import {
  findPin,
  isEtcdOpsError,
  isStateName,
  readRetentionRecords,
  sentWarningsOn,
  type PinRecord,
} from '@etcd-ops/core';
import type { Moment } from '../resources/etcd-task.ts';
import { TaskFailure, type TaskRun } from './task-run.ts';

/** The timeout of a request for a restore plan. The restorer service may need up to a minute to find the revision before a deletion. */
const PLAN_TIMEOUT_MS = 65_000;
const FLUSH_MS_MAX = 20_000;
const PINS_NAMED_MAX = 10;

type MomentFields = Pick<PlanRequest, Exclude<keyof Moment, 'pin'> | 'snapshot'>;

/**
 * Converts a task's point in time into request fields for the restorer service. That service accepts neither time zones nor pins. So a time
 * is converted to UTC, and a pin to its revision and timeline number.
 */
export async function momentFields(run: TaskRun, { time, pin, ...rest }: Moment = {}): Promise<MomentFields> {
  if (pin !== undefined && isStateName(pin)) return { snapshot: pin };
  if (pin !== undefined) {
    const { timeline, revision } = await fetchPin(run, pin);
    return { timeline, revision };
  }
  return { ...(rest as MomentFields), ...(time === undefined ? {} : { time: new Date(time).toISOString() }) };
}

/** Returns the state that `restore.to.pin` names if it chooses between diverged histories, which the plan's revision cannot do. */
export function chosenState({ task }: TaskRun): string | undefined {
  const pin = task.spec.restore?.to?.pin;
  return pin !== undefined && isStateName(pin) ? pin : undefined;
}

/** Returns the request fields that select the state of a restore's plan. */
export function plannedFields(run: TaskRun): MomentFields {
  const { timeline = 1, revision = 1 } = run.status.plan ?? {};
  const snapshot = chosenState(run);
  return snapshot === undefined ? { timeline, revision } : { snapshot };
}

/** Returns the request field for `restore.allowOlder`, which has no meaning for a point in time that names an exact revision. */
export function allowOlderField({ task }: TaskRun): { allowOlder?: true } {
  const { allowOlder, to: { time: _time, timeline: _timeline, ...exact } = {} } = task.spec.restore!;
  return allowOlder === true && Object.keys(exact).length === 0 ? { allowOlder } : {};
}

/** Finds a pin by its name, its id or the last digits of its id. Without a match, it throws a TaskFailure that lists the newest pins. */
export async function fetchPin(run: TaskRun, wanted: string): Promise<PinRecord> {
  const { context, signal } = run.operator;
  const { name, store } = run.cluster();
  const { pins } = await readRetentionRecords(await context.openStore(store), name, { signal });
  return requirePin(pins, wanted, `The EtcdBackup ${run.task.spec.backupName}`);
}

/** Works like `fetchPin` on a list that is already loaded. `owner` names the EtcdBackup or repository in the error message. */
export function requirePin(pins: Parameters<typeof findPin>[0], wanted: string, owner: string): PinRecord {
  const records = pins.map(({ record }) => record);
  const found = findPin(pins, wanted);
  if (found !== undefined) return found;
  const newest = records.slice(-PINS_NAMED_MAX).map(({ id, reason }) => `${id} (${reason})`);
  const known =
    newest.length === 0
      ? 'Nothing is pinned.'
      : `The newest pins (backups that are protected from deletion) are: ${newest.join(', ')}.`;
  throw new TaskFailure(`${owner} has no pin ${wanted}. ${known}`);
}

/**
 * Requests a restore plan like `planMoment`, and also handles a data loss in etcd. A data loss starts a new timeline, after which the
 * restorer service refuses requests that specify no timeline. This function then repeats the request with the newest timeline.
 */
export async function planDespiteLoss(
  run: TaskRun,
  request: Omit<PlanRequest, 'cluster' | 'token'>,
): Promise<PlanAnswer> {
  try {
    return await planMoment(run, request);
  } catch (error) {
    if (!isEtcdOpsError(error, 'LOSS_OPEN')) throw error;
    // The fact `newest` is the number of the newest timeline.
    return await planMoment(run, { ...request, timeline: Number(error.facts['newest']) });
  }
}

/**
 * Plans the restore of a task. Without `restore.to`, the latest state is normally restored. However, a StatefulSet that has lost its
 * volumes immediately starts an empty etcd, so the latest state would be empty. Until that data loss is resolved, this function plans the
 * state before the loss instead, and adds a warning. By approving the plan, the user confirms that choice.
 */
export async function planWantedState<Plan>(
  to: Moment | undefined,
  plan: (to: Moment) => Promise<Plan>,
): Promise<{ planned: Plan; warnings: string[] }> {
  try {
    return { planned: await plan(to ?? {}), warnings: [] };
  } catch (error) {
    // If two clusters with diverged histories write to the repository, only the user can decide which cluster is the right one.
    if (to !== undefined || !isEtcdOpsError(error, 'LOSS_OPEN') || error.facts['rival'] !== undefined) throw error;
    const { timeline, revision, newest } = error.facts;
    const warning = `After revision ${Number(revision)} of timeline ${Number(timeline)}, etcd started without its data. This plan restores the state before that loss. To restore the latest state instead, set to.timeline to ${Number(newest)}.`;
    return { planned: await plan({ timeline: Number(timeline) }), warnings: [warning] };
  }
}

/** Asks the restorer service for a restore plan, which resolves a point in time to a timeline and a revision. Nothing is restored. */
export async function planMoment(run: TaskRun, request: Omit<PlanRequest, 'cluster' | 'token'>): Promise<PlanAnswer> {
  const options = { answer: planAnswerSchema, timeoutMs: PLAN_TIMEOUT_MS };
  const plan = await callApi(run.operator.context.ops, 'plan', { cluster: run.cluster().name, ...request }, options);
  return { ...plan, warnings: sentWarningsOn(run.surface, plan) };
}

/** Uploads the backlog. Returns false after a timeout, or if the cluster has no deltas. The task then uses the existing backups. */
export async function storeWaitingChanges(run: TaskRun): Promise<boolean> {
  const { context, signal } = run.operator;
  const { bus, ops } = context;
  const { name: cluster, snapshots } = run.cluster();
  if (snapshots.deltaPeriodMs === 0) return false;
  // `flushEvents` returns what is still not uploaded, if anything.
  return (await flushEvents(bus, cluster, { ops, timeoutMs: FLUSH_MS_MAX, signal })) === undefined;
}

export const NOT_THE_PRESENT =
  'The most recent changes could not be uploaded first, so the latest backup may be older than the current state of etcd.';
