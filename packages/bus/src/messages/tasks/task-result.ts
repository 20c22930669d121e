import { z } from 'zod';
import { failureSchema } from '../failure.ts';
import { isoTimeSchema, nameSchema, rawSummarySchema } from './task-base.ts';

/** An entry of the task history. It records what a task changed, a permanent failure, or the first success after such a failure. */
export const taskResultSchema = z.object({
  version: z.literal(1),
  taskId: nameSchema,
  kind: nameSchema,
  cluster: nameSchema,
  cause: z.string().max(256).exactOptional(),
  tick: isoTimeSchema.exactOptional(),
  startedAt: isoTimeSchema,
  finishedAt: isoTimeSchema,
  attempt: z.number().int().min(1),
  ok: z.boolean(),
  /** Details that depend on the kind of task, such as the keys written, revisions and bytes. */
  summary: rawSummarySchema,
  failure: failureSchema.exactOptional(),
  /** Name of the process that ran the task. */
  worker: z.string().max(256),
});
export type TaskResult = z.infer<typeof taskResultSchema>;
