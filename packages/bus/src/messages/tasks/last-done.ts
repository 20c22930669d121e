import { z } from 'zod';
import { isoTimeSchema, nameSchema, rawSummarySchema } from './task-base.ts';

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
  summary: rawSummarySchema,
});
export type LastDone = z.infer<typeof lastDoneSchema>;
