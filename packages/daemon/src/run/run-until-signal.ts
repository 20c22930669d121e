import type { ClusterSpec } from '@etcd-ops/bus';
import { exitProcess } from '@etcd-ops/core';
import { listenForSignals, type LogFields, type Logger } from '@etcd-ops/service-kit';
import type { Daemon } from './start-daemon.ts';
import type { RegisteredDaemon } from './daemon-register.ts';

/** A function that runs another component, such as the console, alongside the daemon until `run` has finished. */
export type Beside = <Result>(
  daemon: Pick<Daemon, 'specOf'> & { stop(): Promise<unknown> },
  daemonAccess: Pick<RegisteredDaemon, 'stateDir' | 'nats' | 'identityFiles'> & { standbyOf?: ClusterSpec },
  run: () => Promise<Result>,
) => Promise<Result>;

/** The default `Beside`, which runs nothing beside the daemon. */
export const ALONE: Beside = async (_daemon, _daemonAccess, run) => await run();

export interface RunOptions {
  logger: Logger;
  /** Fields of the log line that reports the daemon as running. */
  announce: Omit<LogFields<'backing-up'>, 'httpPort'>;
}

/** Runs a daemon until it ends or a signal shuts it down gracefully. A second signal forces the exit. Returns whether a signal arrived. */
export async function runUntilSignal(
  daemon: Pick<Daemon, 'ended' | 'httpPort' | 'stop'>,
  { logger, announce }: RunOptions,
): Promise<boolean> {
  let isSignalled = false;
  const stopListening = listenForSignals({
    onDrain: (signal) => {
      isSignalled = true;
      logger.info('draining-last-delta', { signal });
      void daemon.stop();
    },
    onForce: (_, exitCode) => exitProcess(exitCode),
  });
  // Log this line only after the signal handlers are installed, because a script may wait for the line and then send a signal immediately.
  logger.info('backing-up', { ...announce, httpPort: daemon.httpPort });
  try {
    await daemon.ended;
  } finally {
    await daemon.stop();
    stopListening();
  }
  return isSignalled;
}
