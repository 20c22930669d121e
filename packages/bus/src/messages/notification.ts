import { z } from 'zod';
import { deletionAlarmSchema } from './deletion-alarm.ts';
import { failureSchema } from './failure.ts';
import { isoTimeSchema, nameSchema } from './task-base.ts';

/**
 * Events that trigger a notification: a task given up, lost revisions, a cluster that went back to an older state, a failed proof, an
 * undecodable task, a deletion that may be an accident.
 */
export const NOTIFIED_EVENTS = ['failure', 'gap', 'fork', 'proof', 'dead-letter', 'deletion'] as const;
export type NotifiedEventKind = (typeof NOTIFIED_EVENTS)[number];

export const notifiedEventSchema = z.object({
  /** Stable id: repeated notifications of the same event carry the same id. */
  id: z.string().min(1).max(1024),
  /** `test`: sent by `etcd-ops notify test`. */
  what: z.enum([...NOTIFIED_EVENTS, 'test']),
  at: isoTimeSchema,
  cluster: nameSchema.exactOptional(),
  /** For people: what has happened, and the command that helps. */
  text: z.string().min(1).max(4096),
  taskId: nameSchema.exactOptional(),
  taskKind: nameSchema.exactOptional(),
  failure: failureSchema.exactOptional(),
  deletion: deletionAlarmSchema.exactOptional(),
  /** The problem that the event causes, as `status -o json` names it. */
  problem: z.object({ id: z.string(), command: z.array(z.string()), manual: z.string() }).exactOptional(),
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
