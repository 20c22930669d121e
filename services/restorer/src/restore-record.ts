import { randomUUID } from 'node:crypto';
import {
  dispatchTask,
  failureOf,
  jobKey,
  jobs,
  restoreRequestSchema,
  type Job,
  type RestoreRequest,
  type RestoreTask,
} from '@etcd-ops/bus';
import { retry, stretched } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { ELECTION_RETRY } from './accept-request.ts';
import { MEMBERS_MS_MAX } from './preflight-restore.ts';
import { isAccepted, notQueued } from './read-job.ts';
import { digestOfRequest } from './repeated-restore.ts';
import { usage } from './request-errors.ts';
import type { Fields } from './replies/loose-fields.ts';
import { targetOfRequest } from './restore-request.ts';

/** The time allowed for planning a restore and queueing its task. */
const PLAN_MS_MAX = MEMBERS_MS_MAX + 20_000;

/**
 * Records the job of a restore request, from the request's arrival until its task is queued. Without this record, `etcdops.job` would
 * report the previous restore instead of a request that is still being planned, or that was refused.
 *
 * Two instances of this service may plan a request with the same id at once. The record is therefore written by compare-and-set. It is
 * overwritten unconditionally only after a task has been queued.
 */
export class RestoreRecord {
  readonly #context: ServiceContext;
  readonly #job: Job;
  /** The KV revision of the job's record, or undefined until this object has written it or taken it over. */
  #recordRevision: number | undefined;
  #queueBeforeMs = 0;

  constructor(
    { id = randomUUID(), cluster, pool = 'any' }: Pick<RestoreRequest, 'id' | 'cluster' | 'pool'>,
    context: ServiceContext,
  ) {
    this.#context = context;
    this.#job = {
      version: 1,
      id,
      kind: 'restore',
      cluster,
      pool,
      acceptedAt: new Date(context.clock.now()).toISOString(),
    };
  }

  get id(): string {
    return this.#job.id;
  }

  /**
   * Records that the request is being planned. It replaces the record of an earlier request with this id whose task was never queued.
   * @throws EtcdOpsError USAGE if the request names more than one point in time.
   */
  async begin(request: RestoreRequest, zone: string | undefined, signal: AbortSignal): Promise<void> {
    if (request.id !== undefined) {
      const earlier = await jobs(this.#context.ops).get(jobKey(this.id));
      if (!(await isAccepted(request, this.#context, signal))) this.#recordRevision = earlier?.revision;
      this.#job.request = { target: targetOfRequest(request), digest: digestOfRequest(request) };
    }
    if (zone !== undefined) this.#job.zone = zone;
    await this.renew(signal);
  }

  /** Extends the job's planning deadline, to allow another planning attempt. */
  async renew(signal: AbortSignal): Promise<void> {
    // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- Other restorers read this expiry date.
    this.#queueBeforeMs = this.#context.clock.now() + stretched(PLAN_MS_MAX);
    const queueBefore = new Date(this.#queueBeforeMs).toISOString();
    await retry(() => this.#write({ queueBefore }), { ...ELECTION_RETRY, signal });
  }

  /** Queues the task. Each restore has its own NATS subject, so a task that is already there comes from the same request. */
  async queue(task: RestoreTask, signal: AbortSignal): Promise<void> {
    const { ops, clock, logger } = this.#context;
    const dispatch = async (): Promise<unknown> => {
      // The task must not be queued if the client has already received a timeout error, or if the job is shown as failed.
      signal.throwIfAborted();
      if (clock.now() > this.#queueBeforeMs) throw notQueued();
      return await dispatchTask(ops, task);
    };
    await retry(dispatch, { ...ELECTION_RETRY, signal });
    const { id, startBefore } = task;
    // The task is queued, and determines the job's state from now on. A failure to update the record must not be reported as a refusal.
    await jobs(ops)
      .put(jobKey(id), { ...this.#job, ...(startBefore && { startBefore }) })
      .catch((error: unknown) => logger.warn('request-failed', { endpoint: 'restore', error }));
  }

  /** Records why no task was queued. If NATS is unreachable, the job fails when its planning deadline passes. */
  async refuse(error: unknown, signal?: AbortSignal): Promise<void> {
    const refusal = failureOf(signal?.aborted === true ? notQueued() : error);
    await this.#write({ refusal }).catch(() => undefined);
  }

  async #write(state: Pick<Job, 'queueBefore' | 'refusal'>): Promise<void> {
    const [records, key, job] = [jobs(this.#context.ops), jobKey(this.id), { ...this.#job, ...state }];
    const written =
      this.#recordRevision === undefined ? records.create(key, job) : records.update(key, job, this.#recordRevision);
    // A write that loses the race returns no revision, and leaves the other instance's record in place.
    this.#recordRevision = (await written) ?? this.#recordRevision;
  }
}

/**
 * Records a request that was refused before planning, if it refers to a managed cluster. The record gets a new id if the request's id
 * belongs to another job.
 * @param fields The fields of the request, which may be invalid.
 */
export async function recordRefusal(
  fields: Fields | undefined,
  message: string,
  context: ServiceContext,
): Promise<void> {
  const cluster = fields?.['cluster'];
  if (typeof cluster !== 'string' || context.clusters.get(cluster) === undefined) return;
  const requestedId = restoreRequestSchema.shape.id.safeParse(fields?.['id']).data;
  const isIdFree = requestedId !== undefined && (await jobs(context.ops).get(jobKey(requestedId))) === undefined;
  await new RestoreRecord({ cluster, ...(isIdFree && { id: requestedId }) }, context).refuse(
    usage({ en: message, zh: message }),
  );
}
