import { z } from 'zod';
import { revisionSchema, taskBaseShape, timelineSchema } from './task-base.ts';

/**
 * Verifies a cluster's backups, chain by chain. `quick` checks names and sizes, and `read` reads every byte. `prove` runs a test restore in
 * a temporary directory, hashes the database, and records the result in the repository.
 */
export const verifyTaskSchema = z.object({
  ...taskBaseShape,
  kind: z.literal('verify'),
  cause: z.enum(['schedule', 'request']),
  depth: z.enum(['quick', 'read', 'prove']),
  /**
   * The chains to verify: those needed to restore the newest state, all chains, the chain of one full snapshot, or the chain that restores
   * a given revision.
   */
  scope: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('newest') }),
    z.object({ kind: z.literal('all'), timeline: timelineSchema.exactOptional() }),
    z.object({ kind: z.literal('snapshot'), key: z.string().min(1).max(1_000) }),
    z.object({ kind: z.literal('revision'), revision: revisionSchema, timeline: timelineSchema.exactOptional() }),
  ]),
});
export type VerifyTask = z.infer<typeof verifyTaskSchema>;
