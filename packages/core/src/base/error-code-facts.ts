import type { Remedy } from './remedy/remedy.ts';

/** Description of a failure, independent of where it happens. */
export interface ErrorCodeFacts {
  /** Process exit code; one per family, so that scripts can distinguish the families. */
  exit: number;
  cause: string;
  remedy: Remedy<string>;
  retriable: boolean;
}
