import { kindOfTest } from './test-tiers.ts';
import type { FileResult, TestTotals } from './test-totals.ts';

/** If more files than this fail, they probably have a common cause, so none is retried. */
const UNSTEADY_FILES_MAX = 3;
const REPEATS = 2;

/** The result of one vitest run. */
export interface Attempt extends TestTotals {
  readonly exitCode: number;
}

/** The outcome of retrying a failed file of the slow tier. A flaky file has the result of its last retry. */
export type Repeated =
  | { readonly verdict: 'unsteady'; readonly result: FileResult }
  | { readonly verdict: 'failed'; readonly why: string; readonly again?: Attempt };

type RunAlone = (path: string) => Promise<Attempt>;

/** Retries each failed file of the slow tier if the environment may have caused the failure. Returns the outcomes by path. */
export async function repeatFailed(first: Attempt, runAlone: RunAlone): Promise<Map<string, Repeated>> {
  const verdicts = new Map<string, Repeated>();
  if (first.state !== 'finished') return verdicts;
  const failed = first.files.filter(({ path, failures }) => failures.length > 0 && kindOfTest(path).tier === 'slow');
  for (const file of failed) verdicts.set(file.path, await repeat(file, failed.length, runAlone));
  return verdicts;
}

async function repeat(file: FileResult, failedFiles: number, runAlone: RunAlone): Promise<Repeated> {
  if (!file.failures.every(({ isOfEnvironment }) => isOfEnvironment)) {
    return { verdict: 'failed', why: 'was not repeated, because its error does not come from the environment' };
  }
  if (failedFiles > UNSTEADY_FILES_MAX) {
    return { verdict: 'failed', why: `was not repeated, because more than ${UNSTEADY_FILES_MAX} files failed` };
  }
  for (let repeats = 1; ; repeats++) {
    const again = await runAlone(file.path);
    const result = again.files.find(({ path }) => path === file.path);
    if (!hasPassed(again) || result === undefined) return { verdict: 'failed', why: 'also failed alone', again };
    if (result.passed < file.passed + file.failures.filter(({ test }) => test !== undefined).length) {
      return { verdict: 'failed', why: 'skipped some of its tests when it ran alone' };
    }
    if (repeats === REPEATS) return { verdict: 'unsteady', result };
  }
}

export function hasPassed({ exitCode, state, files, troubles }: Attempt): boolean {
  const hasFailures = troubles.length > 0 || files.some(({ failures }) => failures.length > 0);
  return exitCode === 0 && state === 'finished' && !hasFailures && files.some(({ passed }) => passed > 0);
}
