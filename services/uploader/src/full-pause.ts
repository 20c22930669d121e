import { growingPause } from '@etcd-ops/bus';
import type { UploaderSettings } from './settings.ts';

/**
 * Returns the backoff after a failed full snapshot. It is longer if the spool is out of space, because that lasts until an operator acts or
 * another snapshot ends. Most other failures pass within seconds.
 */
export function fullBackoffMs(
  attempt: number,
  code: string,
  { spoolFullBackoffMs, taskBackoffMs }: Pick<UploaderSettings, 'spoolFullBackoffMs' | 'taskBackoffMs'>,
): number {
  if (code === 'SPOOL_FULL') return growingPause(attempt, spoolFullBackoffMs, 8 * spoolFullBackoffMs);
  return growingPause(attempt, taskBackoffMs);
}
