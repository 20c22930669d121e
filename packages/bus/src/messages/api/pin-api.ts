import { z } from 'zod';
import { isoTimeSchema, nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';
import { warningsShape } from '../warnings-shape.ts';

/** `etcdops.pin`: creates or releases a pin. */
export const pinRequestSchema = z.strictObject({
  cluster: nameSchema,
  revision: revisionSchema.min(1).exactOptional(),
  timeline: timelineSchema.exactOptional(),
  /** A name for the pinned point in time. Other requests accept this name in their `snapshot` field. */
  name: z.string().min(1).max(200).exactOptional(),
  /** Why this point in time is pinned. A new pin needs a reason if it has no name. */
  reason: z.string().min(1).max(1_000).exactOptional(),
  /** When the pin expires. By default it never does. */
  until: isoTimeSchema.exactOptional(),
  /** The suffix of the pin's id. A client sets it to make retries safe: if a pin with this suffix exists, that pin is returned. */
  tag: z
    .string()
    .regex(/^[0-9a-f]{8}$/)
    .exactOptional(),
  /** Releases the pin with this name or ID, instead of creating a pin. The backups that the pin protected can then expire. */
  release: z.string().min(1).max(200).exactOptional(),
});
export type PinRequest = z.infer<typeof pinRequestSchema>;

export const pinAnswerSchema = z.object({
  id: z.string(),
  timeline: timelineSchema.exactOptional(),
  revision: revisionSchema.exactOptional(),
  ...warningsShape,
});
export type PinAnswer = z.infer<typeof pinAnswerSchema>;
