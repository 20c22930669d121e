import { z } from 'zod';
import { failureSchema } from '../failure.ts';
import { pathSchema, restoreOptionsShape } from '../restore-options.ts';
import { restoreTargetSchema } from '../restore-target.ts';
import { isoTimeSchema, nameSchema, taskBaseShape } from './task-base.ts';
import { CHANGES_SINCE, type RestoreChanges } from '../restore-changes.ts';

/**
 * The newest version of the format of restore tasks. Workers skip unknown fields, and a worker that skipped `leases: drop` would restore
 * the wrong data. So a task that uses fields added after version 1 is marked with a higher version (`versionOfRestore`). A worker that does
 * not know that version leaves the task to newer workers.
 */
export const RESTORE_TASK_VERSION = 7;

/** Restores into data directories under the worker's restore roots. The store settings come from the cluster's spec. */
export const restoreTaskSchema = z.object({
  ...taskBaseShape,
  version: z.literal([1, 2, 3, 4, 5, 6, RESTORE_TASK_VERSION]),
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

/** Returns the lowest task version that supports all options of this task. */
export function versionOfRestore(task: Omit<RestoreTask, 'version'>): RestoreTask['version'] {
  const { to, destination, snapshotFile, target, startFiles, verify } = task;
  const isVersion2Target = to.kind.startsWith('before-delete') || (to.kind === 'latest' && to.timeline !== undefined);
  const changes = (Object.keys(CHANGES_SINCE) as (keyof RestoreChanges)[]).filter((name) => task[name] !== undefined);
  // Each line gives the version that introduced an option. `CHANGES_SINCE` does the same for the options that change the data.
  return Math.max(
    task.passwordHashes !== undefined || task.refusal !== undefined ? 7 : 1,
    startFiles !== undefined || verify === 'sha256' ? 6 : 1,
    target === '3.8' ? 5 : 1,
    to.kind === 'before-delete-namespace' ? 4 : 1,
    snapshotFile === true ? 3 : 1,
    isVersion2Target || destination !== undefined ? 2 : 1,
    ...changes.map((name) => CHANGES_SINCE[name]),
  ) as RestoreTask['version'];
}
