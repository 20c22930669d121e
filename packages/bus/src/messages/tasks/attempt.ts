import { z } from 'zod';
import { failureSchema } from '../failure.ts';
import { isoTimeSchema, nameSchema } from './task-base.ts';
import { waitingForSchema } from './waiting-for.ts';

/**
 * The stored count of a task's failed attempts. JetStream's own delivery count cannot be used, because it decreases when a server is
 * killed.
 */
export const attemptSchema = z.object({
  version: z.literal(1),
  taskId: nameSchema,
  /** Number of attempts that failed, or whose worker disappeared. */
  attempts: z.number().int().min(0),
  /**
   * How often NATS delivered the task without the task being attempted. Either the task had to wait, or the worker was shutting down and
   * returned the task to the queue. These deliveries do not count as attempts.
   */
  released: z.number().int().min(0),
  failure: failureSchema.exactOptional(),
  /** When the current series of failures began, for this cluster and this kind of task. */
  failingSince: isoTimeSchema.exactOptional(),
  waitingFor: waitingForSchema.exactOptional(),
  updatedAt: isoTimeSchema,
});
export type Attempt = z.infer<typeof attemptSchema>;
