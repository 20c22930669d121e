import type { TestOptions } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    skipReason?: string;
  }
}

/**
 * Returns options that skip a suite or a test if `reason` is set. The summary of the run prints the reason, which vitest's `skipIf` cannot
 * record.
 */
export function skipFor(reason: string | undefined): Pick<TestOptions, 'skip' | 'meta'> {
  return reason === undefined ? {} : { skip: true, meta: { skipReason: reason } };
}
