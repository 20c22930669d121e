import { basename } from 'node:path';
import { isForbiddenSkip, isOwnDownload, isSkipFor } from './expected-skips.ts';
import type { Attempt, Repeated } from './repeat-failed.ts';
import type { FileResult } from './test-totals.ts';

const SLOWEST_SHOWN = 5;

interface Circumstances {
  readonly repeated?: ReadonlyMap<string, Repeated>;
  readonly failedDownloads?: readonly string[];
  /** A failed download fails the run. */
  readonly isStrict?: boolean;
  /** Each skip without a listed reason fails the run. */
  readonly isRelease?: boolean;
}

export interface Verdict {
  readonly green: boolean;
  /** The slowest files, and the reasons of skips. */
  readonly details: readonly string[];
  /** The problems that need to be fixed. `.ci/run` prints them again at the end of its output. */
  readonly findings: readonly string[];
  readonly totals: string;
}

/** Returns the summary of a run. The run passes only if its totals show that it succeeded. */
export function judge(first: Attempt, circumstances: Circumstances = {}): Verdict {
  const { repeated, failedDownloads = [], isStrict = false, isRelease = false } = circumstances;
  const files = first.files.map((file) => {
    const outcome = repeated?.get(file.path);
    return outcome?.verdict === 'unsteady' ? outcome.result : file;
  });
  const reasons = files.flatMap(({ skips }) => skips.map(({ reason }) => reason));
  const downloads = [...failedDownloads, ...new Set(reasons.filter(isOwnDownload))].map((download) => {
    const skipped = reasons.filter((reason) => isSkipFor(download, reason)).length;
    return `not fetched, ${skipped} skipped for it: ${download}`;
  });
  const troubles = [
    ...troublesOf(first),
    ...[...new Set(reasons)]
      .filter((reason) => isForbiddenSkip(reason, { isRelease }))
      .map((reason) => `tests that must run were skipped: ${reason}`),
    ...(isStrict ? downloads : []),
  ];
  const passed = files.reduce((sum, file) => sum + file.passed, 0);
  const failed = files.reduce((sum, file) => sum + file.failures.length, troubles.length);
  return {
    green: failed === 0 && passed > 0,
    details: [...slowestFiles(first.files), ...skipsByReason(files)],
    findings: [
      ...(isStrict ? [] : downloads),
      ...first.files.flatMap((file) => findingsOf(file, repeated?.get(file.path))),
      ...troubles.map((trouble) => entry('failed', trouble)),
      ...(passed + failed === 0 ? ['no test ran'] : []),
    ],
    totals: `${passed} passed, ${failed} failed, ${reasons.length} skipped`,
  };
}

function troublesOf({ state, exitCode, troubles, files }: Attempt): readonly string[] {
  if (state !== 'finished') return [...troubles, `the run ended with code ${exitCode} before vitest could report`];
  const isExplained = files.length === 0 || troubles.length > 0 || files.some(({ failures }) => failures.length > 0);
  return exitCode === 0 || isExplained ? troubles : [`the run ended with code ${exitCode} although no test failed`];
}

function findingsOf(file: FileResult, outcome: Repeated | undefined): string[] {
  const first = failuresOf(outcome?.verdict ?? 'failed', file);
  if (outcome === undefined) return first;
  if (outcome.verdict === 'unsteady') {
    return [...first, `  The file then passed twice alone. Find its fault with: bin/test --stress ${file.path}`];
  }
  const { why, again } = outcome;
  return [
    ...first,
    `  The file ${why}.`,
    ...(again?.files ?? []).flatMap((repeat) => failuresOf('failed again', repeat)),
    ...(again === undefined ? [] : troublesOf(again)).map((trouble) => entry('failed again', trouble)),
  ];
}

function failuresOf(label: string, { path, failures }: FileResult): string[] {
  return failures.map(({ test, error, logs, load }) => {
    const name = test === undefined ? path : `${path} > ${test}`;
    return entry(label, `${name}: ${error}\nload: ${load.toFixed(1)}${logs === undefined ? '' : `\nlogs: ${logs}`}`);
  });
}

/** Formats one entry of the summary. Continuation lines are indented, so that a line of an error cannot be mistaken for the totals. */
function entry(label: string, text: string): string {
  return `${label}: ${text.replaceAll('\n', '\n  ')}`;
}

function slowestFiles(files: readonly FileResult[]): string[] {
  if (files.length <= SLOWEST_SHOWN) return [];
  const slowest = files.toSorted((left, right) => right.ms - left.ms).slice(0, SLOWEST_SHOWN);
  return ['slowest files:', ...slowest.map(({ path, ms }) => `${(ms / 1000).toFixed(1).padStart(7)} s  ${path}`)];
}

/** Returns one line for each skip reason. The line lists the test files if there are only a few. */
function skipsByReason(files: readonly FileResult[]): string[] {
  const all = files.flatMap(({ path, skips }) => skips.map(({ reason }) => ({ reason, name: basename(path) })));
  return [...Map.groupBy(all, ({ reason }) => reason)].map(([reason, tests]) => {
    const names = [...new Set(tests.map(({ name }) => name))];
    return `skipped ${tests.length}: ${reason} (${names.length > 2 ? `${names.length} files` : names.join(', ')})`;
  });
}
