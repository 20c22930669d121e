import {
  describedProblemSchema,
  invariantsSchema,
  outcomesSchema,
  verdictResultSchema,
  verdictSchema,
} from '@etcd-ops/health';
import {
  lastDoneSchema,
  mirrorReportSchema,
  oldRestoresSchema,
  positionSchema,
  schedulesSchema,
  standingAlarmsSchema,
} from '@etcd-ops/bus';
import { z } from 'zod';
import { shownRetentionSchema } from '../retention/retention-documents.ts';

const newestObjectSchema = z.object({
  key: z.string(),
  timeline: z.int(),
  revision: z.int(),
  bytes: z.int(),
  /** For a full snapshot, this is when the cluster was in its state. For a delta, it is when its last revision was captured. */
  time: z.string().optional(),
});

/** What the repository alone shows, which is available without a daemon. */
export const repositorySchema = z.object({
  store: z.string(),
  restorable: z.object({ timeline: z.int(), from: z.int(), to: z.int(), toTime: z.string().optional() }).optional(),
  writer: z
    .object({
      host: z.string(),
      renewedAt: z.string(),
      seenAt: z.string().describe('when etcd last responded to the daemon'),
    })
    .describe('the active daemon or fleet, according to its record in the repository')
    .optional(),
  missing: z.string().describe('a warning that the newest changes are or may be missing from the backups').optional(),
  fulls: z.int(),
  deltas: z.int(),
  bytes: z.int(),
  newestFull: newestObjectSchema.optional(),
  newestDelta: newestObjectSchema.optional(),
  gaps: z.int(),
  incomplete: z.int(),
  damaged: z.int(),
  lost: z
    .array(
      z.object({
        what: z
          .string()
          .describe('keys: more than half of the keys disappeared at once; cluster: a different cluster responded'),
        before: z.record(z.string(), z.unknown().describe('the full snapshot before the loss')),
        now: z.record(z.string(), z.unknown().describe('the full snapshot after the loss')),
        isOpen: z
          .boolean()
          .describe('etcd restarted without the data that it had before the loss, so a restore needs --timeline')
          .optional(),
        pin: z
          .string()
          .describe('the pin that protects the backup from before the loss; `unpin` clears the alarm')
          .optional(),
      }),
    )
    .optional(),
  proven: z
    .object({ timeline: z.int(), from: z.int(), to: z.int(), provedAt: z.string() })
    .describe('the newest test restore that passed; to: the last revision that was verified against the cluster')
    .optional(),
  restoreMs: z.number().optional(),
  recovery: z
    .object({ recoveryMs: z.number(), measuredAt: z.string() })
    .describe('the time from the start of the newest test restore until a temporary etcd accepted a write')
    .optional(),
  failedProofs: z.array(z.object({ full: z.string(), provedAt: z.string(), problem: z.string() })),
});

/** Describes the output of `status -o json`. */
export const statusSchema = z.object({
  daemon: z.object({
    running: z
      .boolean()
      .describe(
        'false: no daemon or fleet responded here; clusters[].repository.writer shows an active daemon on another host',
      ),
    stateDir: z.string().optional(),
  }),
  services: z.record(z.string(), z.unknown()).optional(),
  verdict: verdictSchema,
  problems: z.array(describedProblemSchema).describe('the problems of the daemon or fleet as a whole'),
  oldRestores: oldRestoresSchema.describe('restored data that has been left on a disk for more than a day').optional(),
  clusters: z.array(
    z.object({
      cluster: z.string(),
      verdict: verdictSchema,
      outcomes: outcomesSchema,
      problems: z.array(describedProblemSchema).describe('the most urgent first; empty when all is well'),
      invariants: invariantsSchema,
      last: z.record(z.string(), z.unknown()),
      destinations: z
        .array(
          z.object({
            name: z.string(),
            store: z.string(),
            last: lastDoneSchema
              .describe(
                'the most recent copy run; `tick` is the time of the last successful run. Everything uploaded before that time has been copied',
              )
              .optional(),
            behindMs: z
              .number()
              .describe('the time from the last successful copy to the newest object in the primary store')
              .optional(),
          }),
        )
        .optional(),
      owner: z
        .object({
          version: z.int(),
          watcher: z.string(),
          since: z.string(),
          capture: z
            .object({
              at: z.string(),
              watching: z.boolean(),
              waitsFor: z.string().optional(),
              timeline: z.int().optional(),
              revision: z
                .int()
                .describe('the newest captured revision, whether it is in NATS or already uploaded')
                .optional(),
              headRevision: z.int().optional(),
              seen: z.object({ revision: z.int(), at: z.string() }).describe('the last response from etcd').optional(),
              lagMs: z.number().optional(),
              ttlsAsked: z.int().optional(),
              ttlsWaiting: z.int().describe('the lease TTLs that are not uploaded yet').optional(),
              etcd: z.record(z.string(), z.unknown()).optional(),
              written: z
                .array(
                  z
                    .int()
                    .nullable()
                    .describe('one count for each of the last 24 hours; null if etcd was not watched in that hour'),
                )
                .optional(),
              idle: z
                .object({ revision: z.int(), until: z.string() })
                .describe('the last long period without a change')
                .optional(),
              failingSince: z.string().optional(),
              repositoryGoneSince: z.string().optional(),
              failure: z.record(z.string(), z.unknown()).optional(),
            })
            .optional(),
        })
        .optional(),
      position: positionSchema.describe('the position at which the next delta (incremental backup) begins').optional(),
      durable: z
        .object({
          timeline: z.int(),
          revision: z.int(),
          at: z.string().describe('every change before this time is uploaded'),
        })
        .describe('newest state in the repository')
        .optional(),
      events: z
        .object({ messages: z.int(), bytes: z.int(), lastSequence: z.int() })
        .describe('the NATS stream of captured changes; its newest message is always kept')
        .optional(),
      mirrors: z
        .array(
          mirrorReportSchema.extend({
            state: z.string().describe('copying, following or paused'),
            revision: z.int().describe('the target has every change up to this revision').optional(),
          }),
        )
        .optional(),
      deletions: standingAlarmsSchema.describe('alarms of the last day, newest first').optional(),
      schedules: schedulesSchema.optional(),
      retention: shownRetentionSchema.optional(),
      lag: z.object({ revisions: z.int(), seconds: z.number() }).optional(),
      backlog: z.object({ messages: z.int() }).optional(),
      next: z
        .object({
          full: z.string().optional(),
          delta: z.string().optional(),
          gc: z.string().optional(),
          defrag: z.string().optional(),
        })
        .optional(),
      etcd: z
        .object({
          alarms: z.array(z.object({ kind: z.string(), member: z.string() })),
          databaseBytes: z.int().describe('the database size of the largest member'),
          quotaBytes: z.int().optional(),
          ...verdictResultSchema.shape,
          notes: z
            .array(z.string())
            .describe('advice in full sentences; advice about alarms and space is not included'),
        })
        .describe('present if this command queried the etcd members')
        .optional(),
      failures: z.array(
        z
          .object({
            code: z.string(),
            message: z.string(),
            of: z.string().describe('what failed: `capture`, or a kind of task'),
            at: z.string(),
            since: z.string().describe('the time of the first of the consecutive failures').optional(),
            remedy: z.string(),
            facts: z.record(z.string(), z.unknown()).describe('the values that appear in the message').optional(),
            attempts: z.int().optional(),
          })
          .describe('unresolved failures, newest first'),
      ),
      repository: repositorySchema.describe('present if this command read the store').optional(),
      repositoryError: z.record(z.string(), z.unknown()).optional(),
    }),
  ),
});
