// Runs Stryker on one area after the other, for `bin/mutate`.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { crc32 } from 'node:zlib';
import { kindOfTest } from '../test/test-tiers.ts';
import { AREAS, type Area } from './areas.ts';
import { describeFaults, readFaults } from './faults.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    stryker: { type: 'string', default: '' },
    reports: { type: 'string', default: '' },
    every: { type: 'string', default: '1' },
    workers: { type: 'string', default: String(availableParallelism()) },
  },
});
const packages = join(values.stryker, 'node_modules', '@stryker-mutator');
const names = positionals.length > 0 ? positionals : Object.keys(AREAS);
const areCounts = [values.every, values.workers].every((text) => /^[1-9]\d*$/.test(text));
if (!areCounts || !names.every((name) => Object.hasOwn(AREAS, name))) {
  console.error(`usage: bin/mutate [--every N] [--workers N] [${Object.keys(AREAS).join(' | ')}]...`);
  process.exit(2);
}

const copy = join(values.reports, 'checkout');
copyCheckout();
for (const name of names) {
  if (runStryker(name, AREAS[name]!)) console.log(describeFaults(name, readFaults(reportOf(name))));
  else process.exitCode = 1;
}
rmSync(copy, { recursive: true });

function reportOf(name: string): string {
  return join(values.reports, `${name}.json`);
}

/** In Stryker's own sandbox, the links between packages lead back to the checkout, so a test would see no fault in another package. */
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

function runStryker(name: string, { files, tests }: Area): boolean {
  const testFiles = globSync(tests, { cwd: copy }).filter((path) => kindOfTest(path).tier === 'quick');
  const config = {
    plugins: [join(packages, 'vitest-runner', 'dist', 'src', 'index.js')],
    testRunner: 'vitest',
    vitest: { pool: 'forks', related: false },
    inPlace: true,
    disableTypeChecks: false,
    mutate: files.flatMap(chosenLines),
    testFiles,
    // Stryker would compare each chosen line with every file of the checkout, for minutes.
    ignorePatterns: ['**', ...[...files, ...testFiles].map((path) => `!/${path}`)],
    // Nearly all strings are texts for people, and a fault in a constant needs a run of all tests.
    mutator: { excludedMutations: ['StringLiteral'] },
    ignoreStatic: true,
    concurrency: Number(values.workers),
    // A timeout leaves its fault undecided, so a busy machine should not cause one.
    timeoutMS: 120_000,
    dryRunTimeoutMinutes: 60,
    reporters: ['progress-append-only', 'json', 'html'],
    jsonReporter: { fileName: reportOf(name) },
    htmlReporter: { fileName: join(values.reports, `${name}.html`) },
  };
  writeFileSync(join(copy, 'stryker.config.json'), JSON.stringify(config));
  const program = join(packages, 'core', 'bin', 'stryker.js');
  return spawnSync(process.execPath, [program, 'run'], { cwd: copy, stdio: 'inherit' }).status === 0;
}

/** A line is chosen by its text, so that changes elsewhere in its file leave the sample as it is. */
function chosenLines(path: string): string[] {
  const lines = readFileSync(join(copy, path), 'utf8').split('\n');
  if (values.every === '1') return [path];
  return lines.flatMap((line, at) =>
    line !== '' && crc32(line.trim()) % Number(values.every) === 0 ? `${path}:${at + 1}-${at + 1}` : [],
  );
}
