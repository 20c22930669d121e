import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Reporter, SerializedError, TestCase, TestModule, TestSpecification, Vitest } from 'vitest/node';

/** If the output is not a terminal, a run prints this many lines of progress. */
const PROGRESS_LINES = 10;
/** A failure prints the end of the logs of this many of the test's newest processes. The complete logs stay in the log folder. */
const LOGS_SHOWN = 4;
const LOG_LINES_SHOWN = 10;
const LOG_COLUMNS_SHOWN = 300;

/** Prints the progress of a run, and each failure as soon as it happens. A test that passes prints nothing. */
export class ProgressReporter implements Reporter {
  #vitest!: Vitest;
  #files = 0;
  #filesDone = 0;
  #passed = 0;
  #failed = 0;
  #startMs = 0;

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestRunStart(files: readonly TestSpecification[]): void {
    this.#files = files.length;
    this.#startMs = performance.now();
  }

  onTestCaseResult(test: TestCase): void {
    const result = test.result();
    if (result.state === 'passed') this.#passed += 1;
    if (result.state !== 'failed') return;
    this.#failed += 1;
    this.#printFailure(test.module, { test: test.fullName, errors: result.errors, logs: test.meta().logs });
  }

  onTestModuleEnd(module: TestModule): void {
    const errors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
    if (errors.length > 0) this.#printFailure(module, { errors, logs: module.meta().logs });
    const step = (files: number): number => Math.floor((files * PROGRESS_LINES) / this.#files);
    const isNewStep = step(this.#filesDone + 1) > step(this.#filesDone);
    this.#filesDone += 1;
    const seconds = Math.round((performance.now() - this.#startMs) / 1000);
    const line = `${this.#filesDone} of ${this.#files} files, ${this.#passed} tests passed, ${this.#failed} failed, ${seconds} s`;
    const end = this.#filesDone === this.#files ? '\n' : '';
    if (process.stdout.isTTY) process.stdout.write(`${CLEAR_LINE}${line}${end}`);
    else if (isNewStep) console.log(line);
  }

  onTestRunEnd(_modules: readonly TestModule[], unhandled: readonly SerializedError[]): void {
    for (const error of unhandled) this.#vitest.logger.printError(error, { type: 'Unhandled error' });
  }

  #printFailure(module: TestModule, { test, errors, logs }: Failure): void {
    const { logger, config } = this.#vitest;
    const file = relative(config.root, module.moduleId);
    if (process.stdout.isTTY) process.stdout.write(CLEAR_LINE);
    logger.error(`\nFAILED ${file}${test === undefined ? '' : ` > ${test}`}`);
    for (const error of errors) logger.printError(error, { project: module.project });
    if (logs !== undefined) logger.error([...endsOfLogs(logs), `All logs: ${logs}`].join('\n'));
    logger.error(`Repeat it: ${repeatCommand(file, test)}\n`);
  }
}

interface Failure {
  /** The name of the test. It is absent if the file itself, or the set-up of a suite, failed. */
  readonly test?: string;
  readonly errors: readonly SerializedError[];
  readonly logs: string | undefined;
}

const CLEAR_LINE = '\r\u001B[K';

/** Returns the command that runs one test again, with the seed of this run. */
function repeatCommand(file: string, test: string | undefined): string {
  const seed = process.env['ETCD_OPS_TEST_SEED'];
  const command = `${seed === undefined ? '' : `ETCD_OPS_TEST_SEED=${seed} `}bin/test ${file}`;
  if (test === undefined) return command;
  // Vitest reads the name as a regular expression.
  const pattern = test.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`).replace(/^-/, '[-]');
  return `${command} -t '${pattern.replaceAll("'", String.raw`'\''`)}'`;
}

function endsOfLogs(directory: string): string[] {
  const names = readdirSync(directory).toSorted().slice(-LOGS_SHOWN);
  return names.flatMap((name) => {
    const [command = '', state = '', ...lines] = readFileSync(join(directory, name), 'utf8').trimEnd().split('\n');
    const shown = [command, state, ...lines.slice(-LOG_LINES_SHOWN).map((line) => `  ${line}`)];
    return shown.map((line) => line.slice(0, LOG_COLUMNS_SHOWN));
  });
}
