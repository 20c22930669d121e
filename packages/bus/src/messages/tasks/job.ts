import { z } from 'zod';
import { failureSchema } from '../failure.ts';
import { restoreTargetSchema } from '../restore-target.ts';
import { isoTimeSchema, nameSchema } from './task-base.ts';

/** The record of an API request. It is kept for a week, so that the request's task and result can be found. */
export const jobSchema = z.object({
  version: z.literal(1),
  id: nameSchema,
  kind: nameSchema,
  cluster: nameSchema,
  pool: nameSchema,
  acceptedAt: isoTimeSchema,
  /** For a restore, the time at which the job expires if no restore service in the requested worker pool has become available. */
  startBefore: isoTimeSchema.exactOptional(),
  /** For a restore to a time: the name or offset of the time zone in which the user entered the time. */
  zone: z.string().exactOptional(),
  /**
   * For a restore that is being planned: the deadline for queueing the restore task. If planning takes longer, the task is never queued.
   */
  queueBefore: isoTimeSchema.exactOptional(),
  /** Why a restore request was refused, if that happened before a task was queued. */
  refusal: failureSchema.exactOptional(),
  /** For a restore with a client-supplied id: the resolved point in time, and a digest that identifies a retry of the same request. */
  request: z.object({ target: restoreTargetSchema, digest: z.string() }).exactOptional(),
});
export type Job = z.infer<typeof jobSchema>;
