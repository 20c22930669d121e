import { hostname } from 'node:os';
import {
  connectBus,
  ensureTopology,
  fleetId,
  takesWrites,
  type Bus,
  type BusOptions,
  type ClusterSpec,
} from '@etcd-ops/bus';
import { Identities, responseTimeout, withTimeout } from '@etcd-ops/core';
import type { Monitoring, Notifications } from '@etcd-ops/alerting';
import {
  createMetrics,
  createServiceContext,
  createIdentityLoader,
  loadServiceConfig,
  processEnvironment,
  runServices,
  serveCompatMetrics,
  startHealthServer,
  type Logger,
  type Metrics,
  type MetricsCompat,
  type Service,
  type ServiceContext,
} from '@etcd-ops/service-kit';
import { createUploaderService, uploaderSettings } from '@etcd-ops/uploader';
import { createWatcherService, watcherSettings } from '@etcd-ops/watcher';
import { FenceFiles, reviewCluster, withFences } from '@etcd-ops/writer';
import type { ClusterChanges } from '../fleet/apply/reconcile-fleet.ts';
import { BacklogCheck } from '../backlog/backlog-check.ts';
import { discardOutdatedBacklog } from '../backlog/discard-backlog.ts';
import { applyClusters, refuseNewMistakenFolders } from './apply-clusters.ts';
import { createFinalDelta } from './final-delta.ts';
import { createLastWrites } from './last-writes.ts';
import { createPrivateServerGuard } from './private-server-guard.ts';
import { onUsableStore, startPrivateBus } from './private-store.ts';
import { isInStore } from './state-directory.ts';
import { StreamGuard } from './stream-guard.ts';
import { chooseSpoolFolder } from './spool-folder.ts';

const DRAIN_TIMEOUT_MS = 30_000;
/** How long a shutdown waits for the stores. This is enough for the last delta, and leaves the services time to stop. */
const STORE_WAIT_MS = 20_000;
const REVIEW_TIMEOUT_MS = 30_000;
/**
 * At startup, the daemon compares its backlog with the backups. The timeout for this comparison is short, because capturing new changes
 * starts only afterwards. After a timeout, the comparison is repeated before the first upload.
 */
const BACKLOG_TIMEOUT_MS = 5_000;
const ONCE_ATTEMPTS_MAX = 2;

/**
 * Which services a daemon starts. Every set except `all` is for a single backup:
 * - `capture`: the watcher and the uploader, for a full snapshot and deltas.
 * - `full`: only the uploader, when deltas are off or the cluster has no quorum.
 * - `guest`: only the uploader, which adds a full snapshot to a repository to which another daemon writes.
 */
export type ServiceSet = 'all' | 'capture' | 'full' | 'guest';

/** Connection settings for an external NATS. */
export type NatsAccess = Omit<BusOptions, 'name'>;

export interface DaemonOptions {
  stateDir: string;
  clusters: readonly ClusterSpec[];
  /** The clusters without an explicit `eventBytesMax`. They may get less than the default if JetStream is short of storage. */
  unsized?: readonly string[];
  /** Which services to start. The default is `all`. */
  services?: ServiceSet;
  /** Restores requested over NATS write only below these directories. */
  restoreRoots: readonly string[];
  /** Files with age identities that decrypt backups for restores, test restores and merges. */
  identityFiles?: readonly string[] | undefined;
  /** A program that prints further private keys for decrypting backups. */
  identityCommand?: string | undefined;
  /** `proofEtcd` and `proofCommand` go to the restorer service. They control what a test restore does with the restored database. */
  proofEtcd?: string | undefined;
  proofCommand?: string | undefined;
  /** Receivers of notifications about failures. */
  notifications?: Notifications | undefined;
  monitoring?: Monitoring | undefined;
  /** Another backup tool, under whose metric names the metrics are exported in addition to their usual names. */
  metricsCompat?: MetricsCompat | undefined;
  /** Adds process-wide metrics that do not belong to a service. */
  addMetrics?: ((metrics: Metrics) => void) | undefined;
  logger: Logger;
  /** The address that serves /livez, /readyz and /metrics. Port 0 selects a free port. */
  http: { host: string; port: number };
  /** An external NATS to use instead of the private one. */
  nats?: NatsAccess | undefined;
  /** True if this daemon runs with --standby, and is starting because it was elected as the active daemon. */
  isElected?: boolean;
  uploadPause?: ServiceContext['uploadPause'];
  /** The error with which the private NATS has repeatedly stopped the daemon. If it is set, the NATS data directory is moved aside. */
  keepsFailing?: unknown;
}

export interface Daemon extends AsyncDisposable {
  readonly bus: Bus;
  readonly natsUrl: string;
  readonly httpPort: number;
  /**
   * Returns the settings of a cluster. With an external NATS, it returns only the settings that this daemon registered. Other users can
   * write to that NATS, so the settings stored there are not trusted.
   */
  specOf(name: string): ClusterSpec | undefined;
  specs(): readonly ClusterSpec[];
  /** Replaces the set of clusters that this daemon backs up. */
  apply(clusters: readonly ClusterSpec[], unsized?: readonly string[]): Promise<ClusterChanges>;
  /** Settles when the services have ended; rejects with the first failure. */
  readonly ended: Promise<void>;
  /** Whether each cluster with deltas has an open watch. */
  readonly isWatching: boolean;
  /** Whether the services stopped because the private NATS server or its files are gone. */
  readonly hasLostServer: boolean;
  /**
   * Whether the services stopped because the state directory is older than the backups, for example after a disk rollback or a
   * failover. Starting the daemon again fixes that.
   */
  readonly isOutdated?: boolean;
  /** Stops the services gracefully, in the reverse of their start order, and then stops the private NATS server. */
  stop(): Promise<void>;
}

/** Starts the services in this process, by default over a private nats-server. They use the same code and subjects as in a fleet. */
export async function startDaemon(options: DaemonOptions): Promise<Daemon> {
  return await (options.nats === undefined ? onUsableStore(options, () => start(options)) : start(options));
}

async function start(options: DaemonOptions): Promise<Daemon> {
  const { logger, stateDir, uploadPause } = options;
  // Everything in `starting` is released if the start fails. After a successful start, `stop` releases it.
  await using starting = new AsyncDisposableStack();
  const isSingleBackup = (options.services ?? 'all') !== 'all';
  for (const { name: cluster, encryption, store } of options.clusters) {
    if (encryption !== undefined && isInStore(stateDir, store)) {
      logger.warn('state-in-store', { cluster, stateDir });
    }
  }
  // `server` is the private NATS server, so below, `server === undefined` means an external NATS.
  const { server, bus } =
    options.nats === undefined
      ? starting.use(await startPrivateBus({ stateDir, once: isSingleBackup }))
      : { server: undefined, bus: await connectExisting(options.nats, starting) };
  const nats = options.nats ?? server!;
  // If this host is fenced, check now whether it may write again. A one-off backup never repeats this check. A daemon does repeat it, but
  // its first tasks would fail in the meantime.
  const reviewTimeout = responseTimeout(REVIEW_TIMEOUT_MS);
  for (const spec of options.clusters) await reviewCluster(spec, new FenceFiles(stateDir, spec), reviewTimeout);
  const abortStores = new AbortController();
  const backlogs = server === undefined ? undefined : await checkBacklogs(bus, options, abortStores.signal);
  // A private NATS contains only this daemon's clusters. An external NATS may also contain the clusters of other daemons.
  const registeredNames = new Set<string>();
  let currentNames: string[] = [];
  let currentSpecs = options.clusters;
  const apply = async (clusters: readonly ClusterSpec[], unsized?: readonly string[]): Promise<ClusterChanges> => {
    // A single backup may use recorded settings, whose destinations are folders on another host.
    if ((options.services ?? 'all') === 'all') await refuseNewMistakenFolders(bus, clusters);
    currentSpecs = clusters;
    currentNames = clusters.map(({ name }) => name);
    for (const name of currentNames) registeredNames.add(name);
    // Decides which clusters may be removed when they are missing from `clusters`. Those from commands or EtcdBackups always stay.
    const mayPrune = (name: string, spec: ClusterSpec | undefined): boolean =>
      spec?.managedBy !== 'operator' && (options.nats === undefined || registeredNames.has(name));
    return await applyClusters(bus, clusters, mayPrune, unsized);
  };
  await apply(options.clusters, options.unsized);

  const metrics = createMetrics('etcd-ops');
  options.addMetrics?.(metrics);
  serveCompatMetrics(metrics, options.metricsCompat ?? 'off');
  const spoolDir = await chooseSpoolFolder(stateDir, processEnvironment(), logger);
  const context = await createServiceContext({
    bus,
    logger,
    metrics,
    stateDir,
    spoolDir,
    storeSignal: abortStores.signal,
    // Give each service a memory budget of 40 % of the process's limit. The watcher, the uploader and the restorer share this process.
    // Their planned memory use adds up to nearly two such budgets, which still fits within the limit.
    memoryShare: 0.4,
    // Only a lasting daemon on an external NATS has peers, to which it must identify its machine.
    machine: server === undefined && !isSingleBackup ? hostname() : undefined,
  });
  starting.use(context);
  // Returns the clusters whose last delta is uploaded at shutdown. With a private NATS, the list includes clusters that were added at run
  // time, because no other process would upload their last delta.
  const clustersToFlush = (): string[] =>
    options.nats === undefined ? context.clusters.all().map(({ name }) => name) : currentNames;
  const stopping = new AbortController();
  stopping.signal.addEventListener('abort', () => void server?.noteStopping());
  let isOutdated = false;
  const onOutdated = (): void => {
    isOutdated = true;
    stopping.abort();
  };
  const isBacklogReplaced = async (cluster: string): Promise<boolean> =>
    (await backlogs?.get(cluster)?.isReplaced(abortStores.signal, context.clusters.get(cluster))) === true;
  const fenceOptions = { signal: stopping.signal, ...(!isSingleBackup && { onOutdated, isBacklogReplaced }) };
  // Check for cloned hosts only if the daemon has a private NATS server. A clone is detected by two processes using the same writer ID. All
  // processes on an external NATS share one ID by design, so they would look like clones.
  const fencedContext =
    server === undefined
      ? context
      : withFences({ ...context, uploadPause }, { ...fenceOptions, writer: await fleetId(bus) });
  const finalDelta = createFinalDelta({
    bus,
    // An outdated state directory must not upload its last delta.
    clusters: () => (isOutdated ? [] : clustersToFlush()),
    logger,
    stateDir: server && stateDir,
    signal: abortStores.signal,
  });
  const streamGuard = server === undefined || isSingleBackup ? undefined : new StreamGuard(context);
  const guardedContext =
    streamGuard === undefined
      ? fencedContext
      : { ...fencedContext, requireStreamSpace: streamGuard.requireSpace.bind(streamGuard) };
  const services = await createServices(guardedContext, finalDelta, options);
  let hasLostServer = false;
  if (server !== undefined && !isSingleBackup) {
    const onLost = (): void => void (hasLostServer = true);
    services.unshift(
      createPrivateServerGuard({ server, stateDir, clock: context.clock, onLost, takesWrites: () => takesWrites(bus) }),
    );
  }
  const healthChecked = uploadPause === undefined ? services : [...services, healthOfPause(uploadPause)];
  const health = await startHealthServer({ ...options.http, services: healthChecked, metrics, logger });
  starting.use(health);

  const ended = runServices(services, {
    logger,
    signal: stopping.signal,
    drainTimeoutMs: DRAIN_TIMEOUT_MS,
    isLasting: !isSingleBackup,
  }).then(async () => {
    // The stream can be removed only while no service uses it. If the store fails again now, the restarted daemon repeats the comparison.
    if (isOutdated) for (const check of backlogs?.values() ?? []) await check.discardIfReplaced(abortStores.signal);
  });
  // `stop` or the caller awaits this promise later. Until then, a rejection must not count as unhandled.
  ended.catch(() => {});
  const guarding = streamGuard?.run(stopping.signal);
  const resources = starting.move();
  let stopped: Promise<void> | undefined;
  const shutDown = async (): Promise<void> => {
    stopping.abort();
    // Wait for the last uploads, unless uploads are paused.
    if (uploadPause?.() === undefined) await withTimeout(ended, STORE_WAIT_MS).catch(() => {});
    abortStores.abort();
    await ended.catch(() => {});
    await resources.disposeAsync();
    await guarding;
  };
  const stop = (): Promise<void> => (stopped ??= shutDown());
  const natsUrl = typeof nats.url === 'string' ? nats.url : nats.url.join(',');
  return {
    bus,
    natsUrl,
    httpPort: health.port,
    specOf: (name) =>
      options.nats === undefined ? context.clusters.get(name) : currentSpecs.find((spec) => spec.name === name),
    specs: () => (options.nats === undefined ? context.clusters.all() : currentSpecs),
    apply,
    ended,
    get isWatching() {
      return services.find(({ name }) => name === 'watcher')?.health().ready === true;
    },
    get hasLostServer() {
      return hasLostServer;
    },
    get isOutdated() {
      return isOutdated;
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** Reports the daemon as not ready if it has never reached its store, so that a rollout with wrong credentials stops. */
function healthOfPause(pause: NonNullable<DaemonOptions['uploadPause']>): Service {
  return {
    name: 'uploads',
    run: () => Promise.resolve(),
    health: () => ({ live: true, ready: pause() === undefined, detail: pause()?.message ?? 'admitted' }),
  };
}

async function connectExisting(nats: NatsAccess, resources: AsyncDisposableStack): Promise<Bus> {
  const bus = await connectBus({ ...nats, name: 'etcd-ops' });
  resources.defer(() => bus.close());
  await ensureTopology(bus);
  return bus;
}

/** Creates the services in the order of the data flow. They are stopped in reverse, so that no service waits for one that has ended. */
async function createServices(
  context: ServiceContext,
  finalDelta: Service,
  options: DaemonOptions,
): Promise<Service[]> {
  const { services = 'all', restoreRoots, identityFiles = [] } = options;
  const identities = createIdentityLoader(context, {
    identityFile: identityFiles,
    // Do not run the identity command for a single backup, which must not wait for a key service or ask for a PIN.
    identityCommand: services === 'all' ? options.identityCommand : undefined,
  });
  const settings = { ...uploaderSettings.parse({}), identities };
  // `--once` is interactive: report the failure after one retry.
  const once = { taskAttemptsMax: ONCE_ATTEMPTS_MAX, isOnRequest: true };
  if (services === 'guest') return [createUploaderService(context, { ...settings, ...once, isGuest: true })];
  const uploader = createUploaderService(context, { ...settings, ...(services === 'all' ? {} : once) });
  if (services === 'full') return [uploader, finalDelta];
  const environment = processEnvironment();
  const renewal = loadServiceConfig(environment, watcherSettings.pick({ writerRenewMs: true }));
  // How the daemon is fenced if its etcd has diverged from the backups. Only the standby election creates a fence file, so that needs both
  // --standby and a private NATS. All other daemons use a fence record in the repository.
  const fence = options.isElected === true && options.nats === undefined ? 'file' : 'record';
  const watcher = createWatcherService(
    context,
    { ...watcherSettings.parse({}), ...renewal, isOneOff: services === 'capture' },
    fence,
  );
  if (services === 'capture') return [uploader, finalDelta, watcher];
  // These services are loaded only here, because a single backup does not need them.
  const [
    { createGarbageCollectorService, garbageCollectorSettings },
    { createMaintainerService, maintainerSettings },
    { createRestorerService, restorerSettings },
    { createSchedulerService, schedulerSettings },
  ] = await Promise.all([
    import('@etcd-ops/garbage-collector'),
    import('@etcd-ops/maintainer'),
    import('@etcd-ops/restorer'),
    import('@etcd-ops/scheduler'),
  ]);
  const chainLimits = schedulerSettings.pick({ schedulerChainBytesMin: true, schedulerChainPercent: true });
  return [
    uploader,
    createGarbageCollectorService(context, garbageCollectorSettings.parse({})),
    createMaintainerService(context, maintainerSettings.parse({})),
    createRestorerService(context, {
      ...restorerSettings.parse({}),
      ...loadServiceConfig(environment, restorerSettings.pick({ scratchDir: true })),
      restoreRoots: [...restoreRoots],
      identityFile: [...identityFiles],
      identityCommand: options.identityCommand,
      proofEtcd: options.proofEtcd,
      proofCommand: options.proofCommand,
    }),
    finalDelta,
    watcher,
    // With an external NATS, shutdown does not wait for etcd's most recent writes, because other watchers go on capturing these clusters.
    ...(options.nats === undefined ? [createLastWrites(context)] : []),
    createSchedulerService(
      context,
      {
        ...schedulerSettings.parse({}),
        ...loadServiceConfig(environment, chainLimits),
        schedulerNotifications: options.notifications,
      },
      options.monitoring,
    ),
  ];
}

/**
 * Discards the changes in the private NATS that must not be uploaded, and returns each cluster's check for its first upload. A single
 * backup cannot work without the store, so it waits for the comparison, and fails if the comparison does.
 */
async function checkBacklogs(
  bus: Bus,
  options: DaemonOptions,
  signal: AbortSignal,
): Promise<Map<string, BacklogCheck>> {
  const { stateDir, logger, services = 'all', identityFiles: files = [], identityCommand: command } = options;
  const open = async (cluster: ClusterSpec): Promise<[string, BacklogCheck]> => {
    const backlog = { cluster, stateDir, logger, signal, identities: () => Identities.from({ files, command }) };
    await discardOutdatedBacklog(bus, backlog);
    const check = await BacklogCheck.open(bus, backlog);
    if (services !== 'all') {
      const failure = await check.discardIfReplaced(signal);
      if (failure !== undefined) throw failure.error;
    } else if (options.uploadPause?.() === undefined) {
      await check.discardIfReplaced(responseTimeout(BACKLOG_TIMEOUT_MS));
    }
    return [cluster.name, check];
  };
  return new Map(await Promise.all(options.clusters.map(open)));
}
