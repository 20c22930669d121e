import { z } from 'zod';

const count = z.number().int();
const difference = z.object({
  key: z.string().describe('at the target'),
  difference: z.string().describe('missing, extra, value or lease'),
});

/**
 * How far a mirror has copied its source etcd into its target etcd. `part` is set while a large revision is written in several
 * transactions.
 */
const positionSchema = z.object({
  cluster: z.string().describe('name of the source'),
  clusterId: z.string().describe('of the source'),
  timeline: count.describe('of the source'),
  prefix: z.string().describe('of the mirrored keys at the source'),
  toPrefix: z.string().describe('and at the target'),
  revision: count.describe('the target is complete up to here'),
  observedAt: z.string().optional().describe('when the source had reached it'),
  part: count.optional().describe('rows of the next one that it has, too'),
});
export type MirrorPosition = z.infer<typeof positionSchema>;

const warnings = z.array(z.string()).optional().describe('doubts about the moment that was asked for');

export const mirroredSchema = z.object({
  warnings,
  changed: z.boolean().describe('false: the target was there already'),
  ...positionSchema.shape,
});

const clientChangesSchema = z.object({
  endpoints: z.array(z.string()).readonly().describe('of the target'),
  prefix: z.string().optional().describe('only if keys have another prefix at the target'),
  toPrefix: z.string().optional().describe('that prefix'),
  sourceRevision: count.describe('the mirror ended there'),
  watchFrom: count.describe('a watch of the target from here on misses nothing'),
  leases: count.describe('that nothing renews any more'),
  leaseSecondsMin: count.optional().describe('their shortest TTL'),
  isKubernetes: z.boolean().describe('true: restore with --safe-bump instead'),
});
/** What clients have to change when they move from the source to a promoted target. */
export type ClientChanges = z.infer<typeof clientChangesSchema>;

/**
 * The result of `etcd-ops mirror status`. A mirror is `copying` a whole state, or `following` single changes. It is `promoted` once it has
 * ended so that clients can use the target. `foreign-write` means that another client changed a mirrored key at the target.
 */
export const mirrorStatusSchema = z.object({
  name: z.string().describe('of the mirror'),
  state: z
    .enum(['new', 'copying', 'following', 'stalled', 'paused', 'stopped', 'promoted', 'unknown'])
    .describe('new, copying, following, stalled (runs without progress), paused, stopped, promoted or unknown'),
  reason: z
    .enum(['foreign-write', 'not-running', 'target-full', 'no-progress', 'older-version'])
    .optional()
    .describe(
      'of stopped: foreign-write, not-running or target-full; of stalled: no-progress; of unknown: older-version',
    ),
  failure: z.string().optional().describe('the last one of a stalled mirror'),
  isRunning: z.boolean().optional().describe('a process gave a sign of life in the last 10 s; absent: unknown'),
  ...positionSchema.partial().shape,
  leases: count.describe('that the mirror has at the target'),
  skips: z
    .array(
      z.object({
        revision: count.optional().describe('that is left out'),
        timeline: count.optional().describe('of that revision'),
        deletionsBelow: z.string().optional().describe('prefix of the deletions that are left out'),
        before: z.string().optional().describe('time of that order'),
      }),
    )
    .describe('changes that are left out'),
  headRevision: count.optional().describe('of the source'),
  headTimeline: count.optional().describe('of that revision'),
  behindRevisions: count.optional().describe('absent while the source is on another timeline'),
  lagSeconds: z.number().optional().describe('0 when the source has nothing newer'),
  changedKey: z.string().optional().describe('that another client wrote'),
  compared: z
    .object({
      at: z.string().describe('time of the last scheduled comparison'),
      revision: count.describe('of the source'),
      keys: count.describe('at the target'),
      differences: count.describe('keys that differed'),
      named: z.array(difference).describe('the first 100'),
    })
    .optional(),
  promoteAt: z
    .union([count, z.literal('latest')])
    .optional()
    .describe('of a promotion that has not arrived: a revision, or latest'),
  warnings,
  clients: clientChangesSchema.optional().describe('what clients have to change; only of `promote`'),
  promotedAt: z.string().optional().describe('when the mirror ended'),
});
export type MirrorStatus = z.infer<typeof mirrorStatusSchema>;

export const mirrorComparisonSchema = z.object({
  revision: count.describe('of the source'),
  compared: count.describe('number of keys'),
  differences: z.array(difference).describe('all keys that differ'),
});
export type MirrorComparison = z.infer<typeof mirrorComparisonSchema>;
