import { isEtcdOpsError, retry } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';

const PAUSES = { delayMs: 1_000, delayMsMax: 10_000 };

export function logUnreadableFence(logger: Logger, error: unknown): void {
  logger.error('fence-unreadable', { error });
}

/**
 * Repeats a step of the daemon's start for as long as it cannot read a fence file. There is no deadline, because a daemon that exits could
 * no longer send an alert.
 */
export async function retryWhileFenceUnreadable<Result>(
  step: () => Promise<Result>,
  { logger, signal, onFailure }: { logger: Logger; signal?: AbortSignal; onFailure?: (error: unknown) => void },
): Promise<Result> {
  return await retry(step, {
    ...PAUSES,
    signal,
    shouldRetry: (error) => isEtcdOpsError(error, 'FENCE_UNREADABLE'),
    onRetry: ({ error, attempt }) => {
      if (attempt === 1) logUnreadableFence(logger, error);
      onFailure?.(error);
    },
  });
}
