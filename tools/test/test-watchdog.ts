// Runs before each test file. Vitest's timeouts need a working event loop, and do not cover the loading of a file. So a separate thread
// kills a worker that is stuck in an endless loop or an import, and reports what the worker was running.
import { relative } from 'node:path';
import { setInterval } from 'node:timers';
import { Worker } from 'node:worker_threads';
import { beforeAll, beforeEach, expect, inject } from 'vitest';
import type { Heartbeat } from './watchdog-thread.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** How long a worker may be blocked outside a test. */
    hangTimeoutMs: number;
  }
}

const HEARTBEAT_INTERVAL_MS = 500;

class Watchdog {
  readonly #thread = new Worker(new URL('watchdog-thread.ts', import.meta.url), { execArgv: [] });
  #timer: NodeJS.Timeout | undefined;

  constructor() {
    this.#thread.unref();
  }

  /** Kills the worker unless the next step begins within this step's timeout. */
  expectEnd(step: Heartbeat): void {
    this.#timer?.close();
    this.#thread.postMessage(step, []);
  }

  /** Lets the step run for as long as the event loop is not blocked. */
  expectHeartbeats(step: Heartbeat): void {
    this.expectEnd(step);
    this.#timer = setInterval(() => this.#thread.postMessage(step, []), HEARTBEAT_INTERVAL_MS).unref();
  }
}

// Keep one watchdog per worker, although this module is evaluated again for each test file.
const watchdog = ((globalThis as { testWatchdog?: Watchdog }).testWatchdog ??= new Watchdog());
const file = relative(process.cwd(), expect.getState().testPath ?? '');
const timeoutMs = inject('hangTimeoutMs');
// Pass the timeout in an environment variable. The fixtures cannot get it from vitest, because the drills use them without vitest.
process.env['ETCD_OPS_TEST_TIMEOUT_MS'] = String(timeoutMs);

watchdog.expectEnd({ name: file, timeoutMs });
beforeAll(() => watchdog.expectHeartbeats({ name: file, timeoutMs }));
beforeEach(({ task }) =>
  watchdog.expectHeartbeats({ name: task.fullName, timeoutMs: Math.max(timeoutMs, task.timeout) }),
);
