// node tools/test/run-tests.ts <temporary folder>... -- <argument of bin/test>...
// bin/test runs this script after fetching all programs. It runs vitest, evaluates the result, and deletes the temporary folders.
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { newLogFolder } from './kept-logs.ts';
import { hasPassed, repeatFailed, type Attempt, type Repeated } from './repeat-failed.ts';
import { vitestArguments } from './test-tiers.ts';
import { readFailedDownloads } from './test-totals.ts';
import { judge, type Verdict } from './test-verdict.ts';
import { describeVersions } from './used-versions.ts';
import { VitestRuns } from './vitest-runs.ts';

const STRESS_ROUNDS = 5;
const PARENT_POLL_MS = 1_000;

const folders = process.argv.slice(2, process.argv.indexOf('--'));
const given = process.argv.slice(process.argv.indexOf('--') + 1);
const isRelease = Boolean(process.env['ETCD_OPS_TEST_RELEASE']);
const isStrict =
  isRelease || Boolean(process.env['ETCD_OPS_TEST_STRICT']) || Boolean(process.env['ETCD_OPS_TEST_NIGHTLY']);
/** The file in which `.ci/run` collects the summary of each step. */
const closingFile = process.env['ETCD_OPS_TEST_TOTALS'] || undefined;
const logs = newLogFolder(resolve('.tools', 'test-logs'));
const args = vitestArguments(given);

async function runAndJudge(): Promise<Verdict> {
  await using runs = new VitestRuns(folders, logs);
  endWithCaller(runs);
  const isStress = given.includes('--stress');
  const first = isStress ? await stress(runs) : await runs.run(args);
  const repeated =
    isStrict || isStress ? new Map<string, Repeated>() : await repeatFailed(first, (path) => runAlone(runs, path));
  const verdict = judge(first, { repeated, failedDownloads: readFailedDownloads(folders[0]!), isStrict, isRelease });
  process.exitCode = runs.interruptedWith ?? (verdict.green ? 0 : 1);
  return verdict;
}

function endWithCaller(runs: VitestRuns): void {
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const) process.on(signal, () => runs.interrupt(signal));
  if (closingFile === undefined) return;
  // Stop if `.ci/run` dies, because it cannot forward SIGKILL. Other callers are not watched, because they may exit on purpose (nohup).
  const parent = process.ppid;
  setInterval(() => process.ppid !== parent && runs.interrupt('SIGHUP'), PARENT_POLL_MS).unref();
}

/** Runs the rounds of `--stress`. Returns the first round that fails, or the last round if all pass. */
async function stress(runs: VitestRuns): Promise<Attempt> {
  for (let round = 1; ; round++) {
    console.log(`round ${round} of ${STRESS_ROUNDS}`);
    const attempt = await runs.run(args, { withStalls: true });
    if (round === STRESS_ROUNDS || !hasPassed(attempt)) return attempt;
  }
}

async function runAlone(runs: VitestRuns, path: string): Promise<Attempt> {
  console.log(`repeating ${path} alone`);
  // Use vitest's parser, because only vitest can distinguish option values from file filters.
  const { parseCLI } = await import('vitest/node');
  const filtersIn = (words: number): number => parseCLI(['vitest', 'run', ...args.slice(0, words)]).filter.length;
  const options: string[] = [];
  let filters = 0;
  for (const [index, word] of args.entries()) {
    if (!word.startsWith('-') && filtersIn(index + 1) > filters) filters += 1;
    // Drop `--coverage`, because the coverage of one retried file would overwrite the coverage of the whole run.
    else if (word !== '--coverage') options.push(word);
  }
  return await runs.run([resolve(path), ...options]);
}

const { details, findings, totals } = await runAndJudge();
const closing = `${[...findings, describeVersions(given), totals].join('\n')}\n`;
if (closingFile !== undefined) appendFileSync(closingFile, closing);
if (findings.length > 0) {
  mkdirSync(logs, { recursive: true });
  writeFileSync(join(logs, 'summary.txt'), closing);
}
process.stdout.write([...details, closing].join('\n'));
