import { z } from 'zod';
import { isoTimeSchema, nameSchema } from './task-base.ts';

/** The last finished task of a kind for a cluster. It makes each tick run once, even if the queue repeats the task. */
export const lastDoneSchema = z.object({
  version: z.literal(1),
  taskId: nameSchema,
  /** The newest tick that is done; kept when a task without a tick follows. */
  tick: isoTimeSchema.exactOptional(),
  finishedAt: isoTimeSchema,
  ok: z.boolean(),
  /** When this kind of task first failed after its last success. */
  failingSince: isoTimeSchema.exactOptional(),
  summary: z.record(z.string(), z.unknown()),
});
export type LastDone = z.infer<typeof lastDoneSchema>;
