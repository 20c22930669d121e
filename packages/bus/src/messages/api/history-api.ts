import { z } from 'zod';
import { continuesSchema, keysShape, keyTextSchema, pageShape, valueSchema } from './read-api.ts';
import { isoTimeSchema, nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';
import { optionalWarningsShape } from '../warnings-shape.ts';

/** What a write did to a Kubernetes object. */
export const changeNoteShape = {
  managers: z
    .array(z.string())
    .describe('the field managers that made the change; these are programs, not users')
    .exactOptional(),
  fields: z
    .array(z.object({ path: z.string(), before: z.string().exactOptional(), after: z.string().exactOptional() }))
    .describe('the first fields that changed; the values of a Secret are omitted')
    .exactOptional(),
  moreFields: z.number().int().min(1).exactOptional(),
};

/** `etcdops.history`: returns every revision that changed a key, oldest first. */
export const historyRequestSchema = z.strictObject({
  cluster: nameSchema,
  ...keysShape,
  /** Returns only revisions after this time. */
  since: isoTimeSchema.exactOptional(),
  /** Returns only revisions up to this time or revision. */
  time: isoTimeSchema.exactOptional(),
  revision: revisionSchema.min(1).exactOptional(),
  timeline: timelineSchema.exactOptional(),
  destination: nameSchema.exactOptional(),
  /** Also returns the values. */
  values: z.boolean().exactOptional(),
  /** If false, the field managers and changed fields of Kubernetes objects are omitted, which is faster. */
  fields: z.boolean().exactOptional(),
});
export type HistoryRequest = z.infer<typeof historyRequestSchema>;

export const historyAnswerSchema = z.object({
  read: z.literal('history'),
  ...optionalWarningsShape,
  /** The number of the timeline that was read. Only the first page of the reply has this field. */
  timeline: timelineSchema.exactOptional(),
  /** The same fields as in `etcd-ops history -o json`. */
  history: z.array(
    z.object({
      revision: revisionSchema,
      /** The timeline to which the revision belongs. It is set only for a revision from before a restore. */
      timeline: timelineSchema.exactOptional(),
      time: isoTimeSchema.exactOptional(),
      /**
       * An upper bound for the time at which the revision was written. It replaces `time` if the exact time is unknown. The revision may
       * have been written much earlier.
       */
      before: isoTimeSchema.exactOptional(),
      key: keyTextSchema,
      change: z.enum(['put', 'delete']),
      bytes: z.number().int().min(0).exactOptional(),
      version: revisionSchema.exactOptional(),
      createRevision: revisionSchema.exactOptional(),
      lease: z.string().max(16).exactOptional(),
      ...changeNoteShape,
      value: valueSchema.exactOptional(),
      continues: continuesSchema,
    }),
  ),
  ...pageShape,
});
