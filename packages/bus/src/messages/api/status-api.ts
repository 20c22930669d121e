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
  /** `next` of the page before. */
  after: nameSchema.exactOptional(),
  /** Asks only for the verdict and `lines`. */
  short: z.boolean().exactOptional(),
});
export type StatusRequest = z.infer<typeof statusRequestSchema>;

/** A failure that has not been followed by a success. */
export const standingFailureSchema = failureSchema.extend({
  /** `capture`, or the kind of the task. */
  of: z.string().min(1).max(64),
  at: isoTimeSchema,
  /** When the series of failures began, of which `at` is the latest. */
  since: isoTimeSchema.exactOptional(),
  /** Attempts so far, if the task is retried. */
  attempts: z.number().int().min(1).exactOptional(),
});

/** The schedules in a cluster's spec; the client calculates the next ticks. */
export const schedulesSchema = z.object({
  timezone: z.string(),
  full: z.string(),
  /** 0: no deltas. */
  deltaPeriodMs: z.number().int().min(0),
  gcPeriodMs: z.number().int().min(1),
  /** Absent when defragmentation is off. */
  defrag: z.string().exactOptional(),
});

/** The newest state in the repository. Every change before `at` is in it. */
export const durableStateSchema = z.object({ timeline: timelineSchema, revision: revisionSchema, at: isoTimeSchema });

export const oldRestoresSchema = z.object({
  host: z.string().describe('of the restorer that has answered'),
  count: z.int(),
  bytes: z.int(),
  largest: z.array(
    z.object({
      path: z.string(),
      bytes: z.int(),
      command: z.string().exactOptional().describe('removes it; absent if an etcd has used it'),
    }),
  ),
});

const verdictSchema = z.object({
  /** The worst state of the services and the clusters. Only evidence makes it `well`. */
  state: z.enum(['critical', 'warning', 'unknown', 'well']),
  message: z.string(),
  /** The most urgent ones. Those of one cause are joined. */
  problems: z.array(z.object({ id: z.string(), severity: z.string(), message: z.string(), advice: z.string() })),
});
export type Verdict = z.infer<typeof verdictSchema>;

export const statusAnswerSchema = z.object({
  /** It is on the first page, and covers all pages. Restorers up to 0.8 send none. */
  verdict: verdictSchema.exactOptional(),
  /** The short form has a line for each cluster, in place of `clusters`. */
  lines: z.array(z.string()).exactOptional(),
  /** Names further requests for a person. */
  hint: z.string().exactOptional(),
  /** The restores that have been on the disk for over a day. Only the first page for all clusters has them. */
  oldRestores: oldRestoresSchema.exactOptional(),
  /** Whether each service runs, by name. Services whose state could not be determined are absent. */
  services: z.record(z.string(), z.boolean()).exactOptional(),
  clusters: z.array(
    z.object({
      cluster: nameSchema,
      /** It is set only while NATS shows no services. If NATS has lost its data, the fleet is rebuilt from this store. */
      store: z.record(z.string(), z.unknown()).exactOptional(),
      owner: ownerSchema.exactOptional(),
      /** Where the next delta begins. */
      position: positionSchema.exactOptional(),
      durable: durableStateSchema.exactOptional(),
      /** Events waiting in NATS. */
      events: z
        .object({ messages: z.number().int(), bytes: z.number().int(), lastSequence: z.number().int() })
        .exactOptional(),
      /** Last finished task by kind. */
      last: z.record(z.string(), lastDoneSchema),
      /** Additional stores from the spec. */
      destinations: z
        .array(
          z.object({
            name: nameSchema,
            store: z.string().max(2048),
            /** The last copy. Its tick is that of the last successful copy: everything stored before that tick is in the destination. */
            last: lastDoneSchema.exactOptional(),
            /** Time from that tick to the newest object in the cluster's store; absent before the first successful copy. */
            behindMs: z.number().min(0).exactOptional(),
          }),
        )
        .exactOptional(),
      /** The machines that cannot stand in for this cluster. Restorers up to 0.8 do not send them. */
      unableMachines: z.array(unableMachineSchema).exactOptional(),
      /** Mirrors that reported within the last days. */
      mirrors: z.array(mirrorReportSchema).exactOptional(),
      deletions: standingAlarmsSchema.exactOptional(),
      schedules: schedulesSchema.exactOptional(),
      /** Newest first. */
      failures: z.array(standingFailureSchema).exactOptional(),
    }),
  ),
  /** Name to ask for the next page with; absent on the last one. */
  next: nameSchema.exactOptional(),
});
export type StatusAnswer = z.infer<typeof statusAnswerSchema>;
export type StandingFailure = z.infer<typeof standingFailureSchema>;
