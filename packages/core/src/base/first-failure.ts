/**
 * Unwraps the `SuppressedError` that JavaScript throws when both the work in a `using` scope and its cleanup fail. That error has neither
 * the code nor the message of the two original errors. The error of the work decides what happens next, and reports mention both.
 */

/** The number of cleanup errors kept per error. It is limited, because one error, such as an abort reason, can end any number of jobs. */
const CLEAN_UPS_MAX = 3;
const cleanUps = new WeakMap<Error, readonly unknown[]>();

/** Returns the error of the work, and remembers the errors of its cleanup. Any other value is returned unchanged. */
export function firstFailure(thrown: unknown): unknown {
  // Check the name instead of the class, because the console loads this file in browsers that do not have `SuppressedError`.
  if (!(thrown instanceof Error) || thrown.name !== 'SuppressedError') return thrown;
  const { suppressed, error } = thrown as SuppressedError;
  const first = firstFailure(suppressed);
  return noteCleanUps(first instanceof Error ? first : new Error(String(first)), [
    firstFailure(error),
    ...cleanUpFailures(error),
  ]);
}

/** Returns the cleanup errors that followed an error or one of its causes. */
export function cleanUpFailures(thrown: unknown): unknown[] {
  const chain = new Set<Error>();
  for (let one = firstFailure(thrown); one instanceof Error && !chain.has(one); one = firstFailure(one.cause)) {
    chain.add(one);
  }
  const all = new Set([...chain].flatMap((one) => cleanUps.get(one) ?? []));
  // Skip duplicates, because a cleanup that awaits the work throws the same error again.
  return [...all].filter((one) => !chain.has(one as Error));
}

/** Attaches cleanup errors to an error. This is needed when an error rewords another error without keeping it as its cause. */
export function noteCleanUps(error: unknown, failures: readonly unknown[]): unknown {
  if (error instanceof Error) {
    cleanUps.set(error, [...new Set([...(cleanUps.get(error) ?? []), ...failures])].slice(-CLEAN_UPS_MAX));
  }
  return error;
}
