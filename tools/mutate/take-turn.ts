// Runs in the vitest worker. Each test file that vitest sees is a stub, which asks `WarmWorker` which real test file to load.
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { afterEach, aroundAll, beforeEach, type RunnerTask } from 'vitest';
import { ENDLESS_LOOP } from './faults.ts';
import { SET_UP, type Outcome, type Turn } from './turns.ts';

/** The global state that the code from Stryker's instrumenter reads and writes. */
interface Switches {
  activeMutant?: string | undefined;
  currentTestId?: string | undefined;
  hitCount?: number;
  hitLimit?: number;
  mutantCoverage?: { static: Record<string, number>; perTest: Record<string, Record<string, number>> };
}

const switches: Switches = Reflect.get(globalThis, '__stryker__') ?? {};
Reflect.set(globalThis, '__stryker__', switches);

const socket = connect(process.env['ETCD_OPS_MUTATE_SOCKET']!);
const commands = createInterface({ input: socket });
// If the parent process exits, kill this worker and its servers, because nothing else would.
socket.once('close', () => process.kill(0, 'SIGKILL'));

let outcome: Outcome = { msOf: {} };
let turns = 0;
for (const event of ['unhandledRejection', 'uncaughtException']) {
  process.on(event, (error: unknown) => void (outcome.stray ??= String(error)));
}

Reflect.set(globalThis, 'noteValue', (constants: [id: string, value: boolean][]) => {
  const { activeMutant, currentTestId } = switches;
  if (activeMutant !== undefined || currentTestId === undefined) return undefined;
  return (value: unknown): unknown => {
    const changes = ((outcome.changesOf ??= {})[currentTestId] ??= {});
    for (const [id, constant] of constants) changes[id] ||= value !== constant;
    return value;
  };
});

export async function takeTurn(): Promise<void> {
  // Send the result of the previous test file only now, when that file has finished its clean-up.
  socket.write(`${JSON.stringify(outcome)}\n`);
  const [line] = (await once(commands, 'line')) as [string];
  const { file, sources, tests, fault } = JSON.parse(line) as Turn;
  // Load the sources first. A module is loaded only once, so the code that runs at load time must not be attributed to any test.
  for (const source of sources) await import(pathToFileURL(source).href);
  outcome = { msOf: {} };
  if (switches.mutantCoverage !== undefined) switches.mutantCoverage.perTest = {};
  Object.assign(switches, { activeMutant: fault?.id, hitCount: 0, hitLimit: fault?.hitLimit, currentTestId: SET_UP });

  let startedMs = 0;
  beforeEach(({ task, skip }) => {
    if (outcome.failure !== undefined || tests?.includes(fullTestName(task)) === false) skip();
    [switches.currentTestId, startedMs] = [fullTestName(task), performance.now()];
  });
  afterEach(({ task }) => {
    if (switches.currentTestId === SET_UP) return;
    switches.currentTestId = SET_UP;
    outcome.msOf[fullTestName(task)] = performance.now() - startedMs;
    noteFailure(task);
  });
  // oxlint-disable-next-line no-empty-pattern -- vitest reads the names of fixtures from this pattern
  aroundAll(async (runFile, {}, suite) => {
    await runFile().catch((error: unknown) => void (outcome.failure ??= String(error)));
    noteFailure(suite);
    const { perTest = {}, static: atLoad = {} } = switches.mutantCoverage ?? {};
    if (fault === undefined) Object.assign(outcome, { hitsOf: perTest, atLoad: Object.keys(atLoad) });
    Object.assign(switches, { activeMutant: undefined, currentTestId: undefined });
  });
  // The query string makes Node evaluate the test file again, but not the modules that it imports.
  await import(`${pathToFileURL(file).href}?turn=${turns++}`).catch((error: unknown) => {
    outcome.failure = String(error);
  });
}

function noteFailure(task: RunnerTask): void {
  if (outcome.failure !== undefined) return;
  if (switches.hitCount! > switches.hitLimit!) outcome.failure = ENDLESS_LOOP;
  else if (task.result?.state === 'fail' && task.result.errors?.[0] !== undefined) {
    outcome.failure = task.result.errors[0].message;
    if (task.type === 'test') outcome.failedTest = fullTestName(task);
  } else if (task.type === 'suite') for (const inner of task.tasks) noteFailure(inner);
}

function fullTestName({ suite, name }: RunnerTask): string {
  return suite === undefined ? name : `${fullTestName(suite)} > ${name}`;
}
