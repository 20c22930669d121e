import { z } from 'zod';
import { failureSchema } from '../failure.ts';
import { isoTimeSchema } from './task-base.ts';

/** A task that was given up, so that its subject is free again. */
export const deadLetterSchema = z.object({
  version: z.literal(1),
  /** The original task; for an undecodable one, its first bytes as text. */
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
