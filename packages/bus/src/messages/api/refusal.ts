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
 * Describes why a request failed. The console and the operator show `message` and `remedy` to users who may have access to only some
 * clusters, so these fields must not name any other cluster than the requested one. Only the fields `clusters` and `correction` may name
 * other clusters, because no release shows these two fields to such users.
 */
export const refusalSchema = z.object({
  code: z.string(),
  message: z.string(),
  remedy: z.string().exactOptional(),
  /** The first known cluster names, if the request does not name a known cluster. */
  clusters: z.array(z.string()).exactOptional(),
  /** How many names `clusters` leaves out. */
  moreClusters: z.int().exactOptional(),
  correction: correctionSchema.exactOptional(),
  /** The validation errors, each with the path of the invalid field. */
  issues: z.array(z.object({ path: z.string(), message: z.string() })).exactOptional(),
});
export type Refusal = z.infer<typeof refusalSchema>;
