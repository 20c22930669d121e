import { z } from 'zod';
import { nameSchema } from '../tasks/task-base.ts';

/** `etcdops.snapshot`: takes a full snapshot now, or uploads the backlog as a delta. */
export const snapshotRequestSchema = z.strictObject({
  cluster: nameSchema,
  kind: z.enum(['full', 'delta']).default('full'),
  /** Disables I/O throttling, because a recovery is waiting for this full snapshot. */
  urgent: z.literal(true).exactOptional(),
  /** An idempotency key: a request that is retried with the same id runs only once. By default a new id is generated. */
  id: z.uuid().exactOptional(),
});
export type SnapshotRequest = z.infer<typeof snapshotRequestSchema>;

export const snapshotAnswerSchema = z.object({ id: nameSchema, outcome: z.enum(['accepted', 'busy', 'duplicate']) });
export type SnapshotAnswer = z.infer<typeof snapshotAnswerSchema>;
