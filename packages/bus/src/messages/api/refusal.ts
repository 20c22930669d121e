import { z } from 'zod';

/** The request to send in place of a refused one. */
const correctionSchema = z.object({
  /** Names every difference from the refused request. */
  note: z.string(),
  command: z.string(),
  subject: z.string(),
  request: z.record(z.string(), z.unknown()),
});
export type Correction = z.infer<typeof correctionSchema>;

/**
 * Why a request failed. The console and the operator pass `message` and `remedy` on to users who may know only some clusters. So only
 * `clusters` and `correction`, which no release passes on, may name another cluster than the request does.
 */
export const refusalSchema = z.object({
  code: z.string(),
  message: z.string(),
  remedy: z.string().exactOptional(),
  /** The first known names, if the request has none of them. */
  clusters: z.array(z.string()).exactOptional(),
  /** How many names `clusters` leaves out. */
  moreClusters: z.int().exactOptional(),
  correction: correctionSchema.exactOptional(),
  /** What is wrong with which field of the request. */
  issues: z.array(z.object({ path: z.string(), message: z.string() })).exactOptional(),
});
export type Refusal = z.infer<typeof refusalSchema>;
