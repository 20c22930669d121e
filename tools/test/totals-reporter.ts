import { relative } from 'node:path';
import type { Reporter, SerializedError, TestCase, TestModule, TestRunEndReason, Vitest } from 'vitest/node';
import { emptyTotals, readHangs, writeTotals, type TestFailure, type TestTotals } from './test-totals.ts';

declare module 'vitest' {
  interface TaskMeta {
    /** Set by `skipFor`. */
    skipReason?: string;
    /** Folder with the logs of the processes of a failed test. */
    logs?: string;
  }
}

/**
 * Writes the totals of a run as JSON. The first write has the state `running`, and only a run that reaches its end replaces it: a vitest
 * that crashes midway cannot appear green.
 */
export class TotalsReporter implements Reporter {
  readonly #directory: string;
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

  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly SerializedError[], reason: TestRunEndReason): void {
    const totals = { passed: 0, failed: 0, skipped: 0 };
    const troubles = [...unhandled.map((error) => `unhandled: ${firstLine(error)}`), ...readHangs(this.#directory)];
    const skips: { test: string; reason: string }[] = [];
    const failures: TestFailure[] = [];
    if (reason === 'interrupted') {
      troubles.push('the run was interrupted');
    }
    const files: { path: string; ms: number }[] = [];
    for (const module of modules) {
      const path = relative(this.#root, module.moduleId);
      const { collectDuration, duration } = module.diagnostic();
      files.push({ path, ms: collectDuration + duration });
      let failedHere = 0;
      for (const test of module.children.allTests()) {
        const result = test.result();
        if (result.state === 'passed') {
          totals.passed += 1;
        } else if (result.state === 'skipped') {
          if (this.#isWanted(test)) {
            totals.skipped += 1;
            skips.push({ test: `${path} > ${test.fullName}`, reason: skipReason(test) });
          }
        } else {
          // A test is pending when its worker crashed.
          failedHere += 1;
          const cause = result.errors?.map(firstLine).at(0);
          failures.push({ test: `${path} > ${test.fullName}`, cause, logs: test.meta().logs });
        }
      }
      if (failedHere === 0 && !module.ok()) {
        troubles.push(`${path}: ${moduleErrors(module)}`);
      }
      totals.failed += failedHere;
    }
    const finished: TestTotals = {
      ...totals,
      failed: totals.failed + troubles.length,
      state: 'finished',
      troubles,
      skips,
      failures,
      files,
    };
    writeTotals(this.#directory, finished);
  }

  /** Vitest marks tests excluded by a name filter as skipped; they were not requested, so they are not counted. */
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

function moduleErrors(module: TestModule): string {
  const errors = [...module.errors(), ...[...module.children.allSuites()].flatMap((suite) => suite.errors())];
  return errors.map(firstLine).join('; ') || 'failed without an error';
}

function firstLine(error: { message: string }): string {
  return error.message.split('\n', 1)[0] ?? '';
}
