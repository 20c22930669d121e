import type { Remedy } from './remedy/remedy.ts';

/** The general description of an error code, which is the same wherever the error occurs. */
export interface ErrorCodeFacts {
  /**
   * The exit code of the process. Each family of errors (such as etcd or store errors) has a different exit code, so that scripts can
   * distinguish them.
   */
  exit: number;
  cause: string;
  /**
   * What the user can do. No remedy, general or specific, promises that the work resumes or is retried, because a daemon and a command that
   * exits show the same errors.
   */
  remedy: Remedy<string>;
  retriable: boolean;
}
