import { z } from 'zod';

const decision = z.object({
  kind: z.string().describe('full, delta, leases, summary, orphan (an incomplete full snapshot) or damaged'),
  keys: z.array(z.string()),
  timeline: z.int().optional(),
  revision: z.int().optional(),
  createdAt: z.string().optional(),
  first: z.int().optional(),
  last: z.int().optional(),
  bytes: z.int(),
  code: z.string(),
  reason: z.string(),
});

const total = z.object({ things: z.int(), objects: z.int(), bytes: z.int() });

export const rangeSchema = z.object({
  timeline: z.int(),
  from: z.int(),
  to: z.int(),
  fromTime: z.string().optional(),
  toTime: z.string().optional(),
});
const location = z.object({
  kind: z
    .string()
    .describe(
      'pin, locked, unreadable, left, unstored, displaced, versions, destination, pause, etcd, free-pages, host-files, foreign, state or hosts',
    ),
  isBackup: z.boolean().describe('if true, `gc apply` exits with code 9'),
  message: z.string(),
});
const losses = {
  before: z
    .object({
      timeline: z.int(),
      revision: z.int(),
      rewritten: z.object({ fulls: z.int(), deltas: z.int() }),
      heldBy: z.array(location),
      uncertainTo: z
        .int()
        .describe(
          'the revisions up to this one were captured after a pause in the backups, and may have been written before the time of --before',
        )
        .optional(),
      includesOffsite: z.boolean().describe('true: the removal also applies to the off-site copy'),
      warnings: z.array(z.string()).describe('the warnings that a restore to this point in time would print'),
    })
    .describe('with --before: the oldest state that is kept, and what may still contain older data')
    .optional(),
  unrestorable: z
    .array(rangeSchema)
    .describe('the revisions that cannot be restored once all planned deletions are done'),
  restorable: z.array(rangeSchema),
};

export const shownRetentionSchema = z
  .record(z.string(), z.unknown())
  .describe(
    "the rules in effect, as in a cluster's settings; pendingSince is set while a shorter retention waits for `gc confirm`",
  );

export const listedPinSchema = z.object({
  id: z.string(),
  name: z.string().optional(),
  timeline: z.int(),
  revision: z.int(),
  full: z.string(),
  time: z.string().describe('present if the pin was created for a time').optional(),
  reason: z.string(),
  createdAt: z.string(),
  until: z.string().optional(),
});

const policySource = z
  .enum(['given', 'recorded', 'both'])
  .describe(
    "whether the given rules applied, the repository's recorded policy, or whatever either keeps; absent with --before",
  )
  .optional();

/** Describes the output of `gc plan -o json`. */
export const gcPlanSchema = z.object({
  cluster: z.string(),
  policySource,
  policy: z.object({
    deltaRetention: z.string(),
    pointInTimeWindowMs: z.number(),
    timeZone: z.string(),
    graceMs: z.number(),
    name: z.string(),
    maxBackups: z.int().optional(),
    keepLast: z.int().optional(),
    keepHourly: z.int().optional(),
    keepDaily: z.int().optional(),
    keepWeekly: z.int().optional(),
    keepMonthly: z.int().optional(),
    keepYearly: z.int().optional(),
    keepWithinMs: z.int().optional(),
  }),
  keep: z.array(decision),
  remove: z.array(
    decision
      .extend({
        stage: z
          .string()
          .describe(
            'mark: the next `gc apply` marks the backup for deletion; waiting: marked, and still in the grace period; remove: due for deletion; held: a process is reading the backup; refused: the store refused to delete it',
          ),
        due: z.string().describe('for waiting and refused: the earliest time of deletion').optional(),
        heldBy: z.string().describe('for held: the process that is reading the backup').optional(),
      })
      .describe('in order of removal'),
  ),
  kept: total,
  removed: total,
  ...losses,
});

/** Describes the output of `gc apply -o json`. */
export const gcAppliedSchema = z.object({
  cluster: z.string(),
  policySource,
  marked: total.extend({ keys: z.array(z.string()) }).describe('marked by this run, to be deleted by a later run'),
  removed: total.extend({ keys: z.array(z.string()) }),
  waiting: total.describe('marked earlier, and still in the grace period'),
  held: total.describe('due for deletion, but kept because a process is reading them'),
  refused: z.array(z.object({ key: z.string(), problem: z.string() })),
  untried: z.int().describe('skipped because the store refused several deletions in a row'),
  pinnedMeanwhile: z.boolean().describe('true: a pin was made during the run; the next run does the rest'),
  swept: z.int().describe('the number of deleted leftovers of interrupted writes'),
  graceMs: z.number(),
  ...losses,
});

/** Describes the output of `gc confirm -o json`. */
export const gcConfirmedSchema = z.object({
  cluster: z.string(),
  confirmed: z.array(z.object({ destination: z.string().optional(), retention: shownRetentionSchema })),
});

/** Describes the output of `pin -o json`. */
export const pinSchema = listedPinSchema.extend({
  cluster: z.string(),
  deltas: z.int(),
  bytes: z.int(),
  warnings: z.array(z.string()),
});

const removedPinSchema = z.object({ timeline: z.int().optional(), revision: z.int().optional(), id: z.string() });

/** Describes the output of `unpin -o json`. */
export const unpinSchema = removedPinSchema.extend({
  pins: z
    .array(removedPinSchema)
    .describe('all pins, if several were given; the other fields describe the first pin')
    .optional(),
});
