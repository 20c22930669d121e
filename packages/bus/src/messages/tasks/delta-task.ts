import { z } from 'zod';
import { taskBaseShape } from './task-base.ts';

/** Uploads the events of a cluster's event stream, up to a given sequence, as one delta. */
export const deltaTaskSchema = z.object({
  ...taskBaseShape,
  kind: z.literal('delta'),
  /** Last stream sequence to include. A task that starts late also includes what has arrived since. */
  cutSequence: z.number().int().min(1).max(Number.MAX_SAFE_INTEGER),
  cause: z.enum(['period', 'bytes', 'flush']),
});
export type DeltaTask = z.infer<typeof deltaTaskSchema>;
