/** etcd-ops multiplies its response timeouts by this environment variable (`packages/core/src/base/response-timer.ts`). */
export const TIMEOUT_FACTOR = 'ETCD_OPS_TEST_TIMEOUT_FACTOR';

/**
 * Restores the production timeouts, for a test in which a timeout must expire. If called inside a test, the change lasts until that test
 * ends. If called anywhere else, it lasts for the rest of the file, which concurrent tests require. Running processes and open connections
 * keep their current timeouts.
 */
export function useRealTimeouts(): void {
  process.env[TIMEOUT_FACTOR] = '1';
}
