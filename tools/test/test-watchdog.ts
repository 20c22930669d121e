// Runs before each test file. The timeouts of vitest need the event loop, and do not cover the loading of a file. So another thread ends a
// worker that stays in an endless loop or in an import, and names what it was running.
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

  /** The step must be followed by the next one in time. */
  expectEnd(step: Heartbeat): void {
    this.#timer?.close();
    this.#thread.postMessage(step, []);
  }

  /** The step may go on for as long as the event loop turns. */
  expectHeartbeats(step: Heartbeat): void {
    this.expectEnd(step);
    this.#timer = setInterval(() => this.#thread.postMessage(step, []), HEARTBEAT_INTERVAL_MS).unref();
  }
}

// This module is evaluated again for each file of a worker.
const watchdog = ((globalThis as { testWatchdog?: Watchdog }).testWatchdog ??= new Watchdog());
const file = relative(process.cwd(), expect.getState().testPath ?? '');
const timeoutMs = inject('hangTimeoutMs');
// The fixtures also serve the drills, so they cannot ask vitest.
process.env['ETCD_OPS_TEST_TIMEOUT_MS'] = String(timeoutMs);

watchdog.expectEnd({ name: file, timeoutMs });
beforeAll(() => watchdog.expectHeartbeats({ name: file, timeoutMs }));
beforeEach(({ task }) =>
  watchdog.expectHeartbeats({ name: task.fullName, timeoutMs: Math.max(timeoutMs, task.timeout) }),
);
