// Decides which test failures may be retried. Retries would hide a race that loses a write once in ten runs, so a failed file is retried
// only after an error that is known to come from the environment. Only error codes are checked, because the message of any assertion or
// crash may quote such an error.
import type { ReportedError } from './test-errors.ts';

/** Node sets the first two codes, the client of NATS the third, and `ServerStartError` the last. */
const CODES = new Set<unknown>(['ECONNREFUSED', 'EADDRINUSE', 'CONNECTION_REFUSED', 'SERVER_NOT_STARTED']);

/** Returns whether an error is a refused connection, a busy port, or a server of the test that did not start. */
export function isEnvironmentError(reported: unknown): boolean {
  const { name, message, code, cause, error, suppressed } = (reported ?? {}) as ReportedError;
  if (name === 'SuppressedError') return isEnvironmentError(error) && isEnvironmentError(suppressed);
  if (name === 'TypeError' && message === 'fetch failed') return isEnvironmentError(cause);
  // An error with a cause may be a timeout: `expect.poll` rethrows its last error when it times out, and adds a cause to that error.
  return CODES.has(code) && (cause === undefined || code === 'SERVER_NOT_STARTED');
}
