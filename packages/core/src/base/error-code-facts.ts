import type { Remedy } from './remedy/remedy.ts';

/** The general description of an error code, which is the same wherever the error occurs. */
export interface ErrorCodeFacts {
  /** The exit code of the process. Each family of errors has its own, so that scripts can distinguish the families. */
  exit: number;
  cause: string;
  remedy: Remedy<string>;
  retriable: boolean;
}
