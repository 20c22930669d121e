import { z } from 'zod';

const count = z.number().int();
const difference = z.object({
  key: z.string().describe('the key in the target cluster'),
  difference: z.string().describe('missing, extra, value or lease'),
});

/**
 * How far a mirror has copied its source etcd into its target etcd. `part` is set while a large revision is written in several
 * transactions.
 */
const positionSchema = z.object({
  cluster: z.string().describe('name of the source cluster'),
  clusterId: z.string().describe('id of the source cluster'),
  timeline: count.describe('timeline of the source'),
  prefix: z.string().describe('prefix of the mirrored keys in the source'),
  toPrefix: z.string().describe('prefix of the mirrored keys in the target'),
  revision: count.describe('the newest source revision that has been completely copied to the target'),
  observedAt: z.string().optional().describe('when the source reached that revision'),
  part: count.optional().describe('how many changes of the next revision the target also has'),
});
export type MirrorPosition = z.infer<typeof positionSchema>;

const warnings = z.array(z.string()).optional().describe('warnings about the requested point in time');

export const mirroredSchema = z.object({
  warnings,
  changed: z.boolean().describe('false: the target was already at that revision'),
  ...positionSchema.shape,
});

const clientChangesSchema = z.object({
  endpoints: z.array(z.string()).readonly().describe('endpoints of the target'),
  prefix: z
    .string()
    .optional()
    .describe('the key prefix in the source; set only if the keys have another prefix in the target'),
  toPrefix: z.string().optional().describe('the key prefix in the target'),
  sourceRevision: count.describe('the source revision at which the mirror stopped'),
  watchFrom: count.describe(
    'the revision of the target cluster at which clients can start a watch without missing a change',
  ),
  leases: count.describe('number of leases that are no longer renewed'),
  leaseSecondsMin: count.optional().describe('the shortest TTL of those leases'),
  isKubernetes: z.boolean().describe('true: restore a backup instead'),
});
/** What clients have to change when they switch from a mirror's source cluster to its target cluster. */
export type ClientChanges = z.infer<typeof clientChangesSchema>;

/**
 * The result of `etcd-ops mirror status`. The state `copying` means that the mirror is copying all keys, and `following` means that it
 * applies single changes. `promoted` means that the mirror has ended, so that clients can use the target. `foreign-write` means that
 * another client changed a mirrored key in the target.
 */
export const mirrorStatusSchema = z.object({
  name: z.string().describe('name of the mirror'),
  state: z
    .enum(['new', 'copying', 'following', 'stalled', 'paused', 'stopped', 'promoted'])
    .describe('new, copying, following, stalled (runs without progress), paused, stopped or promoted'),
  reason: z
    .enum(['foreign-write', 'not-running', 'target-full', 'no-progress'])
    .optional()
    .describe('if stopped: foreign-write, not-running or target-full; if stalled: no-progress'),
  failure: z.string().optional().describe('the last error of a stalled mirror'),
  isRunning: z
    .boolean()
    .optional()
    .describe('a mirror process sent a heartbeat in the last 10 s; absent if new or promoted'),
  ...positionSchema.partial().shape,
  leases: count.describe('number of leases that the mirror holds in the target'),
  skips: z
    .array(
      z.object({
        revision: count.optional().describe('the revision that is skipped'),
        timeline: count.optional().describe('timeline of the skipped revision'),
        deletionsBelow: z.string().optional().describe('prefix of the deletions that are skipped'),
        before: z.string().optional().describe('when the skip was requested'),
      }),
    )
    .describe('changes that are skipped'),
  headRevision: count.optional().describe('newest revision of the source'),
  headTimeline: count.optional().describe('timeline of the newest revision'),
  behindRevisions: count
    .optional()
    .describe('absent while the mirror has not yet caught up with a restore of the source (a new timeline)'),
  lagSeconds: z.number().optional().describe('0 when the source has nothing newer'),
  changedKey: z.string().optional().describe('the key that another client wrote in the target'),
  compared: z
    .object({
      at: z.string().describe('time of the last scheduled comparison'),
      revision: count.describe('the source revision that was compared'),
      keys: count.describe('number of keys in the target'),
      differences: count.describe('keys that differed'),
      named: z.array(difference).describe('the first 100 differences'),
    })
    .optional(),
  promoteAt: z
    .union([count, z.literal('latest')])
    .optional()
    .describe('the goal of a pending promotion: a revision, or latest'),
  warnings,
  clients: clientChangesSchema.optional().describe('what clients have to change; only for `promote`'),
  promotedAt: z.string().optional().describe('when the mirror was promoted'),
});
export type MirrorStatus = z.infer<typeof mirrorStatusSchema>;

export const mirrorComparisonSchema = z.object({
  revision: count.describe('the source revision that was compared'),
  compared: count.describe('number of keys'),
  differences: z.array(difference).describe('all keys that differ'),
});
export type MirrorComparison = z.infer<typeof mirrorComparisonSchema>;
