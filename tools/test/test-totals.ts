import { appendFileSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** What the reporter in vitest passes to the runner. `running` remains when a run crashed or was interrupted. */
export interface TestTotals {
  readonly state: 'running' | 'finished';
  readonly files: readonly FileResult[];
  /** Failures that belong to no file, such as a crashed worker. */
  readonly troubles: readonly string[];
}

export interface FileResult {
  readonly path: string;
  /** Its time, with the loading of its imports. */
  readonly ms: number;
  readonly passed: number;
  readonly skips: readonly { readonly test: string; readonly reason: string }[];
  readonly failures: readonly TestFailure[];
}

export interface TestFailure {
  /** Absent for a failure outside a test: a file that does not load, a set-up, or an unhandled rejection. */
  readonly test?: string | undefined;
  /** All its errors, with their differences, stacks and causes. */
  readonly error: string;
  /** Whether all its errors come from the environment, so that its file may be repeated. */
  readonly isOfEnvironment: boolean;
  /** The folder with the logs of its processes. */
  readonly logs?: string | undefined;
  /** The machine's load average of one minute, when its file ended. */
  readonly load: number;
}

export const emptyTotals: TestTotals = { state: 'running', files: [], troubles: [] };

const TOTALS_FILE = 'totals.json';
const HANGS_FILE = 'hangs.txt';
/** `not_fetched` of tools/launch/bootstrap.sh writes it. */
const NOT_FETCHED_FILE = 'not-fetched.txt';

export function writeTotals(directory: string, totals: TestTotals): void {
  const path = join(directory, TOTALS_FILE);
  writeFileSync(`${path}.part`, JSON.stringify(totals));
  renameSync(`${path}.part`, path);
}

/** Reads the totals of a run. One that failed before vitest started has empty ones. */
export function readTotals(directory: string): TestTotals {
  try {
    return JSON.parse(readFileSync(join(directory, TOTALS_FILE), 'utf8')) as TestTotals;
  } catch {
    return emptyTotals;
  }
}

/** A worker that hangs can no longer tell vitest what it runs, so its watchdog leaves a line in the folder of the report. */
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
