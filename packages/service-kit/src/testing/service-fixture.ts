import {
  clusterKey,
  clusterSpecs,
  clusterSpecSchema,
  connectBus,
  ensureEventStream,
  ensureTopology,
  type Bus,
  type ClusterSpec,
  type ClusterSpecInput,
} from '@etcd-ops/bus';
import { LocalStore } from '@etcd-ops/core';
import {
  COMMAND_VARIABLES,
  eventually,
  PATIENT,
  serviceMain,
  spawnGuarded,
  startNats,
  tempDir,
  type GuardedProcess,
  type TempDir,
  type TestNats,
} from '@etcd-ops/test-kit';
import { createServiceContext, type ServiceContext } from '../service-context.ts';
import { createLogger, type Logger } from '../logger.ts';
import { createMetrics } from '../metrics.ts';
import type { Service } from '../service.ts';
import { addActiveWriter } from './active-writer.ts';

export interface FixtureOptions {
  /** Without a store, the cluster gets a new folder. */
  spec: Pick<ClusterSpecInput, 'name' | 'endpoints'> & Partial<ClusterSpecInput>;
  eventBytesMax?: number | undefined;
  natsVersion?: string | undefined;
}

export interface FixtureParts {
  readonly nats: TestNats;
  readonly bus: Bus;
  readonly spec: ClusterSpec;
  readonly dir: TempDir;
  /** What is added here ends with the fixture, before its NATS does. */
  readonly owned: AsyncDisposableStack;
}

const EVENT_BYTES = 256 * 1024 * 1024;

/** Returns a logger that is silent unless `ETCD_OPS_TEST_LOG` is set. */
export function testLogger(name: string): Logger {
  return createLogger({
    level: process.env['ETCD_OPS_TEST_LOG'] === undefined ? 'silent' : 'debug',
    name,
    pretty: true,
  });
}

/** What the test of one service runs in: a real NATS with one registered cluster. No service runs until the test starts it. */
export class ServiceFixture implements AsyncDisposable {
  readonly nats: TestNats;
  readonly bus: Bus;
  readonly spec: ClusterSpec;
  readonly dir: TempDir;
  readonly store: LocalStore;
  protected readonly owned: AsyncDisposableStack;

  constructor({ nats, bus, spec, dir, owned }: FixtureParts) {
    this.nats = nats;
    this.bus = bus;
    this.spec = spec;
    this.dir = dir;
    this.store = new LocalStore(spec.store.bucket);
    this.owned = owned;
  }

  static async start(options: FixtureOptions): Promise<ServiceFixture> {
    return new ServiceFixture(await ServiceFixture.startParts(options));
  }

  protected static async startParts(options: FixtureOptions): Promise<FixtureParts> {
    const { natsVersion: version, eventBytesMax = EVENT_BYTES } = options;
    await using owned = new AsyncDisposableStack();
    const dir = owned.use(tempDir());
    const nats = owned.use(await startNats(version === undefined ? {} : { version }));
    const bus = owned.use(await connectBus({ url: nats.url, name: 'test', ...PATIENT }));
    const store = { provider: 'Local', bucket: dir.file('store') };
    const spec = clusterSpecSchema.parse({ version: 1, store, ...options.spec });
    await ensureTopology(bus);
    await ensureEventStream(bus, spec.name, { bytesMax: eventBytesMax });
    await clusterSpecs(bus).create(clusterKey(spec.name), spec);
    return { nats, bus, spec, dir, owned: owned.move() };
  }

  /** Returns the context for a service in this process. It ends with the fixture. */
  async createContext(name: string): Promise<ServiceContext> {
    const { bus, dir } = this;
    const folders = { stateDir: dir.file('state'), spoolDir: dir.file('spool') };
    return this.owned.use(
      await createServiceContext({ bus, logger: testLogger(name), metrics: createMetrics(name), ...folders }),
    );
  }

  /** Records in the repository that a writer of another fleet is backing up another cluster into it. */
  async addOtherWriter(): Promise<void> {
    await addActiveWriter(this.store, this.spec, { writer: '1'.repeat(16), clusterId: 'fade' });
  }

  /** Runs a service in this process until the result is disposed of, and returns once it is ready. */
  async run(service: Service): Promise<AsyncDisposable> {
    const stop = new AbortController();
    const done = service.run(stop.signal);
    await eventually(() => service.health().ready);
    return {
      [Symbol.asyncDispose]: async () => {
        stop.abort();
        await done;
      },
    };
  }

  /** Starts a service as a process of its own, as in the image, so that it can be killed. `settings` are its environment variables. */
  spawn(name: string, settings: Readonly<Record<string, string>> = {}): Promise<GuardedProcess> {
    const env = {
      ...process.env,
      ...COMMAND_VARIABLES,
      ETCD_OPS_NATS_URL: this.nats.url,
      ETCD_OPS_STATE_DIR: this.dir.file(`${name}-state`),
      ETCD_OPS_SPOOL_DIR: this.dir.file(`${name}-spool`),
      ETCD_OPS_HTTP_HOST: '127.0.0.1',
      ...settings,
    };
    return spawnGuarded(process.execPath, serviceMain(name), { env });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.owned.disposeAsync();
  }
}
