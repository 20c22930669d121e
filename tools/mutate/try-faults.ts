import { basename } from 'node:path';
import { verdictOf, type Fault, type TriedFault } from './faults.ts';
import { SET_UP, type Outcome, type Turn } from './turns.ts';

export interface Worker {
  run(turn: Turn, limitMs: number): Promise<Outcome>;
}

/** The measurements from running a test file without any fault. */
interface TestFile extends Required<Pick<Outcome, 'msOf' | 'hitsOf' | 'changesOf'>> {
  file: string;
  setUpMs: number;
  /**
   * Whether a test that caught a fault passes when run alone, by test name. A test that depends on earlier tests fails even without a
   * fault.
   */
  passesAlone: Map<string, boolean>;
  /** The number of faults that this test file has caught, by source path. */
  catches: Map<string, number>;
}

const FIRST_RUN_MS_MAX = 900_000;
const sum = (values: number[]): number => values.reduce((total, value) => total + value, 0);

/** Tests each fault with only the tests that run the mutated code. Fast tests that have caught faults in the same source file run first. */
export class Trials {
  readonly #sources: readonly string[];
  readonly #files: TestFile[] = [];
  readonly #atLoad = new Set<string>();

  constructor(sources: readonly string[]) {
    this.#sources = sources;
  }

  /** @throws Error when the file fails without a fault. */
  async learn(file: string, worker: Worker): Promise<void> {
    const startedMs = performance.now();
    const outcome = await worker.run({ file, sources: this.#sources }, FIRST_RUN_MS_MAX);
    const { failure, msOf, hitsOf = {}, changesOf = {}, atLoad = [] } = outcome;
    if (failure !== undefined) throw new Error(`${file} fails without a fault: ${failure}`);
    const setUpMs = performance.now() - startedMs - sum(Object.values(msOf));
    for (const id of atLoad) this.#atLoad.add(id);
    this.#files.push({ file, msOf, hitsOf, changesOf, setUpMs, passesAlone: new Map(), catches: new Map() });
  }

  /** Returns true if the mutated code runs only while its module loads, when the fault cannot be activated. */
  isConstant({ id }: Fault): boolean {
    return this.#atLoad.has(id) && !this.#files.some(({ hitsOf }) => Object.values(hitsOf).some((hits) => id in hits));
  }

  /** Returns true if any test could detect the fault. This check runs no tests. */
  isReached(fault: Fault): boolean {
    return this.#files.some((known) => testsFor(fault, known).length > 0);
  }

  async try(fault: Fault, worker: Worker): Promise<TriedFault> {
    const runs = this.#files.flatMap((known) => {
      const tests = testsFor(fault, known);
      if (tests.length === 0) return [];
      const chosen = tests.includes(SET_UP) ? undefined : tests;
      return { known, tests: chosen, cost: msFor(known, chosen) / (1 + 3 * (known.catches.get(fault.path) ?? 0)) };
    });
    for (const { known, tests } of runs.toSorted((left, right) => left.cost - right.cost)) {
      const failure = await this.#failureOf(known, tests, fault, worker);
      if (failure === undefined) continue;
      known.catches.set(fault.path, (known.catches.get(fault.path) ?? 0) + 1);
      return { ...fault, verdict: verdictOf(failure), reason: `${basename(known.file)}: ${failure.slice(0, 200)}` };
    }
    return { ...fault, verdict: 'missed', reason: runs.length > 0 ? 'passes' : 'not reached' };
  }

  async #failureOf(
    known: TestFile,
    tests: string[] | undefined,
    { id }: Fault,
    worker: Worker,
  ): Promise<string | undefined> {
    const run = (turn: Pick<Turn, 'tests' | 'fault'>): Promise<Outcome> =>
      worker.run({ ...turn, file: known.file, sources: this.#sources }, 30_000 + 6 * msFor(known, turn.tests));
    const fault = { id, hitLimit: 100 * sum(Object.values(known.hitsOf).map((hits) => hits[id] ?? 0)) };
    const { failure, failedTest } = await run({ tests, fault });
    if (failedTest === undefined || tests === undefined) return failure;
    if (!known.passesAlone.has(failedTest)) {
      known.passesAlone.set(failedTest, (await run({ tests: [failedTest] })).failure === undefined);
    }
    return known.passesAlone.get(failedTest) === true ? failure : (await run({ fault })).failure;
  }
}

function testsFor({ id }: Fault, { hitsOf, changesOf }: TestFile): string[] {
  return Object.keys(hitsOf).filter((test) => id in hitsOf[test]! && changesOf[test]?.[id] !== false);
}

function msFor({ setUpMs, msOf }: TestFile, tests: readonly string[] = Object.keys(msOf)): number {
  return setUpMs + sum(tests.map((test) => msOf[test] ?? 0));
}
