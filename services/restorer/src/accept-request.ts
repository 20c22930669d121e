import { randomUUID } from 'node:crypto';
import {
  dispatchTask,
  jobKey,
  jobs,
  streamFacts,
  type Bus,
  type ClusterSpec,
  type DispatchOutcome,
  type SnapshotAnswer,
  type SnapshotRequest,
  type TaskInput,
  type VerifyAnswer,
  type VerifyRequest,
} from '@etcd-ops/bus';
import { EtcdOpsError, retry } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { scopeOfRequest } from './restore-request.ts';

/** Retry settings that outlast a NATS leader election, so that the client does not have to repeat its request. */
export const ELECTION_RETRY = { deadlineMs: 6_000, delayMsMax: 500 };

/** Handles `etcdops.snapshot`, which queues either a full snapshot or a delta of all events captured so far. */
export async function acceptSnapshot(
  { cluster, kind, urgent, id }: SnapshotRequest,
  context: ServiceContext,
  signal: AbortSignal,
): Promise<SnapshotAnswer> {
  const { bus } = context;
  const spec = specOf(context, cluster);
  const base = taskBase(spec, context, id);
  let task: TaskInput;
  if (kind === 'full') {
    task = { ...base, kind, cause: 'request', ...(urgent && { urgent }) };
  } else {
    const { lastSequence } = await streamFacts(bus, spec.name);
    // A delta task names the stream's sequence number up to which it uploads, and an empty stream has none.
    if (lastSequence < 1) {
      throw new EtcdOpsError('NOTHING_TO_DO', {
        message: { en: `No changes of ${spec.name} have been captured yet`, zh: `尚未捕获 ${spec.name} 的任何变更` },
      });
    }
    task = { ...base, kind, cutSequence: lastSequence, cause: 'flush' };
  }
  return { id: task.id, outcome: await queue(task, { bus, ops: context.ops, signal }) };
}

/** Handles `etcdops.verify`: queues a verification, and returns the id of its job. */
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
  throw new EtcdOpsError('BUS_FAILED', { message: `The verification of ${spec.name} could not be queued: ${outcome}` });
}

export function specOf({ clusters }: Pick<ServiceContext, 'clusters'>, cluster: string): ClusterSpec {
  const spec = clusters.get(cluster);
  if (spec !== undefined) return spec;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `There is no managed cluster ${JSON.stringify(cluster)}`,
      zh: `没有名为 ${JSON.stringify(cluster)} 的受管集群`,
    },
    // The console and the Kubernetes operator show this text to their users, so it must not reveal the names of other clusters.
    remedy: {
      en: 'Check the cluster name. `etcd-ops status` shows the managed clusters.',
      zh: '请检查名称。`etcd-ops status` 可列出受管集群。',
    },
  });
}

function taskBase(spec: ClusterSpec, { clock }: ServiceContext, id: string = randomUUID()) {
  // The task id is also the NATS message id, so NATS never drops a request as a duplicate of a different request.
  const createdAt = new Date(clock.now()).toISOString();
  return { version: 1 as const, id, cluster: spec.name, createdAt };
}

/** Queues a task on `bus`. It first records the job on `ops`, so that a client can always look up the job id that it receives. */
export async function queue(
  task: TaskInput,
  { bus, ops, signal }: { bus: Bus; ops: Bus; signal: AbortSignal },
): Promise<DispatchOutcome> {
  const { id, kind, cluster, pool = 'any', createdAt: acceptedAt } = task;
  const jobRecords = jobs(ops);
  const job = { version: 1 as const, id, kind, cluster, pool, acceptedAt };
  const attempt = async (): Promise<DispatchOutcome> => {
    await jobRecords.put(jobKey(id), job);
    // If the client has already received a timeout error, the task must not be queued.
    signal.throwIfAborted();
    return await dispatchTask(bus, task);
  };
  const outcome = await retry(attempt, { ...ELECTION_RETRY, signal });
  // Ids are unique, so a duplicate means that an earlier attempt queued this task, and that its acknowledgement was lost.
  if (outcome === 'accepted' || outcome === 'duplicate') return 'accepted';
  // The task was not queued, so its job must not remain.
  await jobRecords.delete(jobKey(id)).catch(() => false);
  return outcome;
}
