import { z } from 'zod';
import { nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';

/**
 * `etcdops.verify`: verifies backups at one of three levels. `quick` checks names and sizes, `read` reads every byte, and `prove` runs a
 * test restore and hashes the result. Without `revision`, `snapshot` or `all`, the request verifies only the full snapshots and deltas that
 * are needed to restore the newest state.
 */
export const verifyRequestSchema = z.strictObject({
  cluster: nameSchema,
  depth: z.enum(['quick', 'read', 'prove']).default('prove'),
  revision: revisionSchema.min(1).exactOptional(),
  snapshot: z.string().min(1).max(1_000).exactOptional(),
  all: z.literal(true).exactOptional(),
  timeline: timelineSchema.exactOptional(),
  /** An idempotency key: a request that is retried with the same id runs only once. By default a new id is generated. */
  id: z.uuid().exactOptional(),
});
export type VerifyRequest = z.infer<typeof verifyRequestSchema>;

/** The reply is sent immediately. `etcdops.job` returns the result later. */
export const verifyAnswerSchema = z.object({ id: nameSchema });
export type VerifyAnswer = z.infer<typeof verifyAnswerSchema>;
