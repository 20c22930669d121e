import { SEALED_DIGEST } from '@etcd-ops/core';
import { z } from 'zod';
import { digestSchema, hexIdSchema, isoTimeSchema, revisionSchema, timelineSchema } from './tasks/task-base.ts';

/** The upload position: the revision and stream sequence up to which a cluster's captured changes have been uploaded to its repository. */
export const positionSchema = z.object({
  version: z.literal(1),
  timeline: timelineSchema,
  /**
   * The ID of the etcd cluster that wrote these changes, if the repository records one for this timeline. The ID is copied here so that
   * clients need not read the repository.
   */
  clusterId: hexIdSchema.exactOptional(),
  revision: revisionSchema,
  /** The SHA-256 of the changes in `revision`, or null if it is unknown. For an encrypted delta, it is a salted scrypt hash instead. */
  digest: z.union([digestSchema, z.string().regex(SEALED_DIGEST)]),
  /** The last stream sequence that has been uploaded. */
  sequence: z.number().int().min(0).max(Number.MAX_SAFE_INTEGER),
  deltaKey: z.string().max(1024).exactOptional(),
  updatedAt: isoTimeSchema,
});
export type Position = z.infer<typeof positionSchema>;
