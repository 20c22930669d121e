import { z } from 'zod';
import { failureSchema } from '../failure.ts';
import { pathSchema, restoreOptionsShape } from '../restore-options.ts';
import { restoreTargetSchema } from '../restore-target.ts';
import { isoTimeSchema, nameSchema, taskBaseShape } from './task-base.ts';
import { CHANGES_SINCE, type RestoreChanges } from '../restore-changes.ts';

/**
 * The highest version of a restore task. Readers skip unknown fields, and a worker that skipped `leases: drop` would restore something
 * else. A task that uses fields added after version 1 therefore has a higher version (`versionOfRestore`); older workers leave it to
 * newer ones.
 */
export const RESTORE_TASK_VERSION = 7;

/** Restores into data directories below the worker's configured roots. Contains names only: the store comes from the spec. */
export const restoreTaskSchema = z.object({
  ...taskBaseShape,
  version: z.literal([1, 2, 3, 4, 5, 6, RESTORE_TASK_VERSION]),
  kind: z.literal('restore'),
  requestId: nameSchema,
  to: restoreTargetSchema,
  /** A worker that becomes available after this time does not start the task, because it has expired for the client. */
  startBefore: isoTimeSchema.exactOptional(),
  /** Set if the request was already answered with this error. The worker then only records the failure, so that job and reply agree. */
  refusal: failureSchema.exactOptional(),
  /** Set if the request named no directory. A worker that lacks this restore root puts its own first one in its place. */
  defaultRoot: pathSchema.exactOptional(),
  ...restoreOptionsShape,
});
export type RestoreTask = z.infer<typeof restoreTaskSchema>;

/** Returns the lowest version whose workers do what the task says. */
export function versionOfRestore(task: Omit<RestoreTask, 'version'>): RestoreTask['version'] {
  const { to, destination, snapshotFile, target, startFiles, verify } = task;
  const isNewMoment = to.kind.startsWith('before-delete') || (to.kind === 'latest' && to.timeline !== undefined);
  const changes = (Object.keys(CHANGES_SINCE) as (keyof RestoreChanges)[]).filter((name) => task[name] !== undefined);
  return Math.max(
    task.passwordHashes !== undefined || task.refusal !== undefined ? 7 : 1,
    startFiles !== undefined || verify === 'sha256' ? 6 : 1,
    target === '3.8' ? 5 : 1,
    to.kind === 'before-delete-namespace' ? 4 : 1,
    snapshotFile === true ? 3 : 1,
    isNewMoment || destination !== undefined ? 2 : 1,
    ...changes.map((name) => CHANGES_SINCE[name]),
  ) as RestoreTask['version'];
}
