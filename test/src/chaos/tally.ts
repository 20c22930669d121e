import { EXPECTED_FAILURES } from './expected-failures.ts';

/** Counts the rounds of a drill as passed, failed and expected to fail. */
export class Tally {
  readonly #drill: string;
  passed = 0;
  failed = 0;
  expected = 0;

  constructor(drill: string) {
    this.#drill = drill;
  }

  /** Counts a round, and returns its verdict for the report. */
  count(round: string, findings: readonly string[]): string {
    if (findings.length === 0) {
      this.passed++;
      return 'passed';
    }
    const known = Object.entries(EXPECTED_FAILURES).find(
      ([, gap]) => gap.drill === this.#drill && gap.round.test(round) && findings.every((one) => gap.finding.test(one)),
    );
    this[known === undefined ? 'failed' : 'expected']++;
    return known === undefined ? 'failed' : `expected to fail (${known[0]}): ${known[1].reason}`;
  }

  /** Prints the counts. The process fails after an unexpected failure, or if no round was played. */
  report(seed: number): void {
    const { passed, failed, expected } = this;
    process.stdout.write(`seed ${seed}: ${passed} passed, ${failed} failed, ${expected} expected to fail\n`);
    process.exitCode = failed === 0 && passed + expected > 0 ? 0 : 1;
  }
}
