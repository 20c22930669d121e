import { z } from 'zod';
import { failureSchema } from '../failure.ts';
import { pathSchema, restoreOptionsShape } from '../restore-options.ts';
import { restoreTargetSchema } from '../restore-target.ts';
import { isoTimeSchema, nameSchema, taskBaseShape } from './task-base.ts';

/**
 * The version of the restore tasks that this release queues. Workers skip unknown fields and apply their own defaults, so an older worker
 * could restore the wrong data. A worker that does not know a task's version leaves the task to newer workers.
 */
export const RESTORE_TASK_VERSION = 8;

/** Restores into data directories under the worker's restore roots. The store settings come from the cluster's spec. */
export const restoreTaskSchema = z.object({
  ...taskBaseShape,
  version: z.literal([1, 2, 3, 4, 5, 6, 7, RESTORE_TASK_VERSION]),
  kind: z.literal('restore'),
  requestId: nameSchema,
  to: restoreTargetSchema,
  /**
   * The deadline for starting the task. A worker that becomes available later does not start the task, because the client already treats
   * the restore as failed.
   */
  startBefore: isoTimeSchema.exactOptional(),
  /** Set if the request was already answered with this error. The worker only records it, so that the job's state matches the reply. */
  refusal: failureSchema.exactOptional(),
  /**
   * If the request named no directory, this is the restore root that was chosen for it. A restore root is a configured directory in which
   * restores may be written. If this root is not configured on the worker, the worker uses the first root in its own configuration.
   */
  defaultRoot: pathSchema.exactOptional(),
  ...restoreOptionsShape,
});
export type RestoreTask = z.infer<typeof restoreTaskSchema>;
