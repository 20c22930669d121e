import { appendFileSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The results that the vitest reporter passes to the runner. The state stays `running` if a run crashed or was interrupted. */
export interface TestTotals {
  readonly state: 'running' | 'finished';
  readonly files: readonly FileResult[];
  /** Failures that belong to no file, such as a crashed worker. */
  readonly troubles: readonly string[];
}

export interface FileResult {
  readonly path: string;
  /** The duration of the test file, including the time to load its imports. */
  readonly ms: number;
  readonly passed: number;
  readonly skips: readonly { readonly test: string; readonly reason: string }[];
  readonly failures: readonly TestFailure[];
}

export interface TestFailure {
  /** Absent for a failure outside a test: a file that does not load, a set-up, or an unhandled rejection. */
  readonly test?: string | undefined;
  /** All errors of the failure, with their diffs, stack traces and causes. */
  readonly error: string;
  /** True if all the errors come from the environment, so that the test file may be retried. */
  readonly isOfEnvironment: boolean;
  /** The folder with the logs of the processes that the test started. */
  readonly logs?: string | undefined;
  /** The machine's one-minute load average when the test file finished. */
  readonly load: number;
}

export const emptyTotals: TestTotals = { state: 'running', files: [], troubles: [] };

const TOTALS_FILE = 'totals.json';
const HANGS_FILE = 'hangs.txt';
/** The list of failed downloads, which `not_fetched` in tools/launch/bootstrap.sh writes. */
const NOT_FETCHED_FILE = 'not-fetched.txt';

export function writeTotals(directory: string, totals: TestTotals): void {
  const path = join(directory, TOTALS_FILE);
  writeFileSync(`${path}.part`, JSON.stringify(totals));
  renameSync(`${path}.part`, path);
}

/** Reads the totals of a run. They are empty if the run failed before vitest started. */
export function readTotals(directory: string): TestTotals {
  try {
    return JSON.parse(readFileSync(join(directory, TOTALS_FILE), 'utf8')) as TestTotals;
  } catch {
    return emptyTotals;
  }
}

/** Records a hung test in the report folder. The watchdog calls this, because a hung worker cannot report to vitest. */
export function recordHang(directory: string, line: string): void {
  appendFileSync(join(directory, HANGS_FILE), `${line}\n`);
}

export function readHangs(directory: string): string[] {
  return readLines(join(directory, HANGS_FILE));
}

/** Returns a line `<program>: <cause>` for each program that the run needs and could not fetch or build. */
export function readFailedDownloads(directory: string): string[] {
  return [...new Set(readLines(join(directory, NOT_FETCHED_FILE)))];
}

function readLines(path: string): string[] {
  return existsSync(path) ? readFileSync(path, 'utf8').trimEnd().split('\n') : [];
}
