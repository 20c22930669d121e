import { z } from 'zod';
import { isoTimeSchema, nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';

/** `etcdops.list`: returns the states to which a cluster can be restored. */
export const listRequestSchema = z.strictObject({ cluster: nameSchema });

export const listAnswerSchema = z.object({
  cluster: nameSchema,
  ranges: z.array(
    z.object({
      timeline: timelineSchema,
      from: revisionSchema,
      to: revisionSchema,
      fromTime: isoTimeSchema.exactOptional(),
      toTime: isoTimeSchema.exactOptional(),
    }),
  ),
  /** The same fields as in `etcd-ops list -o json`. */
  fulls: z.array(
    z.object({
      key: z.string(),
      timeline: timelineSchema,
      revision: revisionSchema,
      compactRevision: z.number().int().min(-1),
      createdAt: isoTimeSchema,
      bytes: z.number().int().min(0),
      /**
       * The latest time at which etcd's revision was known not to exceed this snapshot's revision. The field is absent if no time is known.
       */
      seenAt: isoTimeSchema.exactOptional(),
      /**
       * Why the snapshot was taken. Snapshots with the cause `compact` or `import` were built from other backups instead of being taken
       * from etcd, so they cannot be used to verify those backups.
       */
      cause: z.string().exactOptional(),
      etcdVersion: z.string().exactOptional(),
      codec: z.string().exactOptional(),
      /** The snapshot was taken from a member without quorum, so writes that the cluster acknowledged may be missing. */
      stale: z.boolean().exactOptional(),
      /** A later full snapshot contains every revision of this snapshot. */
      superseded: z.boolean().exactOptional(),
    }),
  ),
  deltas: z.object({ count: z.number().int().min(0), bytes: z.number().int().min(0) }),
});
export type ListAnswer = z.infer<typeof listAnswerSchema>;
