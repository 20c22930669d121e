import { appendFileSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isForbiddenSkip } from './expected-skips.ts';

/** Totals that the vitest reporter passes to the summary. `running` remains when a run crashed. */
export interface TestTotals {
  readonly state: 'running' | 'finished';
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** Failures outside a single test: a file that does not load, an unhandled rejection, a crashed worker. */
  readonly troubles: readonly string[];
  readonly skips: readonly { readonly test: string; readonly reason: string }[];
  readonly failures?: readonly TestFailure[];
  /** The time of each file, with the loading of its imports. */
  readonly files?: readonly { readonly path: string; readonly ms: number }[];
}

export interface TestFailure {
  readonly test: string;
  /** The first line of its first error. */
  readonly cause?: string | undefined;
  /** The folder with the logs of its processes. */
  readonly logs?: string | undefined;
}

export const emptyTotals: TestTotals = { state: 'running', passed: 0, failed: 0, skipped: 0, troubles: [], skips: [] };

const SLOWEST_SHOWN = 5;
const fileName = 'totals.json';
const HANGS_FILE = 'hangs.txt';

export function writeTotals(directory: string, totals: TestTotals): void {
  const path = join(directory, fileName);
  writeFileSync(`${path}.part`, JSON.stringify(totals));
  renameSync(`${path}.part`, path);
}

/** Reads the totals of a run; undefined when it failed before vitest started. */
export function readTotals(directory: string): TestTotals | undefined {
  try {
    return JSON.parse(readFileSync(join(directory, fileName), 'utf8')) as TestTotals;
  } catch {
    return undefined;
  }
}

/** A worker that hangs can no longer tell vitest what it runs, so its watchdog leaves a line in the folder of the report. */
export function recordHang(directory: string, line: string): void {
  appendFileSync(join(directory, HANGS_FILE), `${line}\n`);
}

export function readHangs(directory: string): string[] {
  const path = join(directory, HANGS_FILE);
  return existsSync(path) ? readFileSync(path, 'utf8').trimEnd().split('\n') : [];
}

export interface Verdict {
  readonly green: boolean;
  readonly lines: readonly string[];
}

/** Turns the totals of a run and the exit code of its process into the final summary; green only when the totals prove it. */
export function judge(totals: TestTotals | undefined, exitCode: number, { isRelease = false } = {}): Verdict {
  const { passed, skipped } = totals ?? emptyTotals;
  let { failed } = totals ?? emptyTotals;
  const lines = [...slowestFiles(totals?.files ?? []), ...skipsByReason(totals?.skips ?? [])];
  for (const { test, cause, logs } of totals?.failures ?? []) {
    lines.push(
      `failed: ${test}${cause === undefined ? '' : `: ${cause}`}`,
      ...(logs === undefined ? [] : [`  logs: ${logs}`]),
    );
  }
  lines.push(...(totals?.troubles ?? []).map((trouble) => `failed: ${trouble}`));
  for (const reason of new Set(totals?.skips.map((skip) => skip.reason))) {
    if (!isForbiddenSkip(reason, { isRelease })) continue;
    failed += 1;
    lines.push(`failed: tests that must run were skipped: ${reason}`);
  }
  if (totals?.state !== 'finished') {
    failed += 1;
    lines.push(`failed: the run ended with code ${exitCode} before vitest could report`);
  } else if (passed + failed === 0) {
    lines.push('no test ran');
  } else if (failed === 0 && exitCode !== 0) {
    failed += 1;
    lines.push(`failed: the run ended with code ${exitCode} although no test failed`);
  }

  lines.push(`${passed} passed, ${failed} failed, ${skipped} skipped`);
  return { green: exitCode === 0 && failed === 0 && passed > 0, lines };
}

function slowestFiles(files: NonNullable<TestTotals['files']>): string[] {
  if (files.length <= SLOWEST_SHOWN) return [];
  const slowest = files.toSorted((left, right) => right.ms - left.ms).slice(0, SLOWEST_SHOWN);
  return ['slowest files:', ...slowest.map(({ path, ms }) => `${(ms / 1000).toFixed(1).padStart(7)} s  ${path}`)];
}

/** Returns one line for each reason, which names the files if there are few. */
function skipsByReason(skips: TestTotals['skips']): string[] {
  return [...Map.groupBy(skips, ({ reason }) => reason)].map(([reason, tests]) => {
    const files = [...new Set(tests.map(({ test }) => basename(test.split(' > ', 1)[0]!)))];
    return `skipped ${tests.length}: ${reason} (${files.length > 2 ? `${files.length} files` : files.join(', ')})`;
  });
}
