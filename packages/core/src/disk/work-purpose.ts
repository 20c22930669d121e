import { AsyncLocalStorage } from 'node:async_hooks';

/**
 * Why a job uses the disk. This decides how much space the job may use, and whether it is throttled. Repairs and restores count as
 * recoveries.
 * - `routine` is work that can wait, such as a test restore or a read.
 * - `repair` fixes an etcd that is still running: an undelete, a rollback, or a backup for a recovery.
 * - `restore` restores the etcd for which the disk space was reserved.
 */
export type Purpose = 'routine' | 'repair' | 'restore';

const purposes = new AsyncLocalStorage<Purpose>();

/**
 * Runs `work` as routine work, a repair or a restore. This purpose determines how much disk space the work may use, and whether its I/O is
 * throttled. Jobs that `work` starts in this process inherit the purpose.
 */
export function workingFor<Result>(purpose: Purpose, work: () => Result): Result {
  return purposes.run(purpose, work);
}

export function currentPurpose(): Purpose {
  return purposes.getStore() ?? 'routine';
}

export function isRecovery(): boolean {
  return currentPurpose() !== 'routine';
}
