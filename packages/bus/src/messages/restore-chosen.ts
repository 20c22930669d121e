import { z } from 'zod';
import { isoTimeSchema, revisionSchema, timelineSchema } from './tasks/task-base.ts';

/** The size of a restored or planned database, and the quota that etcd will apply to it. */
export const databaseOutcomeSchema = z.object({
  bytes: z.number().int().min(0),
  quotaBytes: z.number().int().min(0).optional().describe('absent if the quota is disabled'),
  quotaSource: z.string().describe("where the quota comes from: given, recorded in the backups, or etcd's default"),
  compactRevision: z.number().int().describe('the revision at which history begins; -1 if never compacted'),
  keptBy: z.string().describe('what limited the history: all (nothing is omitted), cluster, size, quota or request'),
  dropped: z
    .object({ rows: z.number().int(), bytes: z.number().int() })
    .optional()
    .describe('old key versions in the backups that are not restored'),
  liveBytes: z.number().int().optional().describe('size with only the live keys, without history'),
  unpackedBytes: z
    .number()
    .int()
    .optional()
    .describe('in a plan: temporary disk space needed for the unpacked full snapshot'),
  overQuota: z
    .string()
    .optional()
    .describe('what exceeds the quota, so that etcd will refuse writes: history or live-keys'),
});

/** How recent the newest backups are in the timeline that is being restored. */
export const backupFreshnessSchema = z.object({
  backupsEnd: z.object({ revision: revisionSchema, at: z.string().nullable().describe('null if unknown') }),
  etcdLastSeen: z
    .object({ revision: revisionSchema, at: z.string() })
    .nullable()
    .describe("etcd's last recorded response; null if unknown"),
  copiedAt: z.string().exactOptional().describe('only for a secondary store: when the backups were copied to it'),
});
export type BackupFreshness = z.infer<typeof backupFreshnessSchema>;

/**
 * The values that etcd-ops chose because the restore request did not specify them, such as the size of a revision bump. They are reported
 * both in the plan of a restore and in its result.
 */
export const restoreChosenShape = {
  /** The latest time at which etcd can have written the restored revision. It is absent if no time was recorded. */
  latestObserved: isoTimeSchema.exactOptional(),
  freshness: backupFreshnessSchema.exactOptional(),
  /** The deletion that was found in the backups, if the request asked for the state just before a deletion (`beforeDelete`). */
  beforeDelete: z
    .object({
      key: z.string().exactOptional(),
      prefix: z.string().exactOptional(),
      namespace: z.string().exactOptional(),
      timeline: timelineSchema,
      /** The last revision at which the key existed. */
      revision: revisionSchema,
      objectKey: z.string(),
      recreatedAt: revisionSchema.exactOptional(),
      keysBefore: z.number().int().min(0).exactOptional(),
      keysAfter: z.number().int().min(0).exactOptional(),
    })
    .exactOptional(),
  database: databaseOutcomeSchema.exactOptional(),
  /** The revision was bumped by `by`, to `revision`. */
  bumped: z.object({ by: z.number().int().min(1), revision: revisionSchema }).exactOptional(),
  /** The requests that restore the remaining members, if this restore covers only some of them. */
  otherMembers: z.array(z.object({ name: z.string(), command: z.string() })).exactOptional(),
  /** How etcd-ops calculated the revision bump, which must exceed every revision that clients have seen. */
  safeBump: z
    .object({
      highestCaptured: revisionSchema,
      highestCapturedTime: isoTimeSchema.exactOptional(),
      ratePerSecond: z.number().min(0),
      rateIsAssumed: z.boolean(),
      lagMs: z.number().min(0),
      explanation: z.string(),
    })
    .exactOptional(),
};
const restoreChosenSchema = z.object(restoreChosenShape);
export type RestoreChosen = z.infer<typeof restoreChosenSchema>;
