import {
  clusterKey,
  clusterSpecs,
  clusterSpecSchema,
  connectBus,
  ensureEventStream,
  ensureTopology,
  positionKey,
  positions,
  streamFacts,
  TASKS_STREAM,
  type Bus,
  type ClusterSpecInput,
} from '@etcd-ops/bus';
import { LocalStore } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { HARD_LOAD_FLAGS } from '@etcd-ops/etcd-client/testing';
import {
  eventually,
  faultProxy,
  PATIENT,
  startEtcd,
  startNats,
  startNatsCluster,
  tempDir,
  type FaultProxy,
  type TempDir,
  type TestEtcd,
  type TestNats,
} from '@etcd-ops/test-kit';
import { randomUUID } from 'node:crypto';
import { SERVICE_NAMES, ServiceProcess, type ServiceName } from './service-process.ts';

export interface WorldOptions {
  etcdVersion?: string;
  etcdMembers?: 1 | 3;
  natsVersion?: string;
  natsServers?: 1 | 3;
  /** Names of the registered clusters, all of which are the same etcd. Default `prod`. */
  clusters?: readonly string[];
  /** Number of processes per service; default two watchers, two uploaders, one of each other. */
  replicas?: Partial<Record<ServiceName, number>>;
  spec?: Partial<ClusterSpecInput>;
  /** Additional settings of the services. */
  settings?: Partial<Record<ServiceName, Record<string, string>>>;
}

export const REPLICAS: Record<ServiceName, number> = {
  scheduler: 1,
  watcher: 2,
  uploader: 2,
  'garbage-collector': 1,
  restorer: 1,
  maintainer: 1,
};

/** Small, so that the frames of a load need several messages. */
const NATS_CONFIG = 'max_payload: 65536';
const MIB = 1024 * 1024;
/** Log bytes per service in a failure message. */
const LOG_BYTES = 4_000;

/** Short waits, so that a round takes seconds; all other settings have their defaults. */
const SETTINGS: Partial<Record<ServiceName, Record<string, string>>> = {
  uploader: { ETCD_OPS_TASK_BACKOFF_MS: '100', ETCD_OPS_TASK_ACK_WAIT_MS: '3000' },
  watcher: { ETCD_OPS_RECONNECT_DELAY_MS_MAX: '1000', ETCD_OPS_FULL_REQUEST_DELAY_MS: '500' },
  scheduler: { ETCD_OPS_SCHEDULER_JITTER_MS_MAX: '0', ETCD_OPS_SCHEDULER_GC_RESTS_EVERY_MS: '60000' },
  'garbage-collector': { ETCD_OPS_GARBAGE_COLLECTOR_ORPHAN_GRACE_MS: '60000' },
};
const DRAIN_TIMEOUT_MS = '10000';

/** etcd, NATS and all services as real processes, with a proxy on each connection between them. */
export class ChaosWorld implements AsyncDisposable {
  readonly id = randomUUID();
  readonly scratch: TempDir;
  readonly clusters: readonly string[];
  /** The directory that holds the repositories. */
  readonly bucket: string;
  readonly store: LocalStore;
  services: readonly ServiceProcess[] = [];
  #hasInterruptedDelta = false;
  /** Number of times a lone nats-server lost messages that it had acknowledged. */
  tailsLost = 0;
  etcdProxies: readonly FaultProxy[] = [];
  #etcd!: TestEtcd;
  #natsServers!: readonly TestNats[];
  #bus!: Bus;
  #auditBus!: Bus;
  #direct!: EtcdCluster;
  readonly #stack: AsyncDisposableStack;

  private constructor(scratch: TempDir, stack: AsyncDisposableStack, clusters: readonly string[]) {
    this.scratch = scratch;
    this.clusters = clusters;
    this.bucket = scratch.file('store');
    this.store = new LocalStore(this.bucket);
    this.#stack = stack;
  }

  /** Resolves when everything runs; nothing need have been captured by then. */
  static async open(options: WorldOptions = {}): Promise<ChaosWorld> {
    await using stack = new AsyncDisposableStack();
    const scratch = stack.use(tempDir('etcd-ops-chaos-'));
    const world = new ChaosWorld(scratch, stack, options.clusters ?? ['prod']);
    await world.#openServers(options, stack);
    await world.#register(options);
    await world.#openServices(options, stack);
    const moved = stack.move();
    return Object.assign(world, { [Symbol.asyncDispose]: () => moved.disposeAsync() });
  }

  get cluster(): string {
    return this.clusters[0]!;
  }

  get etcd(): TestEtcd {
    return this.#etcd;
  }

  get natsServers(): readonly TestNats[] {
    return this.#natsServers;
  }

  /** The test's own connection, which bypasses all proxies. */
  get bus(): Bus {
    return this.#bus;
  }

  /**
   * The connection for checks that keep reading after each fault. A request that was lost with its server is noticed only by its timeout.
   */
  get auditBus(): Bus {
    return this.#auditBus;
  }

  /** The test's own connection, which bypasses all proxies. */
  get direct(): EtcdCluster {
    return this.#direct;
  }

  servicesOf(name: ServiceName): ServiceProcess[] {
    return this.services.filter((service) => service.name === name);
  }

  /** Ends every fault: all processes run, and no connection is delayed or cut. */
  async heal(): Promise<void> {
    for (const proxy of [...this.etcdProxies, ...this.services.map(({ nats }) => nats)]) {
      Object.assign(proxy.faults, { delayMs: 0, bytesPerSecondMax: 0, blackHole: false, refuse: false });
    }
    for (const server of this.#natsServers) server.resume();
    for (const member of this.#etcd.members) {
      member.signal('SIGCONT');
      if (!member.running) await member.spawn();
    }
    await Promise.all([
      ...this.#etcd.members.map((member) => member.ready()),
      ...this.services.map(async (service) => {
        service.resume();
        await service.start();
      }),
    ]);
    await eventually(() => this.#bus.connected);
  }

  /**
   * Whether a delta task may have stopped between a delta and its position: an uploader was restarted, or logged such a task. Logs keep
   * only their end, so the answer is remembered.
   */
  hasInterruptedDelta(): boolean {
    return (this.#hasInterruptedDelta ||= this.servicesOf('uploader').some(
      (uploader) => uploader.starts > 1 || uploader.log().split('\n').some(isInterruptedDelta),
    ));
  }

  /** Returns the tasks, events and positions in NATS, for a failure message. */
  async facts(): Promise<string> {
    const jsm = await this.#bus.jsm();
    const [tasks, consumers, events, position] = await Promise.all([
      jsm.streams.info(TASKS_STREAM, { subjects_filter: '>' }).then(({ state }) => state),
      jsm.consumers.list(TASKS_STREAM).next(),
      streamFacts(this.#bus, this.cluster),
      positions(this.#bus).get(positionKey(this.cluster)),
    ]);
    const delivered = consumers.map(({ name, delivered: last, ack_floor, num_ack_pending, num_pending }) => {
      return { name, last: last.stream_seq, floor: ack_floor.stream_seq, num_ack_pending, num_pending };
    });
    return JSON.stringify({ tasks, consumers: delivered, events, position: position?.value });
  }

  /** Returns the end of each process's output, for a failure message. */
  logs(): string {
    const servers = this.#natsServers.map((server, index) => [`nats-server ${index + 1}`, server.log()] as const);
    return [...servers, ...this.services.map((service) => [service.label, service.log()] as const)]
      .map(([label, log]) => `--- ${label}\n${log.slice(-LOG_BYTES)}`)
      .join('\n');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }

  async #openServers(options: WorldOptions, stack: AsyncDisposableStack): Promise<void> {
    const { etcdVersion, natsVersion, etcdMembers = 1, natsServers = 1 } = options;
    const version = natsVersion === undefined ? {} : { version: natsVersion };
    if (natsServers === 1) {
      this.#natsServers = [stack.use(await startNats({ ...version, config: NATS_CONFIG }))];
    } else {
      this.#natsServers = stack.use(await startNatsCluster(version)).servers;
    }
    this.#etcd = stack.use(
      await startEtcd({
        ...(etcdVersion === undefined ? {} : { version: etcdVersion }),
        members: etcdMembers,
        extraFlags: HARD_LOAD_FLAGS,
      }),
    );
    const endpoints = this.#etcd.endpoints;
    this.etcdProxies = await Promise.all(endpoints.map(async (endpoint) => stack.use(await faultProxy(endpoint))));
    const url = this.#natsServers.map((server) => server.url);
    this.#bus = stack.use(await connectBus({ url, name: 'chaos', ...PATIENT }));
    this.#auditBus = stack.use(await connectBus({ url, name: 'chaos-audit' }));
    this.#direct = stack.use(await EtcdCluster.connect({ endpoints, requestTimeoutMs: 10_000 }));
  }

  async #register({ spec = {} }: WorldOptions): Promise<void> {
    const replicas = this.#natsServers.length;
    await eventually(() => ensureTopology(this.#bus, { replicas }));
    for (const name of this.clusters) {
      const parsed = clusterSpecSchema.parse({
        version: 1,
        name,
        endpoints: this.etcdProxies.map(({ url }) => url),
        store: { provider: 'Local', bucket: this.bucket },
        snapshots: { schedule: '*/15 * * * * *', deltaPeriodMs: 300 },
        retention: { policy: 'LimitBased', maxBackups: 6, gcPeriodMs: 2_000, graceMs: 0 },
        // Disable pins for the load's range deletions. The pins would keep old chains, and the checks allow no gap between retained chains.
        deletionAlarm: { pinsMax: 0 },
        defrag: { enabled: true, schedule: '7/20 * * * * *', minReclaimBytes: MIB },
        timeouts: { connectMs: 3_000, requestMs: 3_000, snapshotMs: 30_000, defragMs: 30_000 },
        eventBytesMax: 64 * MIB,
        ...spec,
      });
      const bytesMax = parsed.eventBytesMax;
      await eventually(() => ensureEventStream(this.#bus, name, { bytesMax, replicas }));
      await clusterSpecs(this.#bus).put(clusterKey(name), parsed);
    }
  }

  async #openServices(options: WorldOptions, stack: AsyncDisposableStack): Promise<void> {
    const replicas = { ...REPLICAS, ...options.replicas };
    const services: ServiceProcess[] = [];
    for (const name of SERVICE_NAMES) {
      for (let index = 1; index <= replicas[name]; index++) {
        const natsUrl = this.#natsServers[services.length % this.#natsServers.length]!.url;
        const settings = {
          ETCD_OPS_DRAIN_TIMEOUT_MS: DRAIN_TIMEOUT_MS,
          ...(name === 'restorer' ? { ETCD_OPS_RESTORE_ROOTS: this.scratch.file('restored') } : {}),
          ...SETTINGS[name],
          ...options.settings?.[name],
        };
        const plan = { name, index, worldId: this.id, directory: this.scratch.file('run'), natsUrl, settings };
        services.push(stack.use(await ServiceProcess.plan(plan)));
      }
    }
    this.services = services;
    await Promise.all(services.map((service) => service.start()));
  }
}

/** Returns whether a log line shows a delta task that NATS has failed, or has delivered again, for example after a long pause. */
function isInterruptedDelta(line: string): boolean {
  // Match only complete lines, because the first and last lines of a log may be truncated.
  if (!/^\{"level".*"event":"task-(?:failed|started)".*\}$/.test(line)) return false;
  const { kind, attempt, error } = JSON.parse(line) as { kind?: string; attempt: number; error?: { code?: string } };
  return kind === 'delta' && (attempt > 1 || error?.code?.startsWith('BUS_') === true);
}
