/** The product multiplies its limits for an answer by this variable: `packages/core/src/base/response-timer.ts`. */
export const TIMEOUT_FACTOR = 'ETCD_OPS_TEST_TIMEOUT_FACTOR';

/**
 * Gives the product the limits that users have, for a test in which one runs out. Within a test, it holds until that test ends. Anywhere
 * else, it holds for the rest of the file, which is what concurrent tests need. Running processes and open connections keep their limits.
 */
export function useRealTimeouts(): void {
  process.env[TIMEOUT_FACTOR] = '1';
}
