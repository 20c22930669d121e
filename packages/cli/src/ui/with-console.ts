import type { ClusterSpec } from '@etcd-ops/bus';
import type { MomentCacheOptions } from '@etcd-ops/core';
import { shellLine } from '@etcd-ops/texts';
import { reportFailure } from '../failure/failure.ts';
import { say } from '../output/say.ts';
import { flushCaptured } from '../store/flush-captured.ts';
import { optionsOfStore } from '../store/options-of-store.ts';
import { clusterAccess } from './cluster-access.ts';
import { findSavedFlags } from './saved-flags.ts';
import type { ConsoleOptions } from '../options/console-options.ts';
import type { Beside } from '@etcd-ops/daemon';
import { serveBesideDaemon } from '@etcd-ops/daemon/console';

/** Serves the console of `--ui` while a daemon runs. If the console cannot start, the daemon uploads its pending changes and stops. */
export function withConsole(options: ConsoleOptions): Beside {
  return async (daemon, daemonAccess, run) => {
    const ended = new AbortController();
    const served = serveConsoleOf(daemon, options, { ...daemonAccess, signal: ended.signal });
    served.catch(() => void daemon.stop());
    const result = await run().finally(() => ended.abort());
    await served;
    return result;
  };
}

/** Serves the console of a daemon as the flags say, and prints its link. */
export async function serveConsoleOf(
  daemon: Parameters<typeof serveBesideDaemon>[0],
  options: ConsoleOptions,
  daemonAccess: Parameters<Beside>[1] & { cache?: MomentCacheOptions; signal: AbortSignal },
): Promise<void> {
  await serveBesideDaemon(daemon, {
    ...daemonAccess,
    access: clusterAccess(options, daemonAccess),
    savedFlags: findSavedFlags(),
    ...(daemonAccess.standbyOf && (await readersOfStandby(daemonAccess.stateDir, daemonAccess.standbyOf))),
    writeClusters: options.writeClusters,
    port: options.uiPort ?? 0,
    accessFile: options.uiAccessFile,
    onServed: printLink,
    onFailure: (error) => void reportFailure(error, process.stderr),
  });
}

/** Returns the functions that replace the daemon's reports while it is a standby. */
async function readersOfStandby(
  stateDir: string,
  { name, store }: ClusterSpec,
): Promise<Pick<Parameters<typeof serveBesideDaemon>[1], 'readVerdict' | 'findUnstored'>> {
  const { verdictReader } = await import('./read-verdict.ts');
  return {
    readVerdict: verdictReader({ ...optionsOfStore(store), clusterName: name, stateDir }),
    findUnstored: (clusterName, flush) => flushCaptured({ capturedBy: { stateDir }, clusterName }, flush),
  };
}

/**
 * Prints the console's one-time link. Unlike `etcd-ops ui`, a daemon does not print a new link when the user presses Enter. The daemon may
 * be running in the background, and a background process is suspended if it reads from the terminal.
 */
function printLink(link: string, flags: readonly string[] | undefined): void {
  process.stdout.write(`\n  ${link}\n\n`);
  if (flags === undefined) return;
  const another = shellLine(['etcd-ops', 'ui', ...flags]);
  say({
    en: `Open this link in a browser on this machine. It works once. For a new link, start another console with \`${another}\`.`,
    zh: `请在本机浏览器中打开此链接。链接仅可使用一次；\`${another}\` 可另开一个控制台。`,
  });
}
