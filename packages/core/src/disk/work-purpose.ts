import { AsyncLocalStorage } from 'node:async_hooks';

/**
 * Why a job uses the disk, which decides how much space it may use, and how fast. Repairs and restores are the recoveries.
 * - `routine` can wait, as a test restore or a read can.
 * - `repair` repairs an etcd that still runs: an undelete, a rollback, or a backup for a recovery.
 * - `restore` brings back the etcd for which the reserve was kept.
 */
export type Purpose = 'routine' | 'repair' | 'restore';

const purposes = new AsyncLocalStorage<Purpose>();

/** Runs work for a purpose, which also holds for the jobs that it starts in this process. */
export function workingFor<Result>(purpose: Purpose, work: () => Result): Result {
  return purposes.run(purpose, work);
}

export function currentPurpose(): Purpose {
  return purposes.getStore() ?? 'routine';
}

export function isRecovery(): boolean {
  return currentPurpose() !== 'routine';
}
