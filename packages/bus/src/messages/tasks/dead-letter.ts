import { z } from 'zod';
import { failureSchema } from '../failure.ts';
import { isoTimeSchema } from './task-base.ts';

/**
 * A dead letter: a task that failed permanently and was removed from the queue, so that the next task of the same kind and cluster can be
 * queued.
 */
export const deadLetterSchema = z.object({
  version: z.literal(1),
  /** The original task. If the task cannot be decoded, this is its first bytes as text. */
  task: z.unknown(),
  subject: z.string().max(1024),
  /** Sequence of the task in the work queue. */
  sequence: z.number().int().min(1),
  attempts: z.number().int().min(0),
  cause: failureSchema,
  deadAt: isoTimeSchema,
  worker: z.string().max(256),
});
export type DeadLetter = z.infer<typeof deadLetterSchema>;
