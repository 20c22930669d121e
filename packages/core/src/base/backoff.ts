export interface Backoff {
  /** The delay after the first attempt. */
  firstMs: number;
  maxMs: number;
  /** Each delay is this many times the one before. The default is 2. */
  factor?: number;
}

/** Returns the delay of an exponential backoff after an attempt, which is counted from 1. It has no jitter. */
export function backoffMs(attempt: number, { firstMs, maxMs, factor = 2 }: Backoff): number {
  // Keep the power finite, because a first delay of 0 times Infinity is NaN.
  return Math.min(firstMs * Math.min(factor ** (attempt - 1), Number.MAX_SAFE_INTEGER), maxMs);
}

/** Returns the delay that follows `lastMs`, for a caller that keeps its last delay and does not count attempts. */
export function nextBackoffMs(lastMs: number, maxMs: number): number {
  return backoffMs(2, { firstMs: lastMs, maxMs });
}
