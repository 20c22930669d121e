import { z } from 'zod';
import { isoTimeSchema, revisionSchema, taskBaseShape } from './task-base.ts';

/** Takes a full snapshot. */
export const fullTaskSchema = z.object({
  ...taskBaseShape,
  kind: z.literal('full'),
  cause: z.enum(['schedule', 'first', 'request', 'gap', 'fork', 'delta-bytes', 'auth-change', 'catch-up', 'proof']),
  /**
   * The last captured revision. It is set for a `catch-up` snapshot, which recovers changes that the watcher missed. The changes after this
   * revision are extracted from the snapshot and uploaded as deltas, unless etcd has already compacted beyond this revision.
   */
  after: revisionSchema.exactOptional(),
  /**
   * Set if the snapshot ends a pause of the capture. The pause began `after` this revision. `from` is the last time at which etcd is known
   * to have had no later revision.
   */
  pause: z.object({ after: revisionSchema, from: isoTimeSchema.exactOptional() }).exactOptional(),
  /**
   * Set if the full snapshot is taken only so that a restore needs fewer deltas. The snapshot is then marked as `interim` in its manifest.
   */
  interim: z.literal(true).exactOptional(),
  /** Disables I/O throttling, because a recovery is waiting for this full snapshot. */
  urgent: z.literal(true).exactOptional(),
});
export type FullTask = z.infer<typeof fullTaskSchema>;
