import { loadavg } from 'node:os';
import { relative } from 'node:path';
import type { Reporter, SerializedError, TestCase, TestModule, TestRunEndReason, TestState, Vitest } from 'vitest/node';
import { isEnvironmentError } from './environment-errors.ts';
import { wholeError } from './test-errors.ts';
import { emptyTotals, readHangs, writeTotals, type FileResult, type TestFailure } from './test-totals.ts';

declare module 'vitest' {
  interface TaskMeta {
    /** Set by `skipFor`. */
    skipReason?: string;
    /** Folder with the logs of the processes of a failed test. */
    logs?: string;
  }
}

/**
 * Writes the totals of a run as JSON. They have the state `running` until the run reaches its end, so a vitest that crashes midway cannot
 * appear green.
 */
export class TotalsReporter implements Reporter {
  readonly #directory: string;
  readonly #ended = new Map<string, FileResult>();
  #nameFilter: RegExp | undefined;
  #root = '';

  constructor(directory: string) {
    this.#directory = directory;
  }

  onInit(vitest: Vitest): void {
    this.#nameFilter = vitest.config.testNamePattern;
    this.#root = vitest.config.root;
    writeTotals(this.#directory, emptyTotals);
  }

  onTestModuleEnd(module: TestModule): void {
    this.#ended.set(module.id, this.#resultOf(module));
    // Write the totals after each file, so that a run that is killed for taking too long still reports what passed and failed.
    writeTotals(this.#directory, { ...emptyTotals, files: [...this.#ended.values()] });
  }

  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly SerializedError[], reason: TestRunEndReason): void {
    const errorsByFile = Map.groupBy(unhandled, (error) =>
      modules.find(({ moduleId }) => moduleId === error['VITEST_TEST_PATH']),
    );
    const files = modules.map((module) => {
      const result = this.#ended.get(module.id) ?? this.#resultOf(module);
      // An unhandled error counts as a crash and is never retried, whatever its error code.
      const others = (errorsByFile.get(module) ?? []).map((error) => ({
        ...failureOf([error]),
        isOfEnvironment: false,
      }));
      return { ...result, failures: [...result.failures, ...others] };
    });
    const troubles = [
      ...(errorsByFile.get(undefined) ?? []).map((error) => `unhandled ${wholeError(error)}`),
      ...readHangs(this.#directory),
      ...(reason === 'interrupted' ? ['the run was interrupted'] : []),
    ];
    writeTotals(this.#directory, { state: 'finished', files, troubles });
  }

  #resultOf(module: TestModule): FileResult {
    const path = relative(this.#root, module.moduleId);
    const tests = (state: TestState): TestCase[] => [...module.children.allTests(state)];
    // A test is pending when its worker crashed.
    const failures: TestFailure[] = [...tests('failed'), ...tests('pending')].map((test) => ({
      test: test.fullName,
      ...failureOf(test.result().errors ?? [], test.meta().logs),
    }));
    const errors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
    if (errors.length > 0 || (failures.length === 0 && !module.ok())) {
      failures.push(failureOf(errors, module.meta().logs));
    }
    const skips = tests('skipped')
      .filter((test) => this.#isWanted(test))
      .map((test) => ({ test: test.fullName, reason: skipReason(test) }));
    const { collectDuration, duration } = module.diagnostic();
    return { path, ms: collectDuration + duration, passed: tests('passed').length, skips, failures };
  }

  /** Returns false for a test that a name filter excludes. Vitest marks such tests as skipped, but they should not be counted. */
  #isWanted(test: TestCase): boolean {
    return this.#nameFilter === undefined || this.#nameFilter.test(test.fullName);
  }
}

function skipReason(test: TestCase): string {
  const result = test.result();
  for (let parent = test.parent; ; parent = parent.parent) {
    if (parent.errors().length > 0) {
      return 'the setup of its suite failed';
    }
    if (parent.type === 'module') {
      break;
    }
  }
  if (result.state === 'skipped' && result.note !== undefined) {
    return result.note;
  }
  return test.options.mode === 'todo' ? 'to do' : (test.meta().skipReason ?? 'no reason given');
}

function failureOf(errors: readonly SerializedError[], logs?: string): TestFailure {
  return {
    error: errors.map(wholeError).join('\n') || 'It did not reach its end.',
    isOfEnvironment: errors.length > 0 && errors.every(isEnvironmentError),
    logs,
    load: loadavg()[0]!,
  };
}
