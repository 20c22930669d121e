import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Outcome, Turn } from './turns.ts';

/** A worker is replaced after this many test file runs, which also limits the resources that tests can leak. */
const TURNS_MAX = 300;
const START_MS_MAX = 300_000;
const LOAD_MS_MAX = 120_000;

/** Writes the stub files that vitest runs as test files, into a copy of the checkout. */
export function writeStubs(root: string): void {
  mkdirSync(join(root, 'turns'));
  for (let turn = 0; turn <= TURNS_MAX; turn++) {
    const stub = "import { takeTurn } from '../tools/mutate/take-turn.ts';\nawait takeTurn();\n";
    writeFileSync(join(root, 'turns', `${turn}.js`), stub);
  }
}

/**
 * Runs test files one after another in a single vitest worker, so that the sources stay loaded. Stryker's own runner starts a new worker
 * for each fault, and loading the sources takes much longer than most tests.
 */
export class WarmWorker {
  readonly #root: string;
  #running: Awaited<ReturnType<typeof start>> | undefined;
  #turns = 0;

  constructor(root: string) {
    this.#root = root;
  }

  /** Runs one test file. Kills the worker if the run takes longer than `limitMs` plus the time allowed for loading the file. */
  async run(turn: Turn, limitMs: number): Promise<Outcome> {
    const running = (this.#running ??= await start(this.#root));
    const isFresh = this.#turns++ === 0;
    running.socket.write(`${JSON.stringify(turn)}\n`);
    const outcome = await running.next(running.loaded.has(turn.file) ? limitMs : limitMs + LOAD_MS_MAX);
    running.loaded.add(turn.file);
    if (outcome.stray !== undefined || running.hasEnded() || this.#turns === TURNS_MAX) this[Symbol.dispose]();
    if (outcome.stray === undefined || outcome.failure !== undefined) return outcome;
    return isFresh ? { ...outcome, failure: outcome.stray } : await this.run(turn, limitMs);
  }

  [Symbol.dispose](): void {
    this.#running?.end();
    [this.#running, this.#turns] = [undefined, 0];
  }
}

async function start(root: string) {
  const scratch = mkdtempSync(join(tmpdir(), 'etcd-ops-mutate-'));
  const server = createServer().listen(join(scratch, 'socket'));
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--root', '.', '--config', 'tools/mutate/vitest.config.ts'];
  const child = spawn(process.execPath, vitest, {
    cwd: root,
    // Use a separate process group, which also contains the servers that the tests start.
    detached: true,
    stdio: ['ignore', 'ignore', 'inherit'],
    env: {
      ...process.env,
      TMPDIR: scratch,
      ETCD_OPS_TEST_LOG_DIR: join(scratch, 'logs'),
      ETCD_OPS_MUTATE_SOCKET: join(scratch, 'socket'),
    },
  });
  let hasEnded = false;
  const end = (): void => {
    if (hasEnded) return;
    hasEnded = true;
    process.off('exit', end);
    if (child.exitCode === null) process.kill(-child.pid!, 'SIGKILL');
    server.close();
    rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });
  };
  process.once('exit', end);
  const [socket] = (await once(server, 'connection', { signal: AbortSignal.timeout(START_MS_MAX) })) as [Socket];
  const lines = createInterface({ input: socket.on('error', () => undefined) })[Symbol.asyncIterator]();
  const next = async (limitMs: number): Promise<Outcome> => {
    const timer = setTimeout(end, limitMs);
    const { done, value } = await lines.next().catch(() => ({ done: true, value: '' }));
    clearTimeout(timer);
    if (done !== true) return JSON.parse(value) as Outcome;
    const outcome = hasEnded ? { failure: 'timed out', msOf: {} } : { stray: 'the worker crashed', msOf: {} };
    end();
    return outcome;
  };
  await next(START_MS_MAX);
  return { socket, next, end, hasEnded: () => hasEnded, loaded: new Set<string>() };
}
