/**
 * Unwraps the `SuppressedError` that JavaScript throws when the code in a `using` scope fails and the scope's cleanup fails too. A
 * `SuppressedError` has neither the code nor the message of those two errors. Callers handle the first error. The cleanup error is only
 * mentioned in error reports.
 */

/**
 * The maximum number of cleanup errors that are attached to one original error. Many jobs can fail with the same error object, such as an
 * abort reason, so without a limit that object could collect any number of cleanup errors.
 */
const CLEAN_UPS_MAX = 3;
const cleanUps = new WeakMap<Error, readonly unknown[]>();

/** Returns the original error of a `SuppressedError`, and remembers the cleanup errors. Any other value is returned unchanged. */
export function firstFailure(thrown: unknown): unknown {
  // Check the name instead of the class, because the console loads this file in browsers that do not have `SuppressedError`.
  if (!(thrown instanceof Error) || thrown.name !== 'SuppressedError') return thrown;
  // `suppressed` is the original error, and `error` is that of the cleanup. Each may be a `SuppressedError` itself.
  const { suppressed, error } = thrown as SuppressedError;
  const first = firstFailure(suppressed);
  return noteCleanUps(first instanceof Error ? first : new Error(String(first)), [
    firstFailure(error),
    ...cleanUpFailures(error),
  ]);
}

/** Returns the cleanup errors that followed an error or one of its causes. */
export function cleanUpFailures(thrown: unknown): unknown[] {
  const causeChain = new Set<Error>();
  for (
    let error = firstFailure(thrown);
    error instanceof Error && !causeChain.has(error);
    error = firstFailure(error.cause)
  ) {
    causeChain.add(error);
  }
  const failures = new Set([...causeChain].flatMap((error) => cleanUps.get(error) ?? []));
  // Skip duplicates. A cleanup step that awaits the failed work rethrows the original error.
  return [...failures].filter((error) => !causeChain.has(error as Error));
}

/** Attaches cleanup errors to an error. Use it when a new error replaces the original error and does not keep it as `cause`. */
export function noteCleanUps(error: unknown, failures: readonly unknown[]): unknown {
  if (error instanceof Error) {
    cleanUps.set(error, [...new Set([...(cleanUps.get(error) ?? []), ...failures])].slice(-CLEAN_UPS_MAX));
  }
  return error;
}
