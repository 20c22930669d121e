import { z } from 'zod';
import { failureSchema } from '../failure.ts';
import { progressSchema } from '../tasks/progress.ts';
import { isoTimeSchema, nameSchema } from '../tasks/task-base.ts';
import { waitingForSchema } from '../tasks/waiting-for.ts';

/** `etcdops.job` returns the state of a request, by the id from its answer or by its cluster. */
export const jobRequestSchema = z.strictObject({
  id: nameSchema.exactOptional(),
  cluster: nameSchema.exactOptional(),
  kind: z.enum(['restore', 'full', 'delta', 'verify']).exactOptional(),
});
export type JobRequest = z.infer<typeof jobRequestSchema>;

/** `etcdops.cancel` takes only an id, because the newest job of a cluster may be somebody else's. It answers like `etcdops.job`. */
export const cancelRequestSchema = z.strictObject({ id: nameSchema });

export const jobAnswerSchema = z.object({
  id: nameSchema,
  kind: nameSchema,
  cluster: nameSchema,
  acceptedAt: isoTimeSchema,
  /**
   * waiting: in the queue, no progress reported yet. running: a worker reported progress. retrying: an attempt failed, another will follow.
   * done, failed: finished. unknown: neither in the queue nor on record any more.
   */
  state: z.enum(['waiting', 'running', 'retrying', 'done', 'failed', 'unknown']),
  /** The host of the worker, once it has begun. The directories of a restore are there. */
  host: z.string().exactOptional(),
  /** Failed attempts so far. */
  attempts: z.number().int().min(0),
  waitingFor: waitingForSchema.exactOptional(),
  /** Set until the worker has ended a cancelled job. Its state is then `failed`, with the code CANCELLED. */
  cancelRequestedAt: isoTimeSchema.exactOptional(),
  /** The latest progress report. */
  progress: progressSchema.exactOptional(),
  finishedAt: isoTimeSchema.exactOptional(),
  /** Facts that depend on the kind: revisions, bytes, directories. */
  summary: z.record(z.string(), z.unknown()).exactOptional(),
  failure: failureSchema.exactOptional(),
  /** The zone in which the time of a restore was typed. */
  zone: z.string().exactOptional(),
  /** For a request by cluster: its other recent jobs, restores first. */
  others: z
    .array(z.object({ id: nameSchema, kind: nameSchema, acceptedAt: isoTimeSchema, state: z.string() }))
    .exactOptional(),
});
export type JobAnswer = z.infer<typeof jobAnswerSchema>;
