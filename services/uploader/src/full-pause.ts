import { growingPause } from '@etcd-ops/bus';
import { EtcdOpsError, isOutOfSpace } from '@etcd-ops/core';
import type { UploaderSettings } from './settings.ts';

type Pauses = Pick<UploaderSettings, 'spoolFullBackoffMs' | 'taskBackoffMs'>;

/** The first attempt removes the fulls that were kept, and the second may reach another uploader. */
const ATTEMPTS_WITHOUT_ROOM = 2;

/** Returns the backoff after a failed full snapshot. */
export function fullBackoffMs(attempt: number, code: string, { spoolFullBackoffMs, taskBackoffMs }: Pauses): number {
  if (code !== 'SPOOL_FULL' || spoolFullBackoffMs === 0) return growingPause(attempt, taskBackoffMs);
  return growingPause(attempt, spoolFullBackoffMs, 8 * spoolFullBackoffMs);
}

/**
 * Makes a lasting lack of room the end of a task, which the scheduler then orders again. A cluster has one place in the
 * queue, so a full that waited there would keep out that of a recovery, which may use more room.
 */
export function endWithoutRoom(error: unknown, attempt: number, { spoolFullBackoffMs }: Pauses): unknown {
  if (!isOutOfSpace(error) || attempt < ATTEMPTS_WITHOUT_ROOM || spoolFullBackoffMs > 0) return error;
  const { code, message, remedy, facts, cause } = error;
  return EtcdOpsError.relayed(code, { message, remedy, facts, cause, isFinal: true });
}
