// Runs the mutation tests for `tools/mutate/mutate.sh`, one area at a time.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { kindOfTest } from '../test/test-tiers.ts';
import { AREAS } from './areas.ts';
import { chooseLines } from './choose-lines.ts';
import { describeFault, describeFaults, type TriedFault } from './faults.ts';
import { plantFaults } from './plant-faults.ts';
import { Trials } from './try-faults.ts';
import { WarmWorker, writeStubs } from './warm-worker.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    stryker: { type: 'string', default: '' },
    reports: { type: 'string', default: '' },
    every: { type: 'string', default: '1' },
    workers: { type: 'string', default: String(availableParallelism()) },
    again: { type: 'boolean', default: false },
    file: { type: 'string', multiple: true },
    since: { type: 'string' },
    test: { type: 'string', multiple: true },
  },
});
const names = positionals.length > 0 ? positionals : Object.keys(AREAS);
const areCounts = [values.every, values.workers].every((text) => /^[1-9]\d*$/.test(text));
if (!areCounts || !names.every((name) => Object.hasOwn(AREAS, name))) {
  console.error(
    `usage: tools/mutate/mutate.sh [--every N] [--workers N] [--again] [--file GLOB]... [--since COMMIT] [--test GLOB]... [${Object.keys(AREAS).join(' | ')}]...`,
  );
  process.exit(2);
}

const areas = names
  .map((name) => ({ name, lines: chooseLines(AREAS[name]!.files, values) }))
  .filter(({ lines }) => lines.size > 0);
if (areas.length === 0) {
  console.error('No area has such lines. Add a new file and its tests to tools/mutate/areas.ts.');
  process.exit(2);
}

// Exit normally on a signal, so that the exit handler kills the workers, which run in separate process groups.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(130));

const copy = join(values.reports, 'checkout');
for (const { name, lines } of areas) {
  copyCheckout();
  writeStubs(copy);
  try {
    await tryArea(name, lines);
  } catch (error) {
    console.error(`${name}: ${String(error)}`);
    process.exitCode = 1;
  }
}
rmSync(copy, { recursive: true });

async function tryArea(name: string, lines: ReturnType<typeof chooseLines>): Promise<void> {
  const [files, tests] = [[...lines.keys()], values.test ?? AREAS[name]!.tests];
  const report = join(values.reports, `${name}.json`);
  const earlier = values.again && existsSync(report) ? (JSON.parse(readFileSync(report, 'utf8')) as TriedFault[]) : [];
  const caught = new Map(earlier.filter(({ verdict }) => verdict === 'caught').map((fault) => [fault.name, fault]));
  const planted = await plantFaults(files, { root: copy, stryker: values.stryker });

  using workers = new DisposableStack();
  const pool = Array.from({ length: Number(values.workers) }, () => workers.use(new WarmWorker(copy)));
  const shareOut = async <Item>(items: Item[], work: (item: Item, worker: WarmWorker) => Promise<void>) => {
    const queue = items.values();
    await Promise.all(
      pool.map(async (worker) => {
        for (const item of queue) await work(item, worker);
      }),
    );
  };
  const trials = new Trials(files.map((path) => join(copy, path)));
  const testFiles = globSync(tests, { cwd: copy }).filter((path) => kindOfTest(path).tier === 'quick');
  console.log(`${name}: running ${testFiles.length} test files without a fault`);
  await shareOut(testFiles, (path, worker) => trials.learn(join(copy, path), worker));

  const faults = planted.filter((fault) => lines.get(fault.path)!(fault.line) && !trials.isConstant(fault));
  const unreached = faults.filter((fault) => !trials.isReached(fault));
  writeFileSync(
    join(values.reports, `${name}-unreached.txt`),
    unreached.map((one) => `${describeFault(one)}\n`).join(''),
  );
  console.log(`${name}: the chosen lines have ${faults.length} faults, of which no test reaches ${unreached.length}`);

  const sample = faults.filter(({ lineHash }) => lineHash % Number(values.every) === 0);
  const tried = sample.flatMap((fault) => caught.get(fault.name) ?? []);
  const open = sample.filter((fault) => !caught.has(fault.name));
  console.log(`${name}: trying ${open.length} faults`);
  await shareOut(open, async (fault, worker) => {
    tried.push(await trials.try(fault, worker));
    // Save the results so far, so that an interrupted run can be continued with --again.
    writeFileSync(report, JSON.stringify(tried, undefined, 2));
  });
  console.log(describeFaults(name, tried));
}

/** Copies the checkout. Symlinks between packages are copied unchanged, so that a test also sees a fault in another package of the copy. */
function copyCheckout(): void {
  rmSync(copy, { recursive: true, force: true });
  mkdirSync(copy, { recursive: true });
  const listed = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    encoding: 'utf8',
  }).split('\0');
  const links = listed
    .filter((path) => path.endsWith('/package.json'))
    .map((path) => join(dirname(path), 'node_modules'));
  for (const path of [...listed, ...links].filter(existsSync)) {
    cpSync(path, join(copy, path), { recursive: true, verbatimSymlinks: true });
  }
  symlinkSync(resolve('node_modules'), join(copy, 'node_modules'));
}
