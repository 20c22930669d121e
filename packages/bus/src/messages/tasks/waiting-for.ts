import { z } from 'zod';
import { isoTimeSchema } from './task-base.ts';

/** Why a worker does not start a task that it has received. */
export const WAIT_REASONS = ['store', 'slot', 'memory', 'disk', 'restore'] as const;
export type WaitReason = (typeof WAIT_REASONS)[number];

export const waitingForSchema = z.object({
  /** One of `WAIT_REASONS`, or `worker` until a worker has received the task. It is not an enum, so that newer versions can add reasons. */
  reason: z.string().min(1).max(64),
  message: z.string().max(4096),
  since: isoTimeSchema,
});
