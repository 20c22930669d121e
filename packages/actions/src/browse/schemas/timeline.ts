import { z } from 'zod';
import { revisionSchema, timeSchema } from './common.ts';
import { selectionSchema } from './moments.ts';

export const clusterSchema = z.object({
  name: z.string(),
  source: z.enum(['repository', 'file', 'fleet', 'etcd']),
  place: z.string().describe('The store, file or endpoints that it is read from'),
  hasDownloads: z.literal(true).exactOptional().describe('Of a fleet: this server writes snapshot files itself'),
});
export type Cluster = z.infer<typeof clusterSchema>;

/** A revision of one timeline, with the time by which it existed, if known. */
const pointSchema = z.object({
  timeline: z.int().min(0),
  revision: revisionSchema,
  time: timeSchema.exactOptional(),
});
export type Point = z.infer<typeof pointSchema>;

/**
 * What a cluster's backups can restore, as the console draws it on a time axis. `fulls` are full snapshots, and `gaps` are revisions that
 * no backup has. A fork starts a new numbered timeline, as after a restore. A pin keeps retention from deleting a revision.
 */
export const timelineSchema = z.object({
  asOf: timeSchema,
  newest: pointSchema.exactOptional().describe('The newest state that can be restored; absent: none'),
  ranges: z
    .array(
      z.object({
        timeline: z.int().min(0),
        from: revisionSchema,
        to: revisionSchema,
        fromTime: timeSchema.exactOptional(),
        toTime: timeSchema.exactOptional(),
      }),
    )
    .describe('Every revision in these can be restored'),
  fulls: z.array(
    pointSchema.extend({
      bytes: z.int(),
      isProven: z.boolean(),
      key: z.string().exactOptional(),
      isEncrypted: z.boolean().exactOptional(),
      proofs: z
        .array(
          z.object({
            proof: z.enum(['chain', 'edge']),
            verdict: z.enum(['ok', 'failed', 'open', 'unreadable']),
            provedAt: timeSchema,
          }),
        )
        .exactOptional()
        .describe('Its proofs, newest first, without comparisons that lacked a key'),
      isLeaving: z.literal(true).exactOptional().describe('Retention removes it next'),
    }),
  ),
  gaps: z.array(
    z.object({
      timeline: z.int().min(0),
      after: pointSchema.describe('The last state before it that can be restored'),
      before: pointSchema.exactOptional().describe('The first one behind it; absent: none yet'),
    }),
  ),
  forks: z.array(pointSchema.extend({ cause: z.string() })).describe('Where the cluster did not go on as captured'),
  pins: z.array(
    pointSchema.extend({
      id: z.string(),
      name: z.string().exactOptional(),
      reason: z.string(),
      alarm: z
        .object({ deletion: z.string(), time: timeSchema, isUndone: z.boolean().exactOptional() })
        .exactOptional()
        .describe('The deletion whose alarm made the pin, and when it began'),
      unpinCommand: z.array(z.string()).exactOptional().describe('Releases the pin, where the console itself cannot'),
    }),
  ),
  retention: z
    .object({ en: z.string(), zh: z.string() })
    .exactOptional()
    .describe('What the retention in force keeps; absent: unknown'),
  restoreMs: z.number().exactOptional().describe('Duration of the last test restore'),
  recoveryMs: z
    .number()
    .exactOptional()
    .describe('Time from the start of the last test restore until an etcd on it took a write'),
  provedAt: timeSchema.exactOptional().describe('When a restore was last proven equal to the cluster'),
  isProofUnknown: z.literal(true).exactOptional().describe('The record of a test restore cannot be read'),
});
export type Timeline = z.infer<typeof timelineSchema>;

export const activityQuerySchema = z.object({
  from: timeSchema,
  to: timeSchema,
  steps: z.coerce.number().int().min(1).max(1_000).default(120),
});
export type ActivityQuery = z.infer<typeof activityQuerySchema>;

export const activitySchema = z.object({
  from: timeSchema,
  to: timeSchema,
  writes: z.array(z.int()).describe('Puts in each step of time'),
  deletes: z.array(z.int()),
  isEstimated: z
    .boolean()
    .describe('More was captured than is read for this: revisions are counted, and no deletes told apart'),
  bursts: z
    .array(
      z.object({
        time: timeSchema.describe('By when the first of them was deleted'),
        seconds: z.number(),
        deletes: z.int(),
        under: z.string().describe('What the deleted keys have in common: a prefix; empty: nothing'),
        namespace: z.string().exactOptional(),
        select: selectionSchema.exactOptional().describe('Names them, for a plan'),
        before: pointSchema.describe('The last state before them'),
      }),
    )
    .describe('Many deletes at once, the largest first'),
});
export type Activity = z.infer<typeof activitySchema>;
