import { z } from 'zod';
import { revisionSchema, timeSchema } from './common.ts';
import { selectionSchema } from './moments.ts';

export const clusterSchema = z.object({
  name: z.string(),
  source: z.enum(['repository', 'file', 'fleet', 'etcd']),
  place: z.string().describe('The store, file or endpoints that the cluster is read from'),
  hasDownloads: z.literal(true).exactOptional().describe('In a fleet, set if this server writes snapshot files itself'),
  isOfDaemon: z
    .literal(true)
    .exactOptional()
    .describe('Set for a cluster of a daemon on this host. Its source is `repository` while that daemon is not active'),
});
export type Cluster = z.infer<typeof clusterSchema>;

/** A revision in one timeline of the cluster. If known, it includes a time at which the revision already existed. */
const pointSchema = z.object({
  timeline: z.int().min(0),
  revision: revisionSchema,
  time: timeSchema.exactOptional(),
});
export type Point = z.infer<typeof pointSchema>;

/** What a cluster's backups can restore, as the console draws it on a time axis. */
export const timelineSchema = z.object({
  asOf: timeSchema,
  newest: pointSchema.exactOptional().describe('The newest state that can be restored; absent if there is none'),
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
    .describe('Ranges in which every revision can be restored'),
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
        .describe(
          'The verification results of this snapshot, newest first, without checks for which the encryption key was missing',
        ),
      isLeaving: z
        .literal(true)
        .exactOptional()
        .describe('The next garbage collection removes this snapshot, or marks it for removal'),
    }),
  ),
  gaps: z.array(
    z.object({
      timeline: z.int().min(0),
      after: pointSchema.describe('The last restorable state before the gap'),
      before: pointSchema
        .exactOptional()
        .describe('The first restorable state after the gap; absent if there is none yet'),
    }),
  ),
  forks: z
    .array(pointSchema.extend({ cause: z.string() }))
    .describe("The points at which the cluster's history diverged from the captured changes"),
  pins: z.array(
    pointSchema.extend({
      id: z.string(),
      name: z.string().exactOptional(),
      full: z.string().exactOptional().describe('The key of the full snapshot from which the pinned state is restored'),
      reason: z.string(),
      endsAlarm: z.string().exactOptional().describe('The id of a deletion whose keys exist again, with any values'),
      alarm: z
        .object({ deletion: z.string(), time: timeSchema, isUndone: z.boolean().exactOptional() })
        .exactOptional()
        .describe('The deletion whose alarm created the pin, and when the deletion began'),
      unpinCommand: z
        .array(z.string())
        .exactOptional()
        .describe('The command that removes the pin, if the console cannot remove it'),
    }),
  ),
  retention: z
    .object({ en: z.string(), zh: z.string() })
    .exactOptional()
    .describe('What the active retention policy keeps; absent if it is unknown'),
  restoreMs: z.number().exactOptional().describe('Duration of the last test restore'),
  recoveryMs: z
    .number()
    .exactOptional()
    .describe('Time from the start of the last test restore until an etcd on the restored data accepted a write'),
  provedAt: timeSchema.exactOptional().describe('When a test restore last matched the cluster'),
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
  writes: z.array(z.int()).describe('The number of puts in each time interval'),
  deletes: z.array(z.int()),
  isEstimated: z
    .boolean()
    .describe('There are too many changes to read, so revisions are counted, and deletes are not counted separately'),
  bursts: z
    .array(
      z.object({
        time: timeSchema.describe('The time by which the first key was deleted'),
        deletion: z.string().exactOptional().describe('The id in the list of deletions'),
        seconds: z.number(),
        deletes: z.int(),
        under: z.string().describe('The common prefix of the deleted keys; empty if there is none'),
        namespace: z.string().exactOptional(),
        select: selectionSchema
          .exactOptional()
          .describe('The selection of the deleted keys, for use in a plan request'),
        before: pointSchema.describe('The last state before the deletion'),
      }),
    )
    .describe('Deletions of many keys at once, the largest first'),
});
export type Activity = z.infer<typeof activitySchema>;
