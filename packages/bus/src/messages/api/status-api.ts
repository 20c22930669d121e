import { z } from 'zod';
import { standingAlarmsSchema } from '../deletion-alarm.ts';
import { failureSchema } from '../failure.ts';
import { lastDoneSchema } from '../tasks/last-done.ts';
import { unableMachineSchema } from '../instance.ts';
import { mirrorReportSchema } from '../mirror-report.ts';
import { ownerSchema } from '../owner.ts';
import { positionSchema } from '../position.ts';
import { isoTimeSchema, nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';

/** `etcdops.status`: returns the status of one cluster or of all. */
export const statusRequestSchema = z.strictObject({
  cluster: nameSchema.exactOptional(),
  /** Asks for a page of at most this many clusters, in the order of their names. */
  limit: z.number().int().min(1).exactOptional(),
  /** The value of `next` from the previous page. */
  after: nameSchema.exactOptional(),
  /** Limits the reply to the overall verdict and one summary line per cluster (`lines`). */
  short: z.boolean().exactOptional(),
});
export type StatusRequest = z.infer<typeof statusRequestSchema>;

/** A failure that has not been followed by a success. */
export const standingFailureSchema = failureSchema.extend({
  /** What failed: `capture` for the etcd watch, or else the kind of the failed task. */
  of: z.string().min(1).max(64),
  at: isoTimeSchema,
  /** When the series of failures began. `at` is the time of the latest failure. */
  since: isoTimeSchema.exactOptional(),
  /** Attempts so far, if the task is retried. */
  attempts: z.number().int().min(1).exactOptional(),
});

/** The backup and maintenance schedules that are configured for a cluster. The client calculates the next run times from them. */
export const schedulesSchema = z.object({
  timezone: z.string(),
  full: z.string(),
  /** 0 means that deltas are disabled. */
  deltaPeriodMs: z.number().int().min(0),
  gcPeriodMs: z.number().int().min(1),
  /** Absent when defragmentation is off. */
  defrag: z.string().exactOptional(),
});

/** The newest etcd revision in the backups. Every change before the time `at` has been uploaded. */
export const durableStateSchema = z.object({ timeline: timelineSchema, revision: revisionSchema, at: isoTimeSchema });

export const oldRestoresSchema = z.object({
  host: z.string().describe('host of the restorer that answered'),
  count: z.int(),
  bytes: z.int(),
  largest: z.array(
    z.object({
      path: z.string(),
      bytes: z.int(),
      command: z
        .string()
        .exactOptional()
        .describe('the command that deletes this restore; absent if etcd has been started on it'),
    }),
  ),
});

const verdictSchema = z.object({
  /** The worst state among the services and clusters. A state that could not be checked is never `well`. */
  state: z.enum(['critical', 'warning', 'unknown', 'well']),
  message: z.string(),
  /** For a single cluster: `good`, `unknown`, `warning` or `critical` for each of `current`, `restorable`, `etcd` and `intact`. */
  outcomes: z.record(z.string(), z.string()).exactOptional(),
  /** The most urgent problems. Problems with the same cause are merged. */
  problems: z.array(z.object({ id: z.string(), severity: z.string(), message: z.string(), advice: z.string() })),
});
export type Verdict = z.infer<typeof verdictSchema>;

export const statusAnswerSchema = z.object({
  /** The overall verdict for the clusters on all pages of the reply. It is sent only with the first page. */
  verdict: verdictSchema.exactOptional(),
  /** One summary line for each cluster. It replaces `clusters` if the request has `short`. */
  lines: z.array(z.string()).exactOptional(),
  /** Suggests further requests to the user. */
  hint: z.string().exactOptional(),
  /**
   * The restored directories that have been on disk for over a day. They are listed only on the first page of a request for all clusters.
   */
  oldRestores: oldRestoresSchema.exactOptional(),
  /** Whether each service runs, by name. Services whose state could not be determined are absent. */
  services: z.record(z.string(), z.boolean()).exactOptional(),
  clusters: z.array(
    z.object({
      cluster: nameSchema,
      /**
       * The cluster's backup store. It is set only while NATS shows no running services. If NATS has lost its data, the deployment's state
       * is rebuilt from this store.
       */
      store: z.record(z.string(), z.unknown()).exactOptional(),
      owner: ownerSchema.exactOptional(),
      /** How far the event stream has been uploaded. The next delta begins at this position. */
      position: positionSchema.exactOptional(),
      durable: durableStateSchema.exactOptional(),
      /** The backlog in the cluster's event stream. */
      events: z
        .object({ messages: z.number().int(), bytes: z.number().int(), lastSequence: z.number().int() })
        .exactOptional(),
      /** Last finished task by kind. */
      last: z.record(z.string(), lastDoneSchema),
      /** The secondary stores in the cluster's spec. */
      destinations: z
        .array(
          z.object({
            name: nameSchema,
            store: z.string().max(2048),
            /**
             * The last copy task. Its `tick` is the scheduled time of the last successful copy, so everything uploaded before that time has
             * been copied.
             */
            last: lastDoneSchema.exactOptional(),
            /**
             * Time between the last successful copy and the newest object in the primary store. It is absent until a copy has succeeded.
             */
            behindMs: z.number().min(0).exactOptional(),
          }),
        )
        .exactOptional(),
      /** The machines that would be unable to take over this cluster's backups in a failover. */
      unableMachines: z.array(unableMachineSchema).exactOptional(),
      /** The mirrors that have reported their status in the last few days. */
      mirrors: z.array(mirrorReportSchema).exactOptional(),
      deletions: standingAlarmsSchema.exactOptional(),
      schedules: schedulesSchema.exactOptional(),
      /** The unresolved failures, newest first. */
      failures: z.array(standingFailureSchema).exactOptional(),
    }),
  ),
  /** The value to send as `after` for the next page. It is absent on the last page. */
  next: nameSchema.exactOptional(),
});
export type StatusAnswer = z.infer<typeof statusAnswerSchema>;
export type StandingFailure = z.infer<typeof standingFailureSchema>;
