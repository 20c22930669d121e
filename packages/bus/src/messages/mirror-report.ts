import { z } from 'zod';
import { isoTimeSchema, nameSchema, revisionSchema, timelineSchema } from './tasks/task-base.ts';

/** The status that a mirror reports every few seconds. A mirror replicates a source cluster's changes into another etcd, its target. */
export const mirrorReportSchema = z.object({
  version: z.literal(1),
  name: nameSchema,
  at: isoTimeSchema,
  /** `copying`, `following` or `paused`. */
  state: z.string().min(1).max(32),
  /** The endpoints of the target etcd, into which the mirror writes. */
  target: z.string().max(2048),
  /** The mirror's position in the history of the source cluster. */
  timeline: timelineSchema.exactOptional(),
  revision: revisionSchema.exactOptional(),
  behindRevisions: revisionSchema.exactOptional(),
  /** How far the target is behind the source. It is 0 when no changes are pending. */
  lagMs: z.number().min(0).exactOptional(),
  /** The configured delay by which the target stays behind the source. */
  delayMs: z.number().min(0).exactOptional(),
  /** The last scheduled comparison of source and target. */
  compared: z.object({ at: isoTimeSchema, differences: z.number().int().min(0) }).exactOptional(),
});
export type MirrorReport = z.infer<typeof mirrorReportSchema>;
