import { growingPause } from '@etcd-ops/bus';
import { EtcdOpsError, isOutOfSpace } from '@etcd-ops/core';
import type { UploaderSettings } from './settings.ts';

type Pauses = Pick<UploaderSettings, 'spoolFullBackoffMs' | 'taskBackoffMs'>;

/**
 * The number of attempts for a full snapshot when disk space is short. A second attempt can succeed for two reasons. The first attempt
 * frees space by deleting cached snapshots from the spool directory, and the second attempt may run on another uploader.
 */
const ATTEMPTS_WITHOUT_SPACE = 2;

/** Returns the backoff after a failed full snapshot. */
export function fullBackoffMs(attempt: number, code: string, { spoolFullBackoffMs, taskBackoffMs }: Pauses): number {
  if (code !== 'SPOOL_FULL' || spoolFullBackoffMs === 0) return growingPause(attempt, taskBackoffMs);
  return growingPause(attempt, spoolFullBackoffMs, 8 * spoolFullBackoffMs);
}

/**
 * Ends a full snapshot task that repeatedly runs out of disk space, instead of retrying it. The scheduler requests the snapshot again
 * later.
 *
 * The task must not wait in the queue, because a cluster can have only one full snapshot task there. It would block a snapshot that
 * `recover` requests, which is allowed to use more disk space and so might succeed.
 */
export function endWithoutSpace(error: unknown, attempt: number, { spoolFullBackoffMs }: Pauses): unknown {
  if (!isOutOfSpace(error) || attempt < ATTEMPTS_WITHOUT_SPACE || spoolFullBackoffMs > 0) return error;
  const { code, message, remedy, facts, cause } = error;
  return EtcdOpsError.relayed(code, { message, remedy, facts, cause, isFinal: true });
}
