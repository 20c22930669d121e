/**
 * Compares two byte arrays of one class at once, and leaves other values to vitest. Its own `toEqual` takes about a second for each megabyte.
 */
export function equalBytes(left: unknown, right: unknown): boolean | undefined {
  const areBytes = left instanceof Uint8Array && right instanceof Uint8Array && left.constructor === right.constructor;
  return areBytes ? Buffer.compare(left, right) === 0 : undefined;
}
