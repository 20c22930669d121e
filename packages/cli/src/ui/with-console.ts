import type { Beside } from '../daemon/run-snapshot.ts';
import type { ConsoleOptions } from '../options/console-options.ts';
import { serveBesideDaemon } from './serve-beside-daemon.ts';

/** Serves the console of `--ui` while a daemon runs. A console that cannot start ends the daemon, which first stores its last delta. */
export function withConsole(options: ConsoleOptions): Beside {
  return async (daemon, place, run) => {
    const ended = new AbortController();
    const served = serveBesideDaemon(daemon, options, { ...place, signal: ended.signal });
    served.catch(() => void daemon.stop());
    try {
      await run();
    } finally {
      ended.abort();
    }
    await served;
  };
}
