import { DURATION_PATTERN } from '@etcd-ops/core';
import { z } from 'zod';
import { restoreOptionsShape } from './restore-options.ts';
import { keySchema, namespaceSchema, restoreTargetSchema } from './restore-target.ts';
import { isoTimeSchema, nameSchema, revisionSchema, timelineSchema } from './task-base.ts';

/** Durations in the syntax of the flags: `10s`, `1m30s`. */
const durationSchema = z.string().max(64).regex(DURATION_PATTERN, 'a duration as 60s or 1m30s');

/** At most one of these fields; none means the latest state. `beforeDelete` with `prefix: true` is the same as `beforeDeletePrefix`. */
const momentShape = {
  revision: revisionSchema.min(1).exactOptional(),
  time: isoTimeSchema.exactOptional(),
  snapshot: z.string().min(1).max(1024).exactOptional(),
  beforeDelete: keySchema.exactOptional(),
  prefix: z.boolean().exactOptional(),
  beforeDeletePrefix: keySchema.exactOptional(),
  beforeDeleteNamespace: namespaceSchema.exactOptional(),
  timeline: timelineSchema.exactOptional(),
};

/**
 * `etcdops.restore`, and `etcdops.plan`, which returns what the same request would do. Fields are named like the flags of `etcd-ops
 * restore`. An unknown field is refused, because a mistyped `revison` must not restore something else.
 */
export const restoreRequestSchema = z.strictObject({
  cluster: nameSchema,
  ...momentShape,
  pool: nameSchema.exactOptional(),
  /** Maximum wait for a restorer to become available; default 15m. */
  startWithin: durationSchema.exactOptional(),
  /** For a single member: its data directory. The member's name is then the only one in `initialCluster`, or `default`. */
  dataDir: z.string().min(1).max(4096).exactOptional(),
  ...restoreOptionsShape,
  dataDirs: restoreOptionsShape.dataDirs.exactOptional(),
  initialCluster: restoreOptionsShape.initialCluster.exactOptional(),
  /** The same as `leaseUnknownTtlSeconds`, in the syntax of the flag. */
  leaseUnknownTtl: durationSchema.exactOptional(),
});
export type RestoreRequest = z.infer<typeof restoreRequestSchema>;

/** Sent at once; progress and result follow under this id. */
export const restoreAnswerSchema = z.object({
  id: nameSchema,
  target: restoreTargetSchema,
  /** The restore counts as failed if no restorer of its pool has become available by then. */
  startBefore: isoTimeSchema.exactOptional(),
});
export type RestoreAnswer = z.infer<typeof restoreAnswerSchema>;
