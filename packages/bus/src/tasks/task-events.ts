import type { EtcdOpsError } from '@etcd-ops/core';
import type { Failure } from '../messages/failure.ts';
import type { Task } from '../messages/tasks/task.ts';
import type { WaitReason } from '../messages/tasks/waiting-for.ts';

/** Task events for logs and metrics. */
export type TaskEvent =
  | { type: 'waiting'; task: Task; reason: WaitReason; message: string }
  /** The task is no longer waiting for this worker to have the capacity to run it. */
  | { type: 'waited'; task: Task }
  | { type: 'cancelled'; task: Task }
  | { type: 'started'; task: Task; attempt: number }
  | { type: 'done'; task: Task; attempt: number; durationMs: number; changed: boolean }
  | { type: 'already-done'; task: Task }
  | { type: 'failed'; task: Task; attempt: number; failure: Failure; error: unknown; retryInMs: number }
  | { type: 'dead'; subject: string; attempts: number; failure: Failure }
  /**
   * This worker did not run a redelivered task, because the original worker is still running it. The original worker has only lost its
   * connection to NATS.
   */
  | { type: 'left'; task: Task }
  /**
   * The task was returned to the queue. The possible reasons are that this worker is stopping, that another worker was faster, or that the
   * task's backup store is unreachable.
   */
  | { type: 'released'; subject: string }
  /** A NATS operation failed outside the task's handler. The queue will deliver the task again. */
  | { type: 'bus-failed'; subject?: string; error: EtcdOpsError }
  /** A newer version of etcd-ops wrote the task, so it is left to a worker of that version. */
  | { type: 'newer'; subject: string; error: EtcdOpsError }
  | { type: 'consumer-gone' }
  /**
   * The queue has unreadable tasks, which block new tasks of the same kind and cluster. This worker has no permission to purge the queue.
   * All other tasks are processed.
   */
  | { type: 'tasks-unreadable'; error: EtcdOpsError };
