import {
  connectBus,
  readEvents,
  streamFacts,
  type BusOptions,
  type ClusterSpecInput,
  type EventRead,
  type Expectation,
  type Skipped,
  type StartEvent,
} from '@etcd-ops/bus';
import { EtcdCluster, openEtcd3 } from '@etcd-ops/etcd-client';
import { createLogger, createMetrics, createServiceContext, type ServiceContext } from '@etcd-ops/service-kit';
import { eventually, PATIENT, tempDir, type GuardedProcess, type TestEtcd } from '@etcd-ops/test-kit';
import { ServiceFixture, type FixtureOptions } from '@etcd-ops/service-kit/testing';
import { createWatcherService } from '../service.ts';
import { watcherSettings, type WatcherSettings } from '../settings.ts';

export const CLUSTER = 'prod.eu';
/** For a watcher whose nats-server is killed: the answer to a request in flight is lost, which only its timeout shows. */
export const IMPATIENT = { requestTimeoutMs: 3_000 } as const;
const FAST = {
  reconnectDelayMs: 20,
  reconnectDelayMsMax: 200,
  anchorWaitMs: 300,
  fullRequestDelayMs: 100,
  ownerContendMs: 50,
  ownerRenewMs: 300,
};

/** The fixture of a service, with readers of the stream that a watcher writes. The etcd is the test's own. */
export class WatcherFixture extends ServiceFixture {
  /** Where `capturedRevision` reads on. */
  #captured: { next: number; expected: Expectation; disconnects: number } | undefined;

  static async open(
    { endpoints }: Pick<TestEtcd, 'endpoints'>,
    { eventBytesMax, natsVersion, ...spec }: Partial<ClusterSpecInput> & Omit<FixtureOptions, 'spec'> = {},
  ): Promise<WatcherFixture> {
    return new WatcherFixture(
      await ServiceFixture.startParts({ spec: { name: CLUSTER, endpoints, ...spec }, eventBytesMax, natsVersion }),
    );
  }

  /** A watcher in this process, over a connection of its own. */
  async startWatcher(
    settings: Readonly<Record<string, number>> = {},
    patience: Pick<BusOptions, 'requestTimeoutMs'> = PATIENT,
    limits: Pick<ServiceContext, 'memoryBytes'> = {},
  ): Promise<Watcher> {
    return Watcher.start(this.nats.url, settings, { ...patience, ...limits });
  }

  /** The uploader is another service: it runs as its own process, as in the image. */
  async spawnUploader(): Promise<GuardedProcess & AsyncDisposable> {
    const child = await this.spawn('uploader');
    return Object.assign(child, { [Symbol.asyncDispose]: () => child.stop() });
  }

  /** All that counts in the stream, and what did not. */
  async events(): Promise<{ events: EventRead[]; skipped: Skipped[] }> {
    const events: EventRead[] = [];
    const skipped: Skipped[] = [];
    const { firstSequence, lastSequence } = await streamFacts(this.bus, CLUSTER);
    const range = { from: firstSequence, to: lastSequence, onSkipped: (one: Skipped) => skipped.push(one) };
    for await (const event of readEvents(this.bus, CLUSTER, range)) events.push(event);
    return { events, skipped };
  }

  async starts(): Promise<StartEvent[]> {
    return (await this.events()).events.filter((event) => event.kind === 'start');
  }

  /** Reads on from the last event of the call before: tests ask again and again, also in streams of a hundred megabytes. */
  async capturedRevision(): Promise<number> {
    // A request that is sent before the connection is back is lost, which only its timeout shows.
    await this.bus.whenConnected();
    const { disconnects } = this.bus;
    const facts = await streamFacts(this.bus, CLUSTER);
    const { firstSequence, lastSequence } = facts;
    const { next: from = 0, expected } = this.#captured ?? {};
    // A killed server assigns lost sequences again, and behind trimmed messages every reader starts anew.
    const isStill = this.#captured?.disconnects === disconnects && from >= firstSequence && from <= lastSequence + 1;
    if (!isStill) this.#captured = undefined;
    const range = { to: lastSequence, facts, ...(isStill ? { from, expected: expected! } : { from: firstSequence }) };
    for await (const event of readEvents(this.bus, CLUSTER, range)) {
      const revision = event.kind === 'start' ? event.revision : event.last;
      const { timeline, clusterId } = event;
      const position = { timeline, clusterId, revision: revision + 1 };
      this.#captured = { next: event.lastPartSequence + 1, expected: position, disconnects };
    }
    return (this.#captured?.expected.revision ?? 1) - 1;
  }

  /** Returns the causes of the full snapshots that were requested. */
  async fullCauses(): Promise<unknown[]> {
    const jsm = await this.bus.jsm();
    const subject = `etcdops.task.full.any.prod=2Eeu`;
    const stored = await jsm.streams.getMessage('ETCDOPS_TASKS', { last_by_subj: subject }).catch(() => undefined);
    return stored === undefined ? [] : [stored.json<{ cause: string }>().cause];
  }
}

export class Watcher implements AsyncDisposable {
  readonly #stop = new AbortController();
  readonly #done: Promise<void>;
  readonly #stack: AsyncDisposableStack;

  private constructor(
    context: ServiceContext,
    settings: Readonly<Record<string, number>>,
    { log, stack }: { log: readonly string[]; stack: AsyncDisposableStack },
  ) {
    this.log = log;
    this.#stack = stack;
    this.context = context;
    this.settings = watcherSettings.parse({ ...FAST, ...settings });
    this.service = createWatcherService(this.context, this.settings, 'record');
    this.#done = this.service.run(this.#stop.signal);
  }

  /** Its warnings, one per line. */
  readonly log: readonly string[];
  readonly context: ServiceContext;
  readonly settings: WatcherSettings;
  readonly service;

  static async start(
    url: string,
    settings: Readonly<Record<string, number>>,
    { memoryBytes, ...patience }: Pick<BusOptions, 'requestTimeoutMs'> & Pick<ServiceContext, 'memoryBytes'>,
  ): Promise<Watcher> {
    await using stack = new AsyncDisposableStack();
    const dir = stack.use(tempDir());
    const bus = stack.use(await connectBus({ url, name: 'watcher', ...patience }));
    const log: string[] = [];
    const isShown = process.env['ETCD_OPS_TEST_LOG'] !== undefined;
    const write = (line: string): void => {
      log.push(line);
      if (isShown) process.stderr.write(line);
    };
    const logger = createLogger({
      level: isShown ? 'debug' : 'warn',
      name: 'watcher',
      pretty: true,
      stream: { write },
    });
    const options = {
      bus,
      logger,
      metrics: createMetrics('watcher'),
      stateDir: dir.file('state'),
      spoolDir: dir.file('spool'),
    };
    const context = stack.use(await createServiceContext(options));
    const watcher = new Watcher({ ...context, memoryBytes }, settings, { log, stack: stack.move() });
    return watcher;
  }

  async watching(): Promise<void> {
    await eventually(() => this.service.health().detail === 'watching 1 clusters').catch((error: unknown) => {
      throw new Error(this.service.health().detail, { cause: error });
    });
  }

  /** A metric's value, the sum over its series whose labels contain `labels`. */
  async metric(name: string, labels: Readonly<Record<string, string>> = {}): Promise<number> {
    const { values } = (await this.context.metrics.registry.getSingleMetric(`etcdops_${name}`)?.get()) ?? {
      values: [],
    };
    return values
      .filter((series) => Object.entries(labels).every(([label, value]) => series.labels[label] === value))
      .reduce((sum, { value }) => sum + value, 0);
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#done;
    await this.#stack.disposeAsync();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }
}

export const compact = async (etcd: TestEtcd, revision: number): Promise<void> => {
  await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
  await cluster.members()[0]!.compact(revision, { physical: true });
};

export const headOf = async (etcd: Pick<TestEtcd, 'endpoints'>): Promise<number> => {
  await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
  return (await (await cluster.pickForWatch()).linearizableRead()).revision;
};

/** Writes this number of revisions, one after the other. */
export const put = async (etcd: Pick<TestEtcd, 'endpoints'>, count: number, prefix = 'k'): Promise<void> => {
  const client = await openEtcd3({ endpoints: etcd.endpoints });
  for (let index = 0; index < count; index++) {
    await client.put(`${prefix}${index}`).value(`value ${index} ${prefix}`);
  }
  client.close();
};

/** Writes this number of revisions with parallel writers. */
export const burst = async (
  etcd: Pick<TestEtcd, 'endpoints'>,
  revisions: number,
  options: { valueBytes?: number; prefix?: string; writers?: number } = {},
): Promise<void> => {
  const { valueBytes = 100, prefix = 'burst', writers = 64 } = options;
  const client = await openEtcd3({ endpoints: etcd.endpoints });
  const value = Buffer.alloc(valueBytes, 'v');
  let started = 0;
  const writer = async (): Promise<void> => {
    while (started < revisions) await client.put(`${prefix}/${started++ % 500}`).value(value);
  };
  await Promise.all(Array.from({ length: writers }, writer)).finally(() => client.close());
};
