import { z } from 'zod';
import { failureSchema } from '../failure.ts';
import { restoreTargetSchema } from '../restore-target.ts';
import { isoTimeSchema, nameSchema } from './task-base.ts';

/** A request made over the API: enough to find its task and the result for a week. */
export const jobSchema = z.object({
  version: z.literal(1),
  id: nameSchema,
  kind: nameSchema,
  cluster: nameSchema,
  pool: nameSchema,
  acceptedAt: isoTimeSchema,
  /** For a restore: when it expires unless a restorer of its pool has become available. */
  startBefore: isoTimeSchema.exactOptional(),
  /** For a restore to a time: the name or the offset of the zone in which it was typed. */
  zone: z.string().exactOptional(),
  /** For a restore that is being planned: its task is queued by this time, or never. */
  queueBefore: isoTimeSchema.exactOptional(),
  /** For a restore that was refused without a task: the reason. */
  refusal: failureSchema.exactOptional(),
  /** For a restore with an id of the client: the moment that it means, and a digest by which a repetition is recognised. */
  request: z.object({ target: restoreTargetSchema, digest: z.string() }).exactOptional(),
});
export type Job = z.infer<typeof jobSchema>;
