import {
  clusterKey,
  clusterSpecs,
  dispatchTask,
  lastEvent,
  positionKey,
  positions,
  streamFacts,
  type ClusterSpec,
  type ClusterSpecInput,
  type DeltaTask,
} from '@etcd-ops/bus';
import { parseObjectKey, STORED_PLAIN } from '@etcd-ops/core';
import { systemClock, type ServiceContext } from '@etcd-ops/service-kit';
import { etcdVersions, eventually, findBinary, missingBinary, type GuardedProcess } from '@etcd-ops/test-kit';
import { randomUUID } from 'node:crypto';
import { ServiceFixture, testLogger } from '@etcd-ops/service-kit/testing';
import type { DeltaTaskOptions } from '../delta-task.ts';
import { createUploaderMetrics } from '../metrics.ts';
import { createUploaderService } from '../service.ts';
import { uploaderSettings } from '../settings.ts';

export const CLUSTER = 'prod';
export const EVENT_BYTES = 256 * 1024 * 1024;
export const logger = testLogger('uploader');
/** The uploader stores rows without reading them, so one version of etcd is enough. */
export const versions = etcdVersions().slice(-1);

export interface Skippable {
  skip: (reason: string) => void;
}

export function need(ctx: Skippable, program: 'etcd' | 'nats-server'): void {
  if (findBinary(program) === undefined) ctx.skip(missingBinary(program));
}

/** The fixture of a service, with the context of an uploader and readers of what it stores. */
export class UploaderFixture extends ServiceFixture {
  context!: ServiceContext;

  static async open(endpoints: string[], overrides: Partial<ClusterSpecInput> = {}): Promise<UploaderFixture> {
    const spec = { name: CLUSTER, endpoints, ...overrides };
    const fixture = new UploaderFixture(await ServiceFixture.startParts({ spec, eventBytesMax: EVENT_BYTES }));
    fixture.context = await fixture.createContext('uploader');
    return fixture;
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

  async startUploader(settings: object = {}, overrides: Partial<ServiceContext> = {}): Promise<AsyncDisposable> {
    const parsed = uploaderSettings.parse({ taskBackoffMs: 50, ...settings });
    return await this.run(createUploaderService({ ...this.context, ...overrides }, parsed));
  }

  /** Starts the watcher as a separate process, as in the image. */
  spawnWatcher(): Promise<GuardedProcess> {
    return this.spawn('watcher', { ETCD_OPS_RECONNECT_DELAY_MS: '50', ETCD_OPS_FULL_REQUEST_DELAY_MS: '200' });
  }

  /** Starts an uploader in a separate process, so that it can be killed. */
  spawnUploader(env: Readonly<Record<string, string>> = {}): Promise<GuardedProcess> {
    return this.spawn('uploader', { ETCD_OPS_TASK_ACK_WAIT_MS: '1000', ...env });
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
