import { connectBus, connectToDaemon } from '@etcd-ops/bus';
import type { MomentCacheOptions } from '@etcd-ops/core';
import type { Daemon, NatsAccess } from '@etcd-ops/daemon';
import { FleetLines, RemoteReads } from '@etcd-ops/gateway';
import { shellLine } from '@etcd-ops/texts';
import { retry, whenAborted } from '@etcd-ops/service-kit';
import type { ConsoleOptions } from '../options/console-options.ts';
import { say } from '../output/say.ts';
import { DaemonClusters, refuseUnknownClusters } from './daemon-clusters.ts';
import { serveConsole } from './serve-console.ts';

export interface DaemonPlace {
  stateDir: string;
  /** An existing NATS instead of the private one. */
  nats?: NatsAccess | undefined;
  identityFiles?: readonly string[] | undefined;
  cache?: MomentCacheOptions;
  signal: AbortSignal;
}

/** The restorer of the daemon starts at the same time. */
const START_MS = 60_000;

/** Serves the console in the process of a daemon, until the signal ends it. */
export async function serveBesideDaemon(
  daemon: Pick<Daemon, 'specOf'>,
  options: ConsoleOptions,
  place: DaemonPlace,
): Promise<void> {
  const { stateDir, nats, identityFiles, cache, signal } = place;
  await using opened = new AsyncDisposableStack();
  const name = 'etcd-ops ui';
  const bus = opened.use(
    await (nats === undefined
      ? connectToDaemon(stateDir, name)
      : connectBus({ ...nats, name, connectTimeoutMs: START_MS })),
  );
  const lines = new FleetLines(bus);
  const listed = await retry(async () => await lines.read(), { signal, deadlineMs: START_MS, delayMsMax: 500 }).catch(
    (error: unknown) => (signal.aborted ? undefined : Promise.reject(error as Error)),
  );
  if (listed === undefined) return;
  refuseUnknownClusters(
    options.writeClusters,
    listed.clusters.map(({ cluster }) => cluster),
  );
  const nearby = opened.use(
    new DaemonClusters({
      ...options,
      identityFiles,
      cache,
      specOf: async (cluster) => daemon.specOf(cluster),
      reaches: () => true,
    }),
  );
  const server = `nats://${bus.nc.getServer()}`;
  const flags = nats === undefined ? [] : ['--nats', server];
  const fleet = { bus, lines, flags, nats: nats === undefined ? undefined : { servers: [server] }, nearby };
  const reads = new RemoteReads({ ...fleet, place: stateDir });
  const { link, hasUsers } = await serveConsole(
    { reads, fleet, isDaemon: nats === undefined, port: options.uiPort ?? 0, accessFile: options.uiAccessFile },
    opened,
  );
  process.stdout.write(`\n  ${link()}\n\n`);
  if (!hasUsers) {
    // Enter prints no further link here: a daemon in the background that reads its terminal is stopped by the shell.
    const another = shellLine(['etcd-ops', 'ui', ...(nats === undefined ? ['--state-dir', stateDir] : flags)]);
    say({
      en: `Open this link in a browser on this machine. It works once; \`${another}\` opens another console.`,
      zh: `请在本机浏览器中打开此链接。链接仅可使用一次；\`${another}\` 可另开一个控制台。`,
    });
  }
  await whenAborted(signal);
}
