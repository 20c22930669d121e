import { growingPause } from '@etcd-ops/bus';
import { EtcdOpsError, isOutOfSpace } from '@etcd-ops/core';
import type { UploaderSettings } from './settings.ts';

type Pauses = Pick<UploaderSettings, 'spoolFullBackoffMs' | 'taskBackoffMs'>;

/**
 * The number of attempts for a full snapshot when disk space is short. The first attempt frees space by deleting cached snapshots from the
 * spool directory, and the second may run on another uploader.
 */
const ATTEMPTS_WITHOUT_ROOM = 2;

/** Returns the backoff after a failed full snapshot. */
export function fullBackoffMs(attempt: number, code: string, { spoolFullBackoffMs, taskBackoffMs }: Pauses): number {
  if (code !== 'SPOOL_FULL' || spoolFullBackoffMs === 0) return growingPause(attempt, taskBackoffMs);
  return growingPause(attempt, spoolFullBackoffMs, 8 * spoolFullBackoffMs);
}

/**
 * Ends a task that repeatedly runs out of disk space, instead of retrying it. The scheduler requests the snapshot again later. A cluster
 * can have only one full snapshot in the queue, so a waiting task would block a snapshot that a recovery requests. The recovery's snapshot
 * is allowed to use more disk space, so it might succeed.
 */
export function endWithoutRoom(error: unknown, attempt: number, { spoolFullBackoffMs }: Pauses): unknown {
  if (!isOutOfSpace(error) || attempt < ATTEMPTS_WITHOUT_ROOM || spoolFullBackoffMs > 0) return error;
  const { code, message, remedy, facts, cause } = error;
  return EtcdOpsError.relayed(code, { message, remedy, facts, cause, isFinal: true });
}
