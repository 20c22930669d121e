import { appendFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Reporter, TestModule } from 'vitest/node';

/** Tests that are faster than this are omitted, to keep the table short. */
const TEST_MS_MIN = 2_000;

/** Writes a table with a row for each file and for each long test. On two cores, the processor time decides how long a run takes. */
export class TimesReporter implements Reporter {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  onTestRunStart(): void {
    mkdirSync(dirname(this.#path), { recursive: true });
    if (!existsSync(this.#path)) writeFileSync(this.#path, 'seconds\tprocessor seconds\tfile\ttest\n');
  }

  onTestModuleEnd(module: TestModule): void {
    const { collectDuration, duration } = module.diagnostic();
    const tests = [...module.children.allTests()]
      .map((test) => ({ name: test.fullName, ms: test.diagnostic()?.duration ?? 0, cpuMs: test.meta().cpuMs }))
      .filter(({ ms }) => ms >= TEST_MS_MIN);
    const rows = [{ name: '', ms: collectDuration + duration, cpuMs: module.meta().cpuMs }, ...tests].map(
      ({ name, ms, cpuMs }) => `${seconds(ms)}\t${seconds(cpuMs)}\t${module.relativeModuleId}\t${name}\n`,
    );
    appendFileSync(this.#path, rows.join(''));
  }
}

function seconds(ms: number | undefined): string {
  return ms === undefined ? '' : (ms / 1000).toFixed(1);
}
