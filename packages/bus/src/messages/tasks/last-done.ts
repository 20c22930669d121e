import { z } from 'zod';
import { failureSchema } from '../failure.ts';
import { isoTimeSchema, nameSchema, rawSummarySchema } from './task-base.ts';

/** How long, and how many, failed restores stay listed after a later restore has finished. */
export const EARLIER_FAILURES = { ageMsMax: 24 * 3_600_000, countMax: 10 };
export const earlierFailuresSchema = z.array(failureSchema.extend({ at: isoTimeSchema }));

/**
 * The last finished task of a kind for a cluster. This record ensures that each tick happens once, even if the queue redelivers the task.
 */
export const lastDoneSchema = z.object({
  version: z.literal(1),
  taskId: nameSchema,
  /** The newest tick whose task has finished. An unscheduled task leaves it unchanged. */
  tick: isoTimeSchema.exactOptional(),
  finishedAt: isoTimeSchema,
  ok: z.boolean(),
  /** When the current series of failures began, for this kind of task. */
  failingSince: isoTimeSchema.exactOptional(),
  /** The restores that failed before this one, newest first. Each restore has its own target, so a later success does not resolve them. */
  earlierFailures: earlierFailuresSchema.exactOptional(),
  summary: rawSummarySchema,
});
export type LastDone = z.infer<typeof lastDoneSchema>;
