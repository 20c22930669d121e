export interface Backoff {
  /** The delay after the first attempt. */
  firstMs: number;
  maxMs: number;
  /** Each delay is this many times the one before. The default is 2. */
  factor?: number;
}

/** Returns how long to wait after the given attempt, with exponential backoff and no jitter. The first attempt has the number 1. */
export function backoffMs(attempt: number, { firstMs, maxMs, factor = 2 }: Backoff): number {
  // Cap the exponential factor. It could otherwise grow to Infinity, and a `firstMs` of 0 times Infinity is NaN.
  return Math.min(firstMs * Math.min(factor ** (attempt - 1), Number.MAX_SAFE_INTEGER), maxMs);
}

/** Returns the delay that follows `lastMs`, for a caller that keeps its last delay and does not count attempts. */
export function nextBackoffMs(lastMs: number, maxMs: number): number {
  return backoffMs(2, { firstMs: lastMs, maxMs });
}
