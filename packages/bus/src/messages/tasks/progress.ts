import { z } from 'zod';
import { isoTimeSchema, nameSchema } from './task-base.ts';

/** Progress of a task. Sent over core NATS, so messages may be lost. */
export const progressSchema = z.object({
  version: z.literal(1),
  taskId: nameSchema,
  kind: nameSchema,
  cluster: nameSchema,
  phase: z.string().max(64),
  bytesDone: z.number().min(0),
  bytesTotal: z.number().min(0).exactOptional(),
  bytesPerSecond: z.number().min(0).exactOptional(),
  /** For a restore: the chosen revision, once it is known. The restores of the other members must request the same revision. */
  revision: z.number().int().min(0).exactOptional(),
  timeline: z.number().int().min(1).exactOptional(),
  /** The host of the worker. */
  host: z.string().max(256).exactOptional(),
  at: isoTimeSchema,
});
export type Progress = z.infer<typeof progressSchema>;
