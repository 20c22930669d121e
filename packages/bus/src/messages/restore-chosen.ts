import { z } from 'zod';
import { isoTimeSchema, revisionSchema, timelineSchema } from './tasks/task-base.ts';

/** The size of a restored or planned database, and the quota that etcd will apply to it. */
export const databaseOutcomeSchema = z.object({
  bytes: z.number().int().min(0),
  quotaBytes: z.number().int().min(0).optional().describe('absent: turned off'),
  quotaSource: z.string().describe("given, recorded in the backups, or etcd's default"),
  compactRevision: z.number().int().describe('history begins here; -1: never compacted'),
  keptBy: z.string().describe('what decided the history: all (nothing is left out), cluster, size, quota or request'),
  dropped: z
    .object({ rows: z.number().int(), bytes: z.number().int() })
    .optional()
    .describe('rows of the backups that are left out'),
  liveBytes: z.number().int().optional().describe('size with the live keys alone'),
  unpackedBytes: z.number().int().optional().describe('in a plan: further room that the unpacked full takes meanwhile'),
  overQuota: z.string().optional().describe('history or live-keys: etcd will refuse writes'),
});

/** How current the backups of the restored timeline are. */
export const backupFreshnessSchema = z.object({
  backupsEnd: z.object({ revision: revisionSchema, at: z.string().nullable().describe('null: unknown') }),
  etcdLastSeen: z
    .object({ revision: revisionSchema, at: z.string() })
    .nullable()
    .describe("etcd's last recorded response; null: unknown"),
  copiedAt: z.string().exactOptional().describe('only for a copy: when it was made'),
});
export type BackupFreshness = z.infer<typeof backupFreshnessSchema>;

/** What the planner decided that the request did not specify, such as the size of a revision bump. Plans and results both report it. */
export const restoreChosenShape = {
  /** Time by which the revision had certainly been reached; absent when it was not recorded. */
  latestObserved: isoTimeSchema.exactOptional(),
  freshness: backupFreshnessSchema.exactOptional(),
  /** The deletion found for `beforeDelete`. */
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
  /** The revision was raised by `by`, to `revision`. */
  bumped: z.object({ by: z.number().int().min(1), revision: revisionSchema }).exactOptional(),
  /** Says that the revision goes back for watching clients, with the option against it. */
  staleWatches: z.string().exactOptional(),
  /** How the size of a safe bump was calculated. */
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
