import type { Tester } from 'vitest';

/** Compares two byte arrays of one class at once. Vitest's own `toEqual` takes about a second for each megabyte. */
export const equalBytes: Tester = (left: unknown, right: unknown) =>
  left instanceof Uint8Array && right instanceof Uint8Array && left.constructor === right.constructor
    ? Buffer.compare(left, right) === 0
    : undefined;
