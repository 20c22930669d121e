/**
 * If the work under `using` fails and its clean-up fails, too, JavaScript throws a `SuppressedError`, which has the
 * code and the message of neither. The failure of the work decides what happens next, and reports name both.
 */

/** One error, such as the reason of an abort, can end any number of jobs. */
const CLEAN_UPS_MAX = 3;
const cleanUps = new WeakMap<Error, readonly unknown[]>();

/** Returns the failure of the work, and remembers those of its clean-up. Any other value is returned as it is. */
export function firstFailure(thrown: unknown): unknown {
  // It goes by the name, because the console's pages load this in browsers that lack the class.
  if (!(thrown instanceof Error) || thrown.name !== 'SuppressedError') return thrown;
  const { suppressed, error } = thrown as SuppressedError;
  const first = firstFailure(suppressed);
  return noteCleanUps(first instanceof Error ? first : new Error(String(first)), [
    firstFailure(error),
    ...cleanUpFailures(error),
  ]);
}

/** Returns what failed in the clean-up after an error or after one of its causes. */
export function cleanUpFailures(thrown: unknown): unknown[] {
  const chain = new Set<Error>();
  for (let one = firstFailure(thrown); one instanceof Error && !chain.has(one); one = firstFailure(one.cause)) {
    chain.add(one);
  }
  const all = new Set([...chain].flatMap((one) => cleanUps.get(one) ?? []));
  // A clean-up that waits for the work throws the same error again.
  return [...all].filter((one) => !chain.has(one as Error));
}

/** Adds failures of a clean-up to an error. One that rewords another without having it as its cause needs this. */
export function noteCleanUps(error: unknown, failures: readonly unknown[]): unknown {
  if (error instanceof Error) {
    cleanUps.set(error, [...new Set([...(cleanUps.get(error) ?? []), ...failures])].slice(-CLEAN_UPS_MAX));
  }
  return error;
}
