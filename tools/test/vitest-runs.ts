import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { endLeftovers } from './end-leftovers.ts';
import { hasPassed, type Attempt } from './repeat-failed.ts';
import { newMark, spawnMarked } from './run-processes.ts';
import { stallAtRandom } from './stall-processes.ts';
import { readTotals } from './test-totals.ts';

const VITEST = join(import.meta.dirname, '..', '..', 'node_modules', 'vitest', 'vitest.mjs');

/** Runs vitest once or several times. All processes of a run are killed before the next run starts, and when this process exits. */
export class VitestRuns implements AsyncDisposable {
  readonly #mark = newMark();
  readonly #folders: readonly string[];
  readonly #logs: string;
  readonly #cleaner: ChildProcess;
  readonly #cleaned: Promise<unknown>;
  #vitest: ChildProcess | undefined;
  #starts = 0;
  #interruption: NodeJS.Signals | undefined;

  /** The temporary `folders` are deleted at the end. Reports are written to the first folder. */
  constructor(folders: readonly string[], logs: string) {
    this.#folders = folders;
    this.#logs = logs;
    const cleaner = [join(import.meta.dirname, 'end-leftovers.ts'), String(this.#mark), ...folders];
    this.#cleaner = spawn(process.execPath, cleaner, { detached: true, stdio: ['pipe', 'ignore', 'inherit'] });
    this.#cleaned = once(this.#cleaner, 'exit');
  }

  /** The exit code that a shell would report for the signal that interrupted the run. */
  get interruptedWith(): number | undefined {
    return this.#interruption && exitCodeOf(this.#interruption);
  }

  /** Stops the current vitest run immediately, and prevents further runs. */
  interrupt(signal: NodeJS.Signals): void {
    this.#interruption ??= signal;
    this.#vitest?.kill('SIGKILL');
  }

  async run(args: readonly string[], { withStalls = false } = {}): Promise<Attempt> {
    const name = `attempt-${++this.#starts}`;
    const report = join(this.#folders[0]!, name);
    const logs = join(this.#logs, name);
    if (this.interruptedWith !== undefined) return { ...readTotals(report), exitCode: this.interruptedWith };
    mkdirSync(report);
    const vitest = (this.#vitest = spawnMarked(this.#mark, [process.execPath, VITEST, 'run', ...args], {
      stdio: ['ignore', 'inherit', 'inherit'],
      env: { ...process.env, ETCD_OPS_TEST_REPORT_DIR: report, ETCD_OPS_TEST_LOG_DIR: logs },
    }));
    this.#cleaner.stdin!.write(`${vitest.pid}\n`);
    const ended = new AbortController();
    const stalling = withStalls ? stallAtRandom(this.#mark, vitest.pid!, ended.signal) : undefined;
    await once(vitest, 'exit');
    ended.abort();
    const stalls = await stalling;
    await endLeftovers(this.#mark, vitest.pid, this.#folders);
    // Make the clean-up process forget the process group, because its id can now be reused by an unrelated process.
    this.#cleaner.stdin!.write('\n');
    const attempt = {
      ...readTotals(report),
      exitCode: this.interruptedWith ?? vitest.exitCode ?? exitCodeOf(vitest.signalCode!),
    };
    if (stalls !== undefined) reportStalls(stalls, hasPassed(attempt) ? undefined : logs);
    return attempt;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#cleaner.stdin!.end();
    await this.#cleaned;
  }
}

function reportStalls(stalls: readonly string[], logs: string | undefined): void {
  if (logs === undefined) return console.log(`stalls: ${stalls.length}`);
  mkdirSync(logs, { recursive: true });
  writeFileSync(join(logs, 'stalls.txt'), `${stalls.join('\n')}\n`);
  console.log(`stalls: ${stalls.length}, listed in ${join(logs, 'stalls.txt')}`);
}

function exitCodeOf(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}
