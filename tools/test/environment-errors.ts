// A race that loses a write once in ten runs passes two repeats. So a failed file is repeated only after an error that is known to come
// from its environment. Only codes count, because the message of any assertion or crash may quote such an error.
import type { ReportedError } from './test-errors.ts';

/** Node sets the first two codes, the client of NATS the third, and `ServerStartError` the last. */
const CODES = new Set<unknown>(['ECONNREFUSED', 'EADDRINUSE', 'CONNECTION_REFUSED', 'SERVER_NOT_STARTED']);

/** Returns whether an error is a refused connection, a busy port, or a server of the test that did not start. */
export function isEnvironmentError(reported: unknown): boolean {
  const { name, message, code, cause, error, suppressed } = (reported ?? {}) as ReportedError;
  if (name === 'SuppressedError') return isEnvironmentError(error) && isEnvironmentError(suppressed);
  if (name === 'TypeError' && message === 'fetch failed') return isEnvironmentError(cause);
  // `expect.poll` rethrows the last error of a wait that has timed out, and adds a cause to it.
  return CODES.has(code) && (cause === undefined || code === 'SERVER_NOT_STARTED');
}
