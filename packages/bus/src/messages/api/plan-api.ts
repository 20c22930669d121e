import { z } from 'zod';
import { restoreRequestSchema } from './restore-api.ts';
import { restoreChosenShape } from '../restore-chosen.ts';
import { nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';
import { warningsShape } from '../warnings-shape.ts';

/**
 * `etcdops.plan`: a dry run that returns what a restore would download and which settings it would choose. It takes the same request as
 * `etcdops.restore`, and checks the directories if any are given.
 */
export const planRequestSchema = restoreRequestSchema;
/** A plan or restore request as programs send it, with a numeric revision. */
export type PlanRequest = z.infer<typeof planRequestSchema> & { revision?: number };

export const planAnswerSchema = z.object({
  cluster: nameSchema,
  timeline: timelineSchema,
  revision: revisionSchema,
  /** The object key of the full snapshot that the restore starts from. */
  full: z.string(),
  /** True if the full snapshot is newer than the requested revision. The restore then drops the snapshot's changes after that revision. */
  cutFull: z.boolean(),
  deltas: z.array(z.string()),
  bytesToFetch: z.number().int().min(0),
  /**
   * The host whose directories were checked. The restore itself may run on any other host whose restore service is in the same worker pool.
   */
  host: z.string().exactOptional(),
  expectedDbBytes: z.number().int().min(0),
  /** The members of the restored cluster. The field is absent if the request has neither directories nor `allMembers`. */
  initialCluster: z.string().exactOptional(),
  /**
   * A note that mentions another restore of this cluster from the last hour. The user may not know about that restore, because the client
   * may have timed out before it received the reply.
   */
  earlier: z.string().exactOptional(),
  ...restoreChosenShape,
  ...warningsShape,
});
export type PlanAnswer = z.infer<typeof planAnswerSchema>;
