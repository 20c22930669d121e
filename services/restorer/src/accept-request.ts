import { randomUUID } from 'node:crypto';
import {
  dispatchTask,
  jobKey,
  jobs,
  streamFacts,
  type Bus,
  type ClusterSpec,
  storeOf,
  type DispatchOutcome,
  type RestoreAnswer,
  type RestoreRequest,
  type RestoreTask,
  type SnapshotAnswer,
  type SnapshotRequest,
  type TaskInput,
  type VerifyAnswer,
  type VerifyRequest,
} from '@etcd-ops/bus';
import { EtcdOpsError, retry } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { scopeOfRequest, taskOfRequest } from './restore-request.ts';
import { assertBelowRoots } from './restore-roots.ts';
import type { RestorerSettings } from './settings.ts';
import { assertServed } from './start-deadline.ts';

/** NATS does not answer while its nodes elect a new leader. Retrying saves the caller from repeating the request. */
const ELECTION = { deadlineMs: 6_000, delayMsMax: 500 };

/**
 * Checks and queues a request, and returns its id, under which its outcome is recorded. `signal`: aborted when the time for the answer is
 * over.
 */
export async function acceptRestore(
  request: RestoreRequest,
  context: ServiceContext,
  settings: Pick<RestorerSettings, 'restoreRoots' | 'restorePool'>,
  signal: AbortSignal,
): Promise<RestoreAnswer> {
  const spec = specOf(context, request.cluster);
  const task = await checkedTask(request, context, settings);
  const outcome = await queue(task, { bus: context.ops, ops: context.ops, signal });
  if (outcome !== 'accepted') {
    throw new EtcdOpsError('BUS_FAILED', { message: `The restore of ${spec.name} was not accepted: ${outcome}` });
  }
  const facts = { cluster: spec.name, taskId: task.id, to: task.to, dataDirs: task.dataDirs };
  context.logger.info(facts, 'A restore was requested');
  const { startBefore } = task;
  return { id: task.id, target: task.to, ...(startBefore === undefined ? {} : { startBefore }) };
}

/**
 * Builds the task of a request, so that the caller learns of a refusal at once.
 * @throws EtcdOpsError USAGE, CONFIG_INVALID, TARGET_REFUSED; BUS_UNREACHABLE when no restorer serves the pool.
 */
export async function checkedTask(
  request: RestoreRequest,
  context: ServiceContext,
  { restoreRoots: roots, restorePool }: Pick<RestorerSettings, 'restoreRoots' | 'restorePool'>,
): Promise<RestoreTask> {
  storeOf(specOf(context, request.cluster), request.destination);
  const task = taskOfRequest(request, randomUUID(), context.clock.now());
  // A restorer of another pool has its own roots and checks them itself.
  if (task.pool === 'any') {
    for (const { dataDir, walDir } of task.dataDirs) {
      await assertBelowRoots(dataDir, roots);
      if (walDir !== undefined) await assertBelowRoots(walDir, roots);
    }
  }
  if (task.pool !== restorePool) await assertServed(context.ops, task.pool);
  return task;
}

export async function acceptSnapshot(
  { cluster, kind, id }: SnapshotRequest,
  context: ServiceContext,
  signal: AbortSignal,
): Promise<SnapshotAnswer> {
  const { bus } = context;
  const spec = specOf(context, cluster);
  const base = taskBase(spec, context, id);
  let task: TaskInput;
  if (kind === 'full') {
    task = { ...base, kind, cause: 'request' };
  } else {
    const { lastSequence } = await streamFacts(bus, spec.name);
    if (lastSequence < 1) {
      throw new EtcdOpsError('NOTHING_TO_DO', {
        message: { en: `No event of ${spec.name} was captured yet`, zh: `尚未捕获 ${spec.name} 的任何事件` },
      });
    }
    task = { ...base, kind, cutSequence: lastSequence, cause: 'flush' };
  }
  return { id: task.id, outcome: await queue(task, { bus, ops: context.ops, signal }) };
}

export async function acceptVerify(
  request: VerifyRequest,
  context: ServiceContext,
  signal: AbortSignal,
): Promise<VerifyAnswer> {
  const spec = specOf(context, request.cluster);
  const scope = scopeOfRequest(request);
  const base = taskBase(spec, context, request.id);
  const task: TaskInput = { ...base, kind: 'verify', cause: 'request', depth: request.depth, scope };
  const outcome = await queue(task, { bus: context.bus, ops: context.ops, signal });
  if (outcome === 'accepted') return { id: task.id };
  throw new EtcdOpsError('BUS_FAILED', { message: `Verifying ${spec.name} was not accepted: ${outcome}` });
}

export function specOf({ clusters }: Pick<ServiceContext, 'clusters'>, cluster: string): ClusterSpec {
  const spec = clusters.get(cluster);
  if (spec !== undefined) return spec;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `There is no managed cluster ${JSON.stringify(cluster)}`,
      zh: `没有名为 ${JSON.stringify(cluster)} 的受管集群`,
    },
    remedy: {
      en: "`nats req etcdops.status '{}'` shows the managed clusters.",
      zh: "`nats req etcdops.status '{}'` 可列出受管集群。",
    },
  });
}

function taskBase(spec: ClusterSpec, { clock }: ServiceContext, id: string = randomUUID()) {
  // The id is also the message id: a request is never mistaken for a repetition of another one.
  const createdAt = new Date(clock.now()).toISOString();
  return { version: 1 as const, id, cluster: spec.name, createdAt };
}

/** Recorded before it is queued, so that a returned id can always be looked up. */
async function queue(
  task: TaskInput,
  { bus, ops, signal }: { bus: Bus; ops: Bus; signal: AbortSignal },
): Promise<DispatchOutcome> {
  const { id, kind, cluster, pool = 'any', createdAt: acceptedAt } = task;
  const known = jobs(ops);
  const { startBefore } = kind === 'restore' ? task : {};
  const deadline = startBefore === undefined ? {} : { startBefore };
  const job = { version: 1 as const, id, kind, cluster, pool, acceptedAt, ...deadline };
  const attempt = async (): Promise<DispatchOutcome> => {
    await known.put(jobKey(id), job);
    // A request that was answered with a timeout must not be done later.
    signal.throwIfAborted();
    return await dispatchTask(bus, task);
  };
  const outcome = await retry(attempt, { ...ELECTION, signal });
  // Ids are unique: an earlier attempt queued it, and its answer was lost.
  if (outcome === 'accepted' || outcome === 'duplicate') return 'accepted';
  await known.delete(jobKey(id)).catch(() => false);
  return outcome;
}
