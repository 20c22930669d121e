import {
  clusterKey,
  clusterSpecs,
  clusterSpecSchema,
  connectBus,
  dispatchTask,
  ensureEventStream,
  ensureTopology,
  lastDone,
  lastDoneKey,
  positionKey,
  positions,
  type Bus,
  type ClusterSpecInput,
} from '@etcd-ops/bus';
import { startEtcd, tempDir, type LocalEtcd } from '@etcd-ops/local-servers';
import { SERVICE_NODE_FLAGS } from '@etcd-ops/test-kit';
import { randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { ScaleNats } from './nats.ts';
import { ObjectWriter } from './object-writer.ts';
import { until } from './process-facts.ts';
import { ServiceGroup, type ServiceCounts, type ServiceName } from './service-group.ts';

const WAIT_MS_MAX = 180_000;

export interface RealFleetOptions {
  etcds: number;
  /** Each cluster has its own watch, stream and repository. */
  clusters: number;
  /** Chooses the etcd of a cluster. By default, the clusters take turns. */
  etcdOf?: (cluster: number) => number;
  counts: ServiceCounts;
  fsync?: boolean;
  snapshots?: ClusterSpecInput['snapshots'];
  /** Further settings of each cluster, such as another store. */
  spec?: Partial<ClusterSpecInput>;
  env?: Partial<Record<ServiceName, Record<string, string>>>;
  checkout?: string | undefined;
  /** Flags of Node.js beside those of `bin/etcd-ops`. */
  nodeFlags?: readonly string[];
  signal: AbortSignal;
}

export interface RealCluster {
  name: string;
  writer: ObjectWriter;
}

export interface RealFleet extends AsyncDisposable {
  etcds: LocalEtcd[];
  writers: ObjectWriter[];
  clusters: RealCluster[];
  nats: ScaleNats;
  bus: Bus;
  services: ServiceGroup;
  restoreRoot: string;
  signal: AbortSignal;
}

/** Starts real etcds, NATS and services, which by default write zstd backups to a folder. Resolves when each has a full snapshot. */
export async function startRealFleet(options: RealFleetOptions): Promise<RealFleet> {
  const { counts, checkout, signal, fsync = false, etcdOf = (cluster) => cluster % options.etcds } = options;
  await using stack = new AsyncDisposableStack();
  const dir = stack.use(tempDir('etcd-ops-scale-'));
  const [bucket, restoreRoot] = [dir.file('store'), dir.file('restored')];
  await Promise.all([mkdir(bucket), mkdir(restoreRoot)]);
  const etcds: LocalEtcd[] = [];
  while (etcds.length < options.etcds) etcds.push(stack.use(await startEtcd({ version: '3.5', fsync })));
  const writers = etcds.map(({ endpoint }) => stack.use(new ObjectWriter(endpoint)));
  await Promise.all(writers.map((writer) => writer.write()));
  const nats = stack.use(await ScaleNats.start(1));
  const bus = stack.use(await connectBus({ url: nats.urls, name: 'scale', requestTimeoutMs: 10_000 }));
  await ensureTopology(bus, { replicas: 1 });
  const nodeFlags = [...SERVICE_NODE_FLAGS, ...(options.nodeFlags ?? [])];
  const env = { ...options.env, restorer: { ETCD_OPS_RESTORE_ROOTS: restoreRoot, ...options.env?.restorer } };
  const services = stack.use(
    await ServiceGroup.start({ natsUrls: nats.urls, dir: dir.path, nodeFlags, counts, checkout, env, signal }),
  );
  const clusters: RealCluster[] = [];
  for (let index = 0; index < options.clusters; index++) {
    const spec = clusterSpecSchema.parse({
      version: 1,
      name: `real-${index}`,
      endpoints: etcds[etcdOf(index)]!.endpoints,
      store: { provider: 'Local', bucket },
      snapshots: { schedule: '0 4 * * *', codec: 'zstd', ...options.snapshots },
      ...options.spec,
    });
    await ensureEventStream(bus, spec.name, { bytesMax: spec.eventBytesMax, replicas: 1 });
    await clusterSpecs(bus).put(clusterKey(spec.name), spec);
    clusters.push({ name: spec.name, writer: writers[etcdOf(index)]! });
  }
  for (const { name } of clusters) {
    const hasFull = async (): Promise<boolean> =>
      (await lastDone(bus).get(lastDoneKey('full', name)))?.value.ok === true;
    await until(hasFull, { timeoutMs: WAIT_MS_MAX, message: () => `${name} got no full`, signal });
  }
  const kept = stack.move();
  const parts = { etcds, writers, clusters, nats, bus, services, restoreRoot, signal };
  return { ...parts, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Waits until the store has all that was written. It asks seldom, because NATS is being measured. */
export async function awaitStored({ clusters, bus, signal }: RealFleet): Promise<void> {
  for (const { name, writer } of clusters) {
    const isStored = async (): Promise<boolean> =>
      ((await positions(bus).get(positionKey(name)))?.value.revision ?? 0) >= writer.revision;
    await until(isStored, { timeoutMs: WAIT_MS_MAX, pollMs: 500, message: () => `${name} is not stored`, signal });
  }
}

export type ScheduledWork =
  | { kind: 'full' | 'gc' | 'merge' }
  | { kind: 'verify'; depth: 'prove'; scope: { kind: 'newest' } };

/** Queues a task for each of the clusters as the scheduler does, and resolves when all have succeeded. */
export async function runOnEach(
  { bus, signal }: RealFleet,
  clusters: readonly RealCluster[],
  work: ScheduledWork,
): Promise<void> {
  const task = { version: 1, id: randomUUID(), cause: 'schedule', ...work } as const;
  const waiting = { timeoutMs: 5 * WAIT_MS_MAX, pollMs: 500, signal };
  for (const { name: cluster } of clusters) {
    const isQueued = async (): Promise<boolean> =>
      (await dispatchTask(
        bus,
        { ...task, cluster, createdAt: new Date().toISOString() },
        { messageId: randomUUID() },
      )) === 'accepted';
    await until(isQueued, { ...waiting, message: () => `The queue of ${cluster} stays busy` });
  }
  for (const { name } of clusters) {
    const isDone = async (): Promise<boolean> => {
      const done = (await lastDone(bus).get(lastDoneKey(work.kind, name)))?.value;
      return done?.taskId === task.id && done.ok;
    };
    await until(isDone, { ...waiting, message: () => `The ${work.kind} task of ${name} did not succeed` });
  }
}
