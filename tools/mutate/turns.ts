/** One run of a test file. It ends at the first failure. */
export interface Turn {
  file: string;
  /** The files with faults. */
  sources: readonly string[];
  /** Names of the tests to run. Default: all. */
  tests?: readonly string[] | undefined;
  fault?: { id: string; hitLimit: number } | undefined;
}

export interface Outcome {
  failure?: string;
  failedTest?: string;
  /** An error that no test has handled. It may come from an earlier turn. */
  stray?: string;
  /** By the name of each test that ran. */
  msOf: Record<string, number>;
  /** In a turn without a fault: how often each test came by the place of each fault. */
  hitsOf?: Record<string, Record<string, number>>;
  /** In such a turn: whether a constant in place of a condition would have changed its value, by test and fault. */
  changesOf?: Record<string, Record<string, boolean>>;
  /** In such a turn: the faults whose place ran outside of any test file. */
  atLoad?: string[];
}

/** Stands for the name of a test while a file loads, and in its hooks. */
export const SET_UP = '(set-up)';
