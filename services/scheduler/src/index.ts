/**
 * The scheduler requests tasks when they are due, and other services run them. It connects to NATS, and never to etcd or a store.
 *
 * Each cluster has one recurring job for each kind of task, and one for each copy destination (`recurring-jobs.ts`). A *tick* is one
 * scheduled time of a job. A job requests tasks in two ways:
 *
 * 1. At each tick, it requests a task if there is work to do (`cluster-schedule.ts`, `decisions.ts`).
 * 2. After a disruption, it compares the record of its last task with the schedule, and requests missed tasks (`catch-up.ts`). A disruption
 *    is a start of the scheduler, a lost connection, a task that failed all its attempts, or a tick whose task could not be queued. Without
 *    a disruption, this check sends no requests.
 *
 * The scheduler also follows the history of finished tasks, and requests a full snapshot when a chain has grown too long. Its process runs
 * the notifications and metrics of the package `alerting`.
 *
 * Guarantees:
 *
 * - A task's id is derived from its tick, which is the same on every scheduler. So a task is queued once, however many schedulers run.
 * - At most one scheduled task of a job is queued or running. If several ticks were missed, only the newest is made up.
 * - A change of the encryption keys triggers a full snapshot, so that the new key alone can restore the latest state
 *   (`recipient-changes.ts`).
 * - A defragmentation blocks members, so it is never retried or started late.
 * - If NATS has no record of a full snapshot, the backups may still exist. The scheduler then requests the snapshot of the last tick, and
 *   the uploader reports the existing snapshot if the repository has it (`recall-backups.ts` of the uploader).
 */
export { createSchedulerService } from './service.ts';
export { schedulerSettings } from './settings.ts';
export { createSchedulerMetrics } from './metrics.ts';
export { ChainGrowths, dueBase } from './chain-growth.ts';
