import { z } from 'zod';
import { nameSchema } from '../tasks/task-base.ts';

/** `etcdops.snapshot`: takes a full now, or flushes the waiting events into a delta. */
export const snapshotRequestSchema = z.strictObject({
  cluster: nameSchema,
  kind: z.enum(['full', 'delta']).default('full'),
  /** A recovery waits for the full, so it is not paced. */
  urgent: z.literal(true).exactOptional(),
  /** Chosen by a client that may repeat the request, so that it is done once; default: a new one. */
  id: z.uuid().exactOptional(),
});
export type SnapshotRequest = z.infer<typeof snapshotRequestSchema>;

export const snapshotAnswerSchema = z.object({ id: nameSchema, outcome: z.enum(['accepted', 'busy', 'duplicate']) });
export type SnapshotAnswer = z.infer<typeof snapshotAnswerSchema>;
