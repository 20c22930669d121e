import { z } from 'zod';
import { failureSchema } from '../failure.ts';
import { progressSchema } from '../tasks/progress.ts';
import { isoTimeSchema, nameSchema, rawSummarySchema } from '../tasks/task-base.ts';
import { waitingForSchema } from '../tasks/waiting-for.ts';

/** `etcdops.job`: returns the state of a job. The job is selected by its id or by its cluster. */
export const jobRequestSchema = z.strictObject({
  id: nameSchema.exactOptional(),
  cluster: nameSchema.exactOptional(),
  kind: z.enum(['restore', 'full', 'delta', 'verify']).exactOptional(),
});
export type JobRequest = z.infer<typeof jobRequestSchema>;

/**
 * `etcdops.cancel`: cancels a job, and answers like `etcdops.job`. A job can be selected only by its id, and not by its cluster, because
 * the newest job of a cluster may belong to another user.
 */
export const cancelRequestSchema = z.strictObject({ id: nameSchema });

export const jobAnswerSchema = z.object({
  id: nameSchema,
  kind: nameSchema,
  cluster: nameSchema,
  acceptedAt: isoTimeSchema,
  /**
   * The state of the job:
   * - `waiting`: it is queued, and no progress was reported yet.
   * - `running`: a worker has reported progress.
   * - `retrying`: an attempt failed, and another will follow.
   * - `done` or `failed`: it has finished.
   * - `unknown`: it is not in the queue, and there is no record of it any more.
   */
  state: z.enum(['waiting', 'running', 'retrying', 'done', 'failed', 'unknown']),
  /** The host of the worker, once the job has started. A restore writes its directories on this host. */
  host: z.string().exactOptional(),
  /** Failed attempts so far. */
  attempts: z.number().int().min(0),
  waitingFor: waitingForSchema.exactOptional(),
  /**
   * Set from the time the job is cancelled until the worker has stopped it. The job's state then becomes `failed`, with the code CANCELLED.
   */
  cancelRequestedAt: isoTimeSchema.exactOptional(),
  /** The latest progress report. */
  progress: progressSchema.exactOptional(),
  finishedAt: isoTimeSchema.exactOptional(),
  /** The warnings of the result, as in `summary`. */
  warnings: z.array(z.string()).exactOptional(),
  /** Details that depend on the kind of job, such as revisions, bytes and directories. */
  summary: rawSummarySchema.exactOptional(),
  failure: failureSchema.exactOptional(),
  /** The time zone in which the user entered the time of a restore. */
  zone: z.string().exactOptional(),
  /** If the job was selected by cluster: the cluster's other recent jobs, restores first. */
  others: z
    .array(z.object({ id: nameSchema, kind: nameSchema, acceptedAt: isoTimeSchema, state: z.string() }))
    .exactOptional(),
});
export type JobAnswer = z.infer<typeof jobAnswerSchema>;
