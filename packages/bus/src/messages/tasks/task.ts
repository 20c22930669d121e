import { z } from 'zod';
import { deltaTaskSchema } from './delta-task.ts';
import { fullTaskSchema } from './full-task.ts';
import { RESTORE_TASK_VERSION, restoreTaskSchema } from './restore-task.ts';
import { verifyTaskSchema } from './verify-task.ts';
import { taskBaseShape } from './task-base.ts';
import { destinationNameSchema } from '../destination-spec.ts';

/** Copies a cluster's backups to one of its destinations, and applies that store's retention policy. */
const copyTaskSchema = z.object({
  ...taskBaseShape,
  kind: z.literal('copy'),
  cause: z.enum(['schedule', 'request']),
  /** Name of the destination in the cluster's spec. */
  destination: destinationNameSchema,
});

/** Defragments the members of a cluster one after the other. */
const defragTaskSchema = z.object({
  ...taskBaseShape,
  kind: z.literal('defrag'),
  cause: z.enum(['schedule', 'quota', 'request']),
});

/** Applies the retention policy to a cluster's repository. */
const gcTaskSchema = z.object({
  ...taskBaseShape,
  kind: z.literal('gc'),
  cause: z.enum(['schedule', 'full', 'request']),
});

/** Merges the small deltas of time windows that have ended. */
const mergeTaskSchema = z.object({
  ...taskBaseShape,
  kind: z.literal('merge'),
  cause: z.enum(['schedule', 'request']),
  /** If set, the task does not merge small deltas. It instead builds an interim full snapshot from the newest chain. */
  interim: z.literal(true).exactOptional(),
});

/**
 * Records a HashKV result of the running cluster, with which test restores are later compared. The task uses a hash that etcd has already
 * computed, or has etcd compute one if the cluster's settings allow that.
 */
const witnessTaskSchema = z.object({
  ...taskBaseShape,
  kind: z.literal('witness'),
  cause: z.enum(['schedule', 'request']),
});

export const taskSchema = z.discriminatedUnion('kind', [
  fullTaskSchema,
  deltaTaskSchema,
  gcTaskSchema,
  defragTaskSchema,
  restoreTaskSchema,
  verifyTaskSchema,
  mergeTaskSchema,
  witnessTaskSchema,
  copyTaskSchema,
]);
export type Task = z.infer<typeof taskSchema>;
export type TaskInput = z.input<typeof taskSchema>;
/** The task of one kind. */
export type TaskOf<K extends Task['kind']> = Extract<Task, { kind: K }>;

/** Returns the newest version of the task format that this release of etcd-ops can read, for the given kind of task. */
export function taskVersionMax(kind: Task['kind']): number {
  return kind === 'restore' ? RESTORE_TASK_VERSION : 1;
}
