import { z } from 'zod';
import { restoreRequestSchema } from './restore-api.ts';
import { restoreChosenShape } from '../restore-chosen.ts';
import { nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';
import { warningsShape } from '../warnings-shape.ts';

/**
 * `etcdops.plan`: returns what a restore would fetch and choose, without doing it. Takes the same request as the restore; directories are
 * checked if given.
 */
export const planRequestSchema = restoreRequestSchema;
/** A request as programs send it, to either subject: its revision is a number. */
export type PlanRequest = z.infer<typeof planRequestSchema> & { revision?: number };

export const planAnswerSchema = z.object({
  cluster: nameSchema,
  timeline: timelineSchema,
  revision: revisionSchema,
  /** The object key of the full snapshot that the restore starts from. */
  full: z.string(),
  /** True if that snapshot is newer than the wanted revision, so that its later changes are dropped. */
  cutFull: z.boolean(),
  deltas: z.array(z.string()),
  bytesToFetch: z.number().int().min(0),
  /** The host whose directories were checked. The restore may run on another host of its pool. */
  host: z.string().exactOptional(),
  expectedDbBytes: z.number().int().min(0),
  /** The members of the restored cluster; absent where the request names neither directories nor `allMembers`. */
  initialCluster: z.string().exactOptional(),
  /** Names another restore of the cluster from the last hour, whose reply may have come too late. */
  earlier: z.string().exactOptional(),
  ...restoreChosenShape,
  ...warningsShape,
});
export type PlanAnswer = z.infer<typeof planAnswerSchema>;
