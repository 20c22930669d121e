import { exitProcess, monotonicMs } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';

/** The time limit for stopping the daemon. The systemd units allow 60 s, and the private NATS server must also exit within that time. */
const STOP_MS_MAX = 50_000;
const POLL_MS = 1_000;

/**
 * Limits how long the daemon takes to stop. After a signal, the process exits as soon as the command has returned or the time limit has
 * expired, even if requests are pending.
 */
export function limitStop(logger: Logger): void {
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.prependOnceListener(signal, () => {
      // A daemon that is still starting has no signal handler, so the signal is sent again to terminate the process.
      if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
      const endMs = monotonicMs() + STOP_MS_MAX;
      setInterval(() => {
        if (process.exitCode !== undefined) exitProcess(Number(process.exitCode));
        if (monotonicMs() < endMs) return;
        logger.error('drain-timed-out', { services: [], drainTimeoutMs: STOP_MS_MAX });
        exitProcess(1);
      }, POLL_MS).unref();
    });
  }
}
