import type { Daemon } from '@etcd-ops/daemon';
import type { ConsoleOptions } from '../options/console-options.ts';
import type { DaemonPlace } from './serve-beside-daemon.ts';

/**
 * Serves the console of `--ui` while `run` lasts. A console that cannot start ends the daemon, which first stores its last delta.
 * @throws what `run` throws, or else what kept the console from starting.
 */
export async function withConsole(
  daemon: Daemon,
  options: ConsoleOptions,
  place: Omit<DaemonPlace, 'signal'>,
  run: () => Promise<void>,
): Promise<void> {
  if (options.ui !== true) return await run();
  const ended = new AbortController();
  // Loaded only here: the server of the pages would cost every daemon its memory.
  const served = import('./serve-beside-daemon.ts').then(
    async ({ serveBesideDaemon }) => await serveBesideDaemon(daemon, options, { ...place, signal: ended.signal }),
  );
  served.catch(() => void daemon.stop());
  try {
    await run();
  } finally {
    ended.abort();
  }
  await served;
}
