import { z } from 'zod';
import { isoTimeSchema, nameSchema } from './tasks/task-base.ts';

/** A group of alerts. Alerts with the same group key are shown to users as a single alert. */
const problemGroupSchema = z.object({
  key: z.string(),
  /** True if the problems share one cause. False if they merely have the same error or text, and may have separate causes. */
  isOneCause: z.boolean(),
  /** The backup store that causes the problems in this group. */
  store: z.string().exactOptional(),
});
export type ProblemGroup = z.infer<typeof problemGroupSchema>;

/** An alert in the scheduler's notification log. It is removed once every channel has received the resolved notification. */
export const noticeSchema = z.object({
  /** Identifies the alert by its cluster and cause. */
  key: z.string(),
  cluster: nameSchema.exactOptional(),
  group: problemGroupSchema.exactOptional(),
  id: z.string(),
  severity: z.enum(['critical', 'warning']),
  message: z.string(),
  command: z.array(z.string()),
  /** For an outage of etcd, whether an unfinished recovery has caused it. Version 0.11 does not write it. */
  isOfRecovery: z.boolean().exactOptional(),
  /** The path and anchor of the manual's section on this problem. */
  manual: z.string(),
  /** The things that the problem affected when the alert was sent, such as the names of etcd members. */
  extent: z.array(z.string()),
  /** How severe this problem is, compared with other problems that have the same cause. The alert is sent again if this number rises. */
  impact: z.number().exactOptional(),
  /**
   * The deduplication keys that were sent to a paging service for this alert. The last entry is the current key. If the field is absent,
   * `key` is used.
   */
  incidents: z.array(z.string()).exactOptional(),
  beganAt: isoTimeSchema,
  endedAt: isoTimeSchema.exactOptional(),
  /**
   * The notification channels that have received this alert. Once `endedAt` is set, the list instead has the channels that were notified
   * that the alert is resolved.
   */
  sentTo: z.array(z.string()),
  /** The process that is currently sending the alert. */
  claim: z.object({ by: z.string(), untilMs: z.number() }).exactOptional(),
});
export type LoggedAlert = z.infer<typeof noticeSchema>;

export const noticesSchema = z.object({ version: z.literal(1), notices: z.array(noticeSchema) });
export type Notices = z.infer<typeof noticesSchema>;

/** The lease that elects one scheduler to send notifications. A released lease has no `holder`. */
export const senderLeaseSchema = z.object({ version: z.literal(1), holder: z.string().exactOptional() });
export type SenderLease = z.infer<typeof senderLeaseSchema>;

/** The notification channels whose last calls failed, as recorded by the scheduler that sends notifications. */
export const deliverySchema = z.object({
  version: z.literal(1),
  failures: z.array(z.object({ channel: z.string(), since: isoTimeSchema, reason: z.string() })),
  /** No webhook or command is configured. */
  hasNoReceiver: z.literal(true).exactOptional(),
});
export type Delivery = z.infer<typeof deliverySchema>;
