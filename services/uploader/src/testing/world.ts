import {
  clusterKey,
  clusterSpecs,
  clusterSpecSchema,
  connectBus,
  dispatchTask,
  ensureEventStream,
  ensureTopology,
  lastEvent,
  positionKey,
  positions,
  streamFacts,
  type Bus,
  type ClusterSpec,
  type ClusterSpecInput,
  type DeltaTask,
} from '@etcd-ops/bus';
import { LocalStore, parseObjectKey, STORED_PLAIN } from '@etcd-ops/core';
import {
  createLogger,
  createMetrics,
  createServiceContext,
  systemClock,
  type ServiceContext,
} from '@etcd-ops/service-kit';
import {
  etcdVersions,
  eventually,
  findBinary,
  missingBinary,
  PATIENT,
  spawnGuarded,
  startNats,
  tempDir,
  type GuardedProcess,
  type TestNats,
  serviceMain,
} from '@etcd-ops/test-kit';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { DeltaTaskOptions } from '../delta-task.ts';
import { createUploaderMetrics } from '../metrics.ts';
import { createUploaderService } from '../service.ts';
import { uploaderSettings } from '../settings.ts';

export const CLUSTER = 'prod';
export const EVENT_BYTES = 256 * 1024 * 1024;
export const logger = createLogger({
  level: process.env['ETCD_OPS_TEST_LOG'] === undefined ? 'silent' : 'debug',
  name: 'uploader',
  pretty: true,
});
export const versions = etcdVersions();

export interface Skippable {
  skip: (reason: string) => void;
}

export function need(ctx: Skippable, program: 'etcd' | 'nats-server'): void {
  if (findBinary(program) === undefined) ctx.skip(missingBinary(program));
}

export class World implements AsyncDisposable {
  readonly nats: TestNats;
  readonly bus: Bus;
  readonly spec: ClusterSpec;
  readonly store: LocalStore;
  readonly context: ServiceContext;
  readonly dir: string;
  readonly #stack: AsyncDisposableStack;

  private constructor(
    parts: { nats: TestNats; bus: Bus; spec: ClusterSpec; context: ServiceContext; dir: string },
    stack: AsyncDisposableStack,
  ) {
    this.nats = parts.nats;
    this.bus = parts.bus;
    this.spec = parts.spec;
    this.context = parts.context;
    this.dir = parts.dir;
    this.store = new LocalStore(parts.spec.store.bucket);
    this.#stack = stack;
  }

  static async open(endpoints: string[], overrides: Partial<ClusterSpecInput> = {}): Promise<World> {
    await using stack = new AsyncDisposableStack();
    const dir = stack.use(tempDir());
    const nats = stack.use(await startNats());
    const bus = stack.use(await connectBus({ url: nats.url, name: 'uploader', ...PATIENT }));
    await ensureTopology(bus);
    await ensureEventStream(bus, CLUSTER, { bytesMax: EVENT_BYTES });
    const spec = clusterSpecSchema.parse({
      version: 1,
      name: CLUSTER,
      endpoints,
      store: { provider: 'Local', bucket: dir.file('store') },
      ...overrides,
    });
    await clusterSpecs(bus).create(clusterKey(CLUSTER), spec);
    const options = {
      bus,
      logger,
      metrics: createMetrics('uploader'),
      stateDir: dir.file('state'),
      spoolDir: dir.file('spool'),
    };
    const context = stack.use(await createServiceContext(options));
    return new World({ nats, bus, spec, context, dir: dir.path }, stack.move());
  }

  /** Changes the spec as an operator does; resolves when the services of this context have received the change. */
  async changeSpec(change: Partial<ClusterSpec>): Promise<void> {
    await clusterSpecs(this.bus).put(clusterKey(CLUSTER), { ...this.spec, ...change });
    const wanted = JSON.stringify(change);
    await eventually(() => {
      const known = this.context.clusters.get(CLUSTER);
      return (
        JSON.stringify(
          Object.fromEntries(Object.keys(change).map((name) => [name, known?.[name as keyof ClusterSpec]])),
        ) === wanted
      );
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync();
  }

  async startUploader(settings: object = {}, overrides: Partial<ServiceContext> = {}): Promise<AsyncDisposable> {
    const stop = new AbortController();
    const service = createUploaderService(
      { ...this.context, ...overrides },
      uploaderSettings.parse({ taskBackoffMs: 50, ...settings }),
    );
    const done = service.run(stop.signal);
    await eventually(() => service.health().ready);
    return {
      [Symbol.asyncDispose]: async () => {
        stop.abort();
        await done;
      },
    };
  }

  /** Starts the watcher as a separate process, as in the image. */
  spawnWatcher(): Promise<GuardedProcess> {
    return this.#spawn('watcher', { ETCD_OPS_RECONNECT_DELAY_MS: '50', ETCD_OPS_FULL_REQUEST_DELAY_MS: '200' });
  }

  /** Starts an uploader in a separate process, so that it can be killed. */
  spawnUploader(env: Readonly<Record<string, string>> = {}): Promise<GuardedProcess> {
    return this.#spawn('uploader', { ETCD_OPS_TASK_ACK_WAIT_MS: '1000', ...env });
  }

  #spawn(service: string, settings: Readonly<Record<string, string>>): Promise<GuardedProcess> {
    const env = {
      ...process.env,
      ETCD_OPS_NATS_URL: this.nats.url,
      ETCD_OPS_STATE_DIR: join(this.dir, `${service}-state`),
      ETCD_OPS_SPOOL_DIR: join(this.dir, `${service}-spool`),
      ETCD_OPS_HTTP_HOST: '127.0.0.1',
      ...settings,
    };
    return spawnGuarded(process.execPath, serviceMain(service), { env });
  }

  taskOptions(overrides: Partial<DeltaTaskOptions> = {}): DeltaTaskOptions {
    const { bus, store } = this;
    const metrics = createUploaderMetrics(this.context.metrics);
    return {
      bus,
      store,
      deltaObjectBytesMax: 3_000,
      packing: STORED_PLAIN,
      logger,
      metrics,
      clock: systemClock,
      signal: new AbortController().signal,
      ...overrides,
    };
  }

  /** Stores all waiting events; resolves when the position has reached the revision. */
  async flush(revision: number): Promise<void> {
    await eventually(
      async () => {
        const { lastSequence } = await streamFacts(this.bus, CLUSTER);
        await dispatchTask(this.bus, deltaTask(lastSequence));
        const position = await positions(this.bus).get(positionKey(CLUSTER));
        return (position?.value.revision ?? 0) >= revision;
      },
      { intervalMs: 100 },
    );
  }

  async capturedRevision(): Promise<number> {
    return (await lastEvent(this.bus, CLUSTER))?.last ?? 0;
  }

  async deltas(): Promise<Map<string, string>> {
    const found = new Map<string, string>();
    for await (const { key } of this.store.list(`${CLUSTER}/`)) {
      if (parseObjectKey(key)?.kind === 'delta') found.set(key, (await this.store.get(key)).toString('base64'));
    }
    return found;
  }

  async keys(): Promise<string[]> {
    const keys: string[] = [];
    for await (const { key } of this.store.list('')) keys.push(key);
    return keys;
  }
}

export function deltaTask(cutSequence: number): DeltaTask {
  return {
    version: 1,
    id: randomUUID(),
    kind: 'delta',
    cluster: CLUSTER,
    pool: 'any',
    cutSequence,
    cause: 'flush',
    createdAt: new Date().toISOString(),
  };
}

/** Returns the same object with some of its methods replaced. */
export function proxy<T extends object>(target: T, replaced: Partial<T>): T {
  return new Proxy(target, {
    get(object, name) {
      const value: unknown = Reflect.get(Object.hasOwn(replaced, name) ? replaced : object, name);
      return typeof value === 'function' ? value.bind(object) : value;
    },
  });
}
