import { z } from 'zod';
import { isoTimeSchema } from './task-base.ts';

/** Asks the worker of a job to stop. The worker deletes this record when the job has ended. */
export const cancellationSchema = z.object({ version: z.literal(1), requestedAt: isoTimeSchema });
export type Cancellation = z.infer<typeof cancellationSchema>;
