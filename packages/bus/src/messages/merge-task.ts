import { z } from 'zod';
import { taskBaseShape } from './task-base.ts';

/** Merges the small deltas of past windows. */
export const mergeTaskSchema = z.object({
  ...taskBaseShape,
  kind: z.literal('merge'),
  cause: z.enum(['schedule', 'request']),
  /** Instead, merges the newest full and its deltas into an interim full. A restorer of 0.2 ignores this, and reports no `base`. */
  interim: z.literal(true).exactOptional(),
});
export type MergeTask = z.infer<typeof mergeTaskSchema>;
