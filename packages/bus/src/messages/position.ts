import { SEALED_DIGEST } from '@etcd-ops/core';
import { z } from 'zod';
import { digestSchema, hexIdSchema, isoTimeSchema, revisionSchema, timelineSchema } from './tasks/task-base.ts';

/** The uploader's checkpoint: the revision and stream sequence up to which a cluster's captured changes are stored in its repository. */
export const positionSchema = z.object({
  version: z.literal(1),
  timeline: timelineSchema,
  /** Cluster id of the timeline, if its record in the repository has one. Saves readers of the position a read of that record. */
  clusterId: hexIdSchema.exactOptional(),
  revision: revisionSchema,
  /** The SHA-256 of the changes in `revision`, or null if it is unknown. For an encrypted delta, it is a salted scrypt hash instead. */
  digest: z.union([digestSchema, z.string().regex(SEALED_DIGEST)]),
  /** The last stream sequence covered. */
  sequence: z.number().int().min(0).max(Number.MAX_SAFE_INTEGER),
  deltaKey: z.string().max(1024).exactOptional(),
  updatedAt: isoTimeSchema,
});
export type Position = z.infer<typeof positionSchema>;
