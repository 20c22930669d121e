import { z } from 'zod';
import { deletionAlarmSchema } from './deletion-alarm.ts';
import { failureSchema } from './failure.ts';
import { isoTimeSchema, nameSchema } from './tasks/task-base.ts';

/**
 * The events that trigger a notification: a task that failed permanently, lost revisions, a cluster that went back to an older state, a
 * failed verification, a task that cannot be decoded, a deletion that may be accidental, and the start or end of a problem.
 */
export const NOTIFIED_EVENTS = ['failure', 'gap', 'fork', 'proof', 'dead-letter', 'deletion', 'problem'] as const;
export type NotifiedEventKind = (typeof NOTIFIED_EVENTS)[number];

export const notifiedEventSchema = z.object({
  /** Stable id: repeated notifications of the same event carry the same id. */
  id: z.string().min(1).max(1024),
  /**
   * The kind of event. `test` is sent by `etcd-ops notify test`. Problems are sent as `failure`, unless the setting `on` includes
   * `problem`.
   */
  what: z.enum([...NOTIFIED_EVENTS, 'test']),
  at: isoTimeSchema,
  cluster: nameSchema.exactOptional(),
  /** A human-readable description of what happened, with the command to run. */
  text: z.string().min(1).max(4096),
  taskId: nameSchema.exactOptional(),
  taskKind: nameSchema.exactOptional(),
  failure: failureSchema.exactOptional(),
  deletion: deletionAlarmSchema.exactOptional(),
  /** The problem that begins or ends, as `status -o json` names it. */
  problem: z
    .object({
      id: z.string(),
      command: z.array(z.string()),
      manual: z.string(),
      /** Identifies the problem. The firing and the resolved notification have the same key. */
      key: z.string().exactOptional(),
      /** Identifies a group of problems. It is the same for all clusters whose problems are similar or have the same cause. */
      group: z.string().exactOptional(),
      state: z.enum(['open', 'ended']).exactOptional(),
      severity: z.enum(['critical', 'warning']).exactOptional(),
      message: z.string().exactOptional(),
    })
    .exactOptional(),
});
export type NotifiedEvent = z.infer<typeof notifiedEventSchema>;

/** Body of the webhook request, and standard input of the command. */
export const notificationSchema = z.object({
  version: z.literal(1),
  /** Id of this set of events; also sent as the header `Idempotency-Key`. */
  id: z.string().length(32),
  happenings: z.array(notifiedEventSchema).min(1).max(100),
});
export type Notification = z.infer<typeof notificationSchema>;
