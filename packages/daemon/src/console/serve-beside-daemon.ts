import { connectBus, connectToDaemon, type ClusterSpec } from '@etcd-ops/bus';
import { FleetLines, RemoteReads, type GatewayOptions } from '@etcd-ops/gateway';
import { retry, whenAborted } from '@etcd-ops/service-kit';
import {
  DaemonClusters,
  refuseUnknownClusters,
  type ClusterAccess,
  type DaemonClustersOptions,
} from './daemon-clusters.ts';
import { serveConsole } from './serve-console.ts';
import type { Daemon, NatsAccess } from '../run/start-daemon.ts';

export interface BesideDaemonOptions
  extends Pick<GatewayOptions, 'savedFlags' | 'readVerdict'>, Pick<DaemonClustersOptions, 'findUnstored'> {
  /** The cluster of a daemon that may be a standby. The console then starts without waiting for that daemon. */
  standbyOf?: ClusterSpec | undefined;
  stateDir: string;
  /** An external NATS server to use instead of the daemon's private nats-server. */
  nats?: NatsAccess | undefined;
  access: ClusterAccess;
  /** The cluster names given to `--write-clusters`. Each must be a cluster that the daemon backs up. */
  writeClusters: readonly string[] | undefined;
  port: number;
  accessFile: string | undefined;
  /**
   * Called with the console's URL. If the console has no sign-in, the URL works only once. `another` then has the flags with which
   * `etcd-ops ui` prints a new URL.
   */
  onServed: (link: string, another: string[] | undefined) => void;
  onFailure: (error: unknown) => void;
  signal: AbortSignal;
}

/** Timeout for connecting to NATS, and for getting the first list of clusters from the restorer, which may still be starting. */
const START_MS = 60_000;

/** Serves the console in the daemon's process, until the signal is aborted. */
export async function serveBesideDaemon(daemon: Pick<Daemon, 'specOf'>, options: BesideDaemonOptions): Promise<void> {
  const {
    stateDir,
    nats,
    standbyOf,
    access,
    savedFlags,
    readVerdict,
    findUnstored,
    port,
    accessFile,
    onFailure,
    signal,
  } = options;
  await using opened = new AsyncDisposableStack();
  const name = 'etcd-ops ui';
  const bus = opened.use(
    await (nats === undefined
      ? connectToDaemon(stateDir, name, { mayBeAbsent: standbyOf !== undefined })
      : connectBus({ ...nats, name, connectTimeoutMs: START_MS })),
  );
  // `FleetLines` reads the list of clusters with their state.
  const lines = new FleetLines(bus, nats === undefined ? stateDir : undefined);
  const readNames = async (): Promise<string[]> =>
    standbyOf === undefined ? (await lines.read()).clusters.map(({ cluster }) => cluster) : [standbyOf.name];
  const listed = await retry(readNames, { signal, deadlineMs: START_MS, delayMsMax: 500 }).catch((error: unknown) =>
    signal.aborted ? undefined : Promise.reject(error as Error),
  );
  // The daemon was stopped while the console was starting.
  if (listed === undefined) return;
  refuseUnknownClusters(options.writeClusters, listed);
  const nearby = opened.use(
    new DaemonClusters({
      ...access,
      bus,
      specOf: async (cluster) => daemon.specOf(cluster),
      reaches: () => true,
      recorded: standbyOf === undefined ? [] : [standbyOf],
      findUnstored,
    }),
  );
  const server = `nats://${bus.nc.getServer()}`;
  const flags = nats === undefined ? [] : ['--nats', server];
  const fleet = { bus, lines, flags, nats: nats === undefined ? undefined : { servers: [server] }, nearby };
  const reads = new RemoteReads({ ...fleet, location: stateDir });
  const { link, hasUsers } = await serveConsole(
    { reads, fleet, savedFlags, readVerdict, isDaemon: nats === undefined, port, accessFile, onFailure },
    opened,
  );
  const newLinkFlags = nats === undefined ? ['--state-dir', stateDir] : flags;
  options.onServed(link(), hasUsers ? undefined : newLinkFlags);
  await whenAborted(signal);
}
