import { z } from 'zod';
import { backupFreshnessSchema, databaseOutcomeSchema, warningsShape } from '@etcd-ops/bus';

/** The cluster from which the backup was taken. */
const origin = z.object({
  clusterId: z.string(),
  members: z.array(z.string()).optional(),
  endpoints: z.array(z.string()).optional(),
  host: z.string().optional(),
  lastSeen: z.string().optional(),
  otherMembers: z
    .string()
    .describe(
      'a note that the restored members differ from the members listed in the backups; it includes the flags for restoring the listed members',
    )
    .optional(),
});

const beforeDelete = z.object({
  key: z.string().optional(),
  prefix: z.string().optional(),
  namespace: z.string().optional(),
  timeline: z.int(),
  revision: z.int().describe('last revision before the deletion'),
  objectKey: z.string(),
  recreatedAt: z.int().optional(),
  keysBefore: z.int().optional(),
  keysAfter: z.int().optional(),
});

/** How the restore chose a revision above any that clients of the old cluster can have seen. */
const safeBump = z.object({
  by: z.int(),
  revision: z.int(),
  highestCaptured: z.int(),
  highestCapturedTime: z.string().optional(),
  ratePerSecond: z.number(),
  rateIsAssumed: z.boolean().describe('always true'),
  lagMs: z
    .number()
    .describe(
      'how long the old cluster may have kept running after its last change was backed up; 0 unless all members are restored together',
    ),
  explanation: z.string(),
});

export const warningsAndNotesShape = {
  warnings: warningsShape.warnings,
  notes: z.array(z.string()).optional().describe('advice for some clients, and checks that were skipped'),
  warningFacts: warningsShape.warningFacts.describe('each warning and then each note, as structured data'),
};

const stateShape = {
  origin: origin.optional(),
  cluster: z.string(),
  timeline: z.int(),
  revision: z.int(),
  latestObserved: z.string().optional(),
  freshness: backupFreshnessSchema.optional(),
  beforeDelete: beforeDelete.optional(),
  bumped: z.object({ by: z.int(), revision: z.int() }).optional(),
  safeBump: safeBump.optional(),
  database: databaseOutcomeSchema.optional(),
  users: z
    .object({
      asOf: z.string().optional().describe('when the cluster had these users, roles and passwords'),
      authEnabled: z.boolean().optional().describe('absent: not recorded'),
    })
    .optional(),
  otherMembers: z
    .array(z.object({ name: z.string(), command: z.string() }))
    .optional()
    .describe('the commands that restore the remaining members on their hosts'),
  ...warningsAndNotesShape,
};

/** The JSON output of `restore --plan`. `full` and `deltas` are the object keys of the snapshot and of the changes applied to it. */
export const restorePlanSchema = z.object({
  ...stateShape,
  full: z.string(),
  cutFull: z.boolean().describe('true: changes in the full snapshot after the revision are removed'),
  deltas: z.array(z.string()),
  bytesToFetch: z.int(),
  expectedDbBytes: z.int(),
  members: z.array(z.object({ name: z.string(), dataDir: z.string(), walDir: z.string().optional() })),
});
export type RestorePlanDocument = z.infer<typeof restorePlanSchema>;

export const restoreResultSchema = z.object({
  ...stateShape,
  compactRevision: z.int(),
  target: z.string().describe('etcd version'),
  clusterId: z.string().optional(),
  members: z.array(z.object({ name: z.string(), id: z.string(), dataDir: z.string(), walDir: z.string() })).optional(),
  full: z.object({
    key: z.string(),
    method: z.string().describe('cloned by the file system, copied, or streamed through decompression'),
    cut: z.boolean().describe('true: changes after the revision were removed'),
  }),
  deltas: z.int(),
  rowsAppended: z.int(),
  rowBytesAppended: z.int(),
  bytesFetched: z.int(),
  databaseBytes: z.int(),
  leases: z.object({
    kept: z.int(),
    fromDeltas: z.int(),
    unknown: z.array(z.string()).describe('leases without a recorded TTL'),
    dropped: z.int().optional().describe('with --leases drop'),
  }),
  hashKv: z.object({ hash: z.int(), revision: z.int(), compactRevision: z.int() }).optional(),
  phaseMs: z.record(z.string(), z.number()).optional(),
  damaged: z.array(z.object({ key: z.string(), problem: z.string() })).optional(),
  file: z
    .object({ path: z.string(), bytes: z.int(), sha256: z.string() })
    .optional()
    .describe('set with --to-file, instead of members and clusterId'),
  movedTo: z.array(z.string()).optional().describe('with --replace: the folders to which the old data was moved'),
  startFiles: z.array(z.object({ name: z.string(), directory: z.string(), files: z.array(z.string()) })).optional(),
});
export type RestoreResultDocument = z.infer<typeof restoreResultSchema>;
