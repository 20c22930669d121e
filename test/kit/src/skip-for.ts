import type { TestOptions } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    skipReason?: string;
  }
}

/**
 * Options of a suite or a test that is skipped if there is a reason. The summary of the run prints that reason, which vitest's `skipIf`
 * has no place for.
 */
export function skipFor(reason: string | undefined): Pick<TestOptions, 'skip' | 'meta'> {
  return reason === undefined ? {} : { skip: true, meta: { skipReason: reason } };
}
