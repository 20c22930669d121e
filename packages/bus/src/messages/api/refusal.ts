import { z } from 'zod';

/** A corrected request that the user can send instead of the rejected request. */
const correctionSchema = z.object({
  /** Describes every difference from the rejected request. */
  note: z.string(),
  command: z.string(),
  subject: z.string(),
  request: z.record(z.string(), z.unknown()),
});
export type Correction = z.infer<typeof correctionSchema>;

/**
 * Describes why a request failed. The console and the Kubernetes operator show `message` and `remedy` to users who may have access to only
 * some clusters. These two fields must therefore name only the requested cluster. The fields `clusters` and `correction` may name other
 * clusters, because no release shows those fields to users with limited access.
 */
export const refusalSchema = z.object({
  code: z.string(),
  message: z.string(),
  remedy: z.string().exactOptional(),
  /** If the request does not name a known cluster, this lists the names of known clusters. A long list is truncated. */
  clusters: z.array(z.string()).exactOptional(),
  /** How many names `clusters` leaves out. */
  moreClusters: z.int().exactOptional(),
  correction: correctionSchema.exactOptional(),
  /**
   * If the state at the requested time is unknown, or the backups have diverged histories, these are the states to choose from, each with
   * the request that restores it. `snapshot` selects the state of one history.
   */
  choices: z
    .array(
      correctionSchema
        .partial()
        .extend({ note: z.string(), timeline: z.int(), revision: z.int(), snapshot: z.string().exactOptional() }),
    )
    .exactOptional(),
  /** The validation errors, each with the path of the invalid field. */
  issues: z.array(z.object({ path: z.string(), message: z.string() })).exactOptional(),
});
export type Refusal = z.infer<typeof refusalSchema>;
