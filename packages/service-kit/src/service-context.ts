import { nameThisMachine, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { containerMemoryLimit, EtcdOpsError, makeDirectories, type ObjectStore } from '@etcd-ops/core';
import { busSpecSource } from './bus-spec-source.ts';
import { ClusterRegistry, type SpecSource } from './cluster-registry.ts';
import { systemClock, type Clock } from './clock.ts';
import { EtcdConnections } from './etcd-connections.ts';
import { SecretFiles } from './secrets/secret-files.ts';
import type { Logger } from './logger.ts';
import type { Metrics } from './metrics.ts';
import type { Peers } from './peers/peers.ts';
import { StoreBreakers } from './store-breakers.ts';
import { StoreConnections } from './store-connections.ts';
import { whenAborted } from './when-aborted.ts';

/** The resources that every service gets. There is one context per process, so all its services share the connections. */
export interface ServiceContext extends AsyncDisposable {
  readonly bus: Bus;
  /** The connection for user requests and the restore queue. It uses a separate NATS account, or is the same as `bus`. */
  readonly ops: Bus;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly clock: Clock;
  readonly clusters: ClusterRegistry;
  readonly etcd: EtcdConnections;
  readonly openStore: (spec: ClusterSpec['store']) => Promise<ObjectStore>;
  /**
   * Counts this process's successful operations on a store from `openStore`. The parameter is the opened store. The store's configuration
   * would not identify it, because references to Secrets in the configuration are replaced before the store is opened.
   */
  readonly successesOf: (store: ObjectStore) => number;
  readonly breakers: StoreBreakers;
  /** Throws if the event stream may not grow by `bytes`. This function is set only if NATS keeps its files on this host's disk. */
  readonly requireStreamSpace?: (cluster: string, bytes: number) => Promise<void>;
  /** Returns why this daemon may not write to its store yet, if there is a reason. Meanwhile, capture continues and tasks wait. */
  readonly uploadPause?: (() => EtcdOpsError | undefined) | undefined;
  /**
   * The name of this machine. It is set only if the same service may also run on other machines, which have their own certificates and
   * credentials.
   */
  readonly machine?: string | undefined;
  /** The other instances of the service, as `withPeers` adds them. */
  readonly peers?: Peers | undefined;
  /** The Kubernetes Secrets that specs refer to. `etcd` and `openStore` resolve their Secrets automatically. */
  readonly secrets: SecretFiles;
  /** The memory budget of a service. It is undefined if the process has no memory limit. */
  readonly memoryBytes?: number | undefined;
  /** The directory for data that must survive a restart of the process. */
  readonly stateDir: string;
  /** The directory for temporary files during uploads and downloads. */
  readonly spoolDir: string;
}

export interface ServiceContextOptions {
  bus: Bus;
  /** The connection for user requests and the restore queue. The default is `bus`. */
  ops?: Bus | undefined;
  logger: Logger;
  metrics: Metrics;
  stateDir: string;
  spoolDir: string;
  /** The directory in which Kubernetes Secrets are kept as files. Without it, a cluster configuration cannot refer to a Secret. */
  secretsDir?: string | undefined;
  secretsRefreshMs?: number;
  machine?: string | undefined;
  clock?: Clock;
  /** The share of the process's memory limit that each service gets as its budget. The default of 1 is for a process with one service. */
  memoryShare?: number;
  /** Cancels all requests to the stores, so that an unresponsive store cannot delay a shutdown. */
  storeSignal?: AbortSignal;
  /** If false, the context reads no cluster specs. The default is true. */
  readsClusters?: boolean;
}

const NO_CLUSTERS: SpecSource = {
  list: async () => new Map(),
  watch: async (_, signal) => await whenAborted(signal),
};

/**
 * Creates the directories, reads the cluster specs, and follows their changes until the context is disposed. The caller closes the NATS
 * connections.
 * @throws EtcdOpsError DISK_FAILED, or a NATS error if the first read of the specs fails.
 */
export async function createServiceContext(options: ServiceContextOptions): Promise<ServiceContext> {
  const { bus, logger, metrics, clock = systemClock, readsClusters = true, memoryShare = 1 } = options;
  for (const directory of [options.stateDir, options.spoolDir]) {
    await makeDirectories(directory, 0o700).catch((cause: unknown) => {
      throw new EtcdOpsError('DISK_FAILED', { message: `Cannot create the directory ${directory}`, cause });
    });
  }
  const clusters = new ClusterRegistry({
    source: readsClusters ? busSpecSource(bus) : NO_CLUSTERS,
    logger,
    metrics,
    clock,
  });
  await clusters.refresh();
  const stop = new AbortController();
  const followingClusters = clusters.run(stop.signal);
  const secrets = new SecretFiles({
    directory: options.secretsDir,
    refreshMs: options.secretsRefreshMs,
    logger,
    clock,
  });
  const refreshingSecrets = secrets.run(() => clusters.all(), stop.signal);
  const etcd = new EtcdConnections({ logger, locate: (path) => secrets.resolve(path) });
  const stores = new StoreConnections({ metrics, clock, signal: options.storeSignal });
  const breakers = new StoreBreakers({
    openStore: async (spec) => await stores.open(await withLocalCredentials(spec, secrets)),
    logger,
    clock,
  });
  const unsubscribe = clusters.subscribe((change) => {
    if (change.kind === 'removed') etcd.forget(change.spec.name);
    // The backups of an earlier cluster with this name may have been deleted since they were listed.
    if (change.kind === 'added') void stores.forget(change.spec.name);
  });
  const stopMeasuring = measureOnScrape(metrics, { core: bus, ops: options.ops ?? bus }, clusters);
  const { machine } = options;
  // Until this is disposed of, failures that the files of this machine may have caused carry its name.
  const machineNaming = machine === undefined ? undefined : nameThisMachine(machine);
  const memoryLimit = containerMemoryLimit();
  return {
    machine,
    bus,
    ops: options.ops ?? bus,
    logger,
    metrics,
    clock,
    clusters,
    etcd,
    // Each request is reported to the store's circuit breaker, if a task has created one.
    openStore: async (spec) =>
      await stores.open(await withLocalCredentials(spec, secrets), () => breakers.find(spec)?.noteRequest()),
    breakers,
    successesOf: (store) => stores.successesOf(store),
    secrets,
    memoryBytes: memoryLimit === undefined ? undefined : memoryShare * memoryLimit,
    stateDir: options.stateDir,
    spoolDir: options.spoolDir,
    async [Symbol.asyncDispose]() {
      machineNaming?.[Symbol.dispose]();
      stopMeasuring();
      unsubscribe();
      stop.abort();
      breakers[Symbol.dispose]();
      await followingClusters;
      await etcd.close();
      await stores.close();
      await refreshingSecrets;
      await secrets[Symbol.asyncDispose]();
    },
  };
}

/** Returns the spec of a store, with its reference to a Secret resolved to a local directory. @throws EtcdOpsError SECRET_UNREADABLE */
export async function withLocalCredentials(
  spec: ClusterSpec['store'],
  secrets: SecretFiles,
  options: { isFresh?: boolean; keepMs?: number } = {},
): Promise<ClusterSpec['store']> {
  if (spec.provider === 'Local' || spec.credentials?.directory === undefined) return spec;
  return {
    ...spec,
    credentials: {
      directory: await secrets.resolve(spec.credentials.directory, { ...options, provider: spec.provider }),
    },
  };
}

/** Creates the metrics that every process has for its NATS connections and its known clusters. */
export function createContextMetrics(metrics: Metrics) {
  return {
    connected: metrics.gauge({
      name: 'nats_connected',
      help: 'The value is 1 while the process is connected to NATS, for each NATS account. Both accounts may use the same connection.',
      labels: { account: ['core', 'ops'] },
    }),
    unreadable: metrics.gauge({
      name: 'clusters_unreadable',
      help: 'Number of clusters whose configuration was written by a newer version of etcd-ops. The most recent configuration that this version could read stays in use.',
      labels: {},
    }),
    clusters: metrics.gauge({ name: 'clusters', help: 'Clusters known to this process.', labels: {} }),
  };
}

function measureOnScrape(metrics: Metrics, buses: Record<'core' | 'ops', Bus>, clusters: ClusterRegistry): () => void {
  const gauges = createContextMetrics(metrics);
  return metrics.onScrape(() => {
    gauges.connected.set({ account: 'core' }, buses.core.connected ? 1 : 0);
    gauges.connected.set({ account: 'ops' }, buses.ops.connected ? 1 : 0);
    gauges.clusters.set({}, clusters.size);
    gauges.unreadable.set({}, clusters.unreadable);
  });
}
