import { EXPECTED_FAILURES } from './expected-failures.ts';

/** Counts the rounds of a drill as passed, failed, expected to fail, or recovered only by manual intervention. */
export class Tally {
  readonly #gaps;
  passed = 0;
  failed = 0;
  expected = 0;
  helped = 0;

  constructor(drill: string) {
    this.#gaps = Object.entries(EXPECTED_FAILURES)
      .filter(([, gap]) => gap.drill === drill)
      .map(([name, gap]) => ({ name, gap, rounds: 0, hasOccurred: false }));
  }

  /** Counts a round, and returns its verdict for the report. */
  count(round: string, findings: readonly string[], { neededPerson = false } = {}): string {
    const possible = this.#gaps.filter(({ gap }) => gap.round.test(round));
    for (const entry of possible) {
      entry.rounds++;
      entry.hasOccurred ||= findings.some((one) => entry.gap.finding.test(one));
    }
    if (findings.length === 0) {
      this[neededPerson ? 'helped' : 'passed']++;
      return neededPerson ? 'needed a person' : 'passed';
    }
    const known = possible.find(({ gap }) => findings.every((one) => gap.finding.test(one)));
    this[known === undefined ? 'failed' : 'expected']++;
    return known === undefined ? 'failed' : `expected to fail (${known.name}): ${known.gap.reason}`;
  }

  /** Returns a line for each expected failure that did not occur, and then the counts. */
  summary(seed: number): string[] {
    const { passed, failed, expected, helped } = this;
    const absent = this.#gaps.filter(({ hasOccurred }) => !hasOccurred);
    const byPerson = helped === 0 ? '' : `, ${helped} needed a person`;
    return [
      ...absent.map(({ name, rounds }) => `the expected failure ${name} did not occur; rounds of its kind: ${rounds}`),
      `seed ${seed}: ${passed} passed, ${failed} failed, ${expected} expected to fail${byPerson}`,
    ];
  }

  /** Prints the summary. The process fails after an unexpected failure, or if no round was played. */
  report(seed: number): void {
    process.stdout.write(`${this.summary(seed).join('\n')}\n`);
    process.exitCode = this.failed === 0 && this.passed + this.expected + this.helped > 0 ? 0 : 1;
  }
}
