import { z } from 'zod';
import { taskBaseShape } from './task-base.ts';

/** Uploads the events of a cluster's event stream, up to a given sequence, as one delta. */
export const deltaTaskSchema = z.object({
  ...taskBaseShape,
  kind: z.literal('delta'),
  /** The last sequence of the event stream that the delta includes. If the task starts late, the delta also includes newer messages. */
  cutSequence: z.number().int().min(1).max(Number.MAX_SAFE_INTEGER),
  cause: z.enum(['period', 'bytes', 'flush']),
});
export type DeltaTask = z.infer<typeof deltaTaskSchema>;
