/** One run of a test file. It ends at the first failure. */
export interface Turn {
  file: string;
  /** The source files that contain injected faults. */
  sources: readonly string[];
  /** Names of the tests to run. Default: all. */
  tests?: readonly string[] | undefined;
  fault?: { id: string; hitLimit: number } | undefined;
}

export interface Outcome {
  failure?: string;
  failedTest?: string;
  /** An error that no test has handled. It may come from an earlier run in the same worker. */
  stray?: string;
  /** The duration of each test that ran, by test name. */
  msOf: Record<string, number>;
  /** Only in a run without a fault: how often each test ran the code of each fault. */
  hitsOf?: Record<string, Record<string, number>>;
  /** Only in a run without a fault: whether replacing a condition with a constant would have changed its value, by test and fault. */
  changesOf?: Record<string, Record<string, boolean>>;
  /** Only in a run without a fault: the faults whose code ran outside any test file. */
  atLoad?: string[];
}

/** The test name that is used while a file loads and while its hooks run. */
export const SET_UP = '(set-up)';
