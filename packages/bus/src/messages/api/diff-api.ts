import { z } from 'zod';
import { comparedSideSchema, continuesSchema, keysShape, keyTextSchema, pageShape, valueSchema } from './read-api.ts';
import { nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';
import { optionalWarningsShape } from '../warnings-shape.ts';

/** A point in time, given as a timestamp, a revision, `latest`, or `184467@2` for a revision in timeline 2. */
const momentTextSchema = z.string().min(1).max(64);

/** `etcdops.diff`: returns the keys that were created, changed and deleted between two points in time. */
export const diffRequestSchema = z.strictObject({
  cluster: nameSchema,
  from: momentTextSchema,
  /** The later point in time. The default is `latest`. */
  to: momentTextSchema.exactOptional(),
  ...keysShape,
  timeline: timelineSchema.exactOptional(),
  allowOlder: z.boolean().exactOptional(),
  destination: nameSchema.exactOptional(),
  /** Also returns the old and new values. */
  values: z.boolean().exactOptional(),
});
export type DiffRequest = z.infer<typeof diffRequestSchema>;

export const diffAnswerSchema = z.object({
  read: z.literal('diff'),
  ...optionalWarningsShape,
  /** Describes the two points in time that are compared. Only the first page of the reply has these fields. */
  from: comparedSideSchema.exactOptional(),
  to: comparedSideSchema.exactOptional(),
  /** The same fields as in `etcd-ops diff -o json`, in the order of the keys. */
  changes: z.array(
    z.object({
      key: keyTextSchema,
      change: z.enum(['created', 'changed', 'deleted']),
      revision: revisionSchema.exactOptional(),
      /**
       * Set if a restore has undone the change, so that `latest` does not include it. The value identifies the timeline before that
       * restore.
       */
      timeline: timelineSchema.exactOptional(),
      bytes: z.number().int().min(0),
      before: valueSchema.exactOptional(),
      after: valueSchema.exactOptional(),
      continues: continuesSchema,
    }),
  ),
  ...pageShape,
});
export type DiffAnswer = z.infer<typeof diffAnswerSchema>;
