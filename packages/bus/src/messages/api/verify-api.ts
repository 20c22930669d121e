import { z } from 'zod';
import { nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';

/**
 * `etcdops.verify`: `quick` checks names and sizes, `read` reads every byte, `prove` rebuilds what a restore would build and hashes it.
 * Without revision, snapshot or all, it covers the chains that a restore of the newest state uses.
 */
export const verifyRequestSchema = z.strictObject({
  cluster: nameSchema,
  depth: z.enum(['quick', 'read', 'prove']).default('prove'),
  revision: revisionSchema.min(1).exactOptional(),
  snapshot: z.string().min(1).max(1_000).exactOptional(),
  all: z.literal(true).exactOptional(),
  timeline: timelineSchema.exactOptional(),
  /** Chosen by a client that may repeat the request, so that it is done once; default: a new one. */
  id: z.uuid().exactOptional(),
});
export type VerifyRequest = z.infer<typeof verifyRequestSchema>;

/** Sent at once; `etcdops.job` returns the result. */
export const verifyAnswerSchema = z.object({ id: nameSchema });
export type VerifyAnswer = z.infer<typeof verifyAnswerSchema>;
