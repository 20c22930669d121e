import { exitProcess, monotonicMs } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';

/** The units give a stop 60 s, and the private NATS server ends with this process. */
const STOP_MS_MAX = 50_000;
const POLL_MS = 1_000;

/** After a signal, ends a daemon's process once its command has ended or its time is up, whatever still waits for an answer. */
export function limitStop(logger: Logger): void {
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.prependOnceListener(signal, () => {
      // A daemon that is still starting has no listener, and ends by the signal itself.
      if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
      const endMs = monotonicMs() + STOP_MS_MAX;
      setInterval(() => {
        if (process.exitCode !== undefined) exitProcess(Number(process.exitCode));
        if (monotonicMs() < endMs) return;
        logger.error({ services: [], drainTimeoutMs: STOP_MS_MAX }, 'Services did not drain in time');
        exitProcess(1);
      }, POLL_MS).unref();
    });
  }
}
