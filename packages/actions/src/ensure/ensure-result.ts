import { z } from 'zod';
import { restoreResultSchema } from '../restore/restore-result.ts';

/**
 * The JSON result of `etcd-ops ensure`, which runs before etcd starts and restores a missing or damaged data directory. `movedTo` says
 * where the old data was moved. `salvaged` describes the attempt to recover the damaged directory's state by replaying its WAL.
 */
export const ensureResultSchema = z.object({
  action: z
    .enum(['left', 'restored', 'new', 'joins'])
    .describe(
      'left: the data is intact; restored; new: no data and no backup; joins: empty, for a new member of a running cluster',
    ),
  dataDir: z.string(),
  found: z
    .record(z.string(), z.unknown())
    .describe('state of the directory before any change; found.kind is healthy, broken, missing, ...'),
  reason: z.string().optional(),
  movedTo: z.array(z.string()),
  restored: restoreResultSchema.optional(),
  salvaged: z
    .object({
      isUsed: z.boolean().describe('true: the salvaged state was restored instead of the backups'),
      revision: z.int().optional().describe('absent: no state could be verified'),
      backupsRevision: z.int().optional(),
      source: z
        .enum(['database', 'previous-commit', 'log', 'backup'])
        .optional()
        .describe('what the log was applied to: database, previous-commit, log (an empty database), backup'),
      doubtfulRequests: z.int().describe('number of requests whose outcome cannot be determined from the log'),
      disagreement: z
        .object({
          about: z.enum(['keys', 'leases', 'users']),
          revision: z.int().optional().describe('the first revision that differs'),
          trusted: z.enum(['database', 'log']),
        })
        .optional()
        .describe('the database differs from the replay of its log'),
      missing: z.object({
        appliedIndex: z.int().describe('last raft entry in the salvaged state'),
        lastIndex: z.int().describe('last raft entry that is recorded in the directory'),
        unreadableEntries: z.int(),
        unappliedWrites: z
          .int()
          .describe('writes that are readable, but were not applied because they follow a gap in the log'),
        keys: z.array(z.string()).describe('the first 100 keys of those writes'),
        isEndKnown: z.boolean().describe('false: writes after lastIndex may be missing, too'),
      }),
    })
    .optional()
    .describe('what could be salvaged from a damaged directory'),
  warnings: z.array(z.string()),
});
export type EnsureResult = z.infer<typeof ensureResultSchema>;
