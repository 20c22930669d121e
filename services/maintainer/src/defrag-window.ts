import type { ClusterSpec } from '@etcd-ops/bus';
import { backoffMs } from '@etcd-ops/core';

export const ATTEMPTS_MAX = 3;
/** The first pause before a retry, which gives a member time to restart or catch up. */
export const FIRST_PAUSE_MS = 30_000;
const PAUSE_MS_MAX = 600_000;
/**
 * A scheduled defragmentation without a maintenance window expires if the maintainer process started more than this many milliseconds after
 * the `tick`.
 */
const RESTART_MS_MAX = 600_000;

/**
 * Returns the end of the maintenance window, after which no further member is defragmented. A task that a user requested has no such
 * deadline. A scheduled task without a window may wait in the queue for any length of time. It expires only if the maintainer process
 * started long after the task's tick.
 */
export function windowEndOf(
  { tick }: { tick?: string },
  { windowMs }: ClusterSpec['defrag'],
  runningSinceMs = 0,
): number | undefined {
  if (tick === undefined) return undefined;
  const endMs = Date.parse(tick) + (windowMs ?? RESTART_MS_MAX);
  return windowMs !== undefined || runningSinceMs > endMs ? endMs : undefined;
}

/** Returns the pause before the next attempt after a defragmentation was refused, for example because a member is unhealthy. */
export function pauseAfter(attempt: number): number {
  return backoffMs(attempt, { firstMs: FIRST_PAUSE_MS, maxMs: PAUSE_MS_MAX });
}

/** Returns how many attempts fit into the maintenance window. */
export function attemptsWithin(windowMs = 0): number {
  let attempts = 1;
  for (let atMs = pauseAfter(1); atMs < windowMs; atMs += pauseAfter(attempts)) attempts++;
  return Math.max(ATTEMPTS_MAX, attempts);
}
