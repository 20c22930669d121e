import { z } from 'zod';
import { revisionSchema, taskBaseShape } from './task-base.ts';

/** Takes a full snapshot. */
export const fullTaskSchema = z.object({
  ...taskBaseShape,
  kind: z.literal('full'),
  cause: z.enum(['schedule', 'first', 'request', 'gap', 'fork', 'delta-bytes', 'auth-change', 'catch-up', 'proof']),
  /**
   * For a `catch-up`: the last captured revision L. Later rows also become deltas, extracted from the snapshot, if the snapshot is not
   * compacted beyond L.
   */
  after: revisionSchema.exactOptional(),
  /** The full only shortens a long chain, and its manifest says so. */
  interim: z.literal(true).exactOptional(),
  /** A recovery waits for the full, so it is not paced. */
  urgent: z.literal(true).exactOptional(),
});
export type FullTask = z.infer<typeof fullTaskSchema>;
