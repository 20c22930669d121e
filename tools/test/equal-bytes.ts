/**
 * Compares two byte arrays of the same class quickly, and leaves other values to vitest, whose `toEqual` takes about a second per megabyte.
 */
export function equalBytes(left: unknown, right: unknown): boolean | undefined {
  const areBytes = left instanceof Uint8Array && right instanceof Uint8Array && left.constructor === right.constructor;
  return areBytes ? Buffer.compare(left, right) === 0 : undefined;
}
