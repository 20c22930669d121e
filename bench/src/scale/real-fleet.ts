import {
  clusterKey,
  clusterSpecs,
  clusterSpecSchema,
  connectBus,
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
import { mkdir } from 'node:fs/promises';
import { ScaleNats } from './nats.ts';
import { ObjectWriter } from './object-writer.ts';
import { until } from './process-facts.ts';
import { ServiceGroup, type ServiceCounts } from './service-group.ts';

const WAIT_MS_MAX = 180_000;

export interface RealFleetOptions {
  etcds: number;
  /** The clusters take turns in naming the etcds. Each has its own watch, stream and repository. */
  clusters: number;
  counts: ServiceCounts;
  fsync?: boolean;
  snapshots?: ClusterSpecInput['snapshots'];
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

/** Starts real etcds, NATS and separate services, which write zstd backups to a folder. Resolves when each cluster has a full snapshot. */
export async function startRealFleet(options: RealFleetOptions): Promise<RealFleet> {
  const { counts, signal, fsync = false } = options;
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
  const env = { restorer: { ETCD_OPS_RESTORE_ROOTS: restoreRoot } };
  const services = stack.use(
    await ServiceGroup.start({ natsUrls: nats.urls, dir: dir.path, nodeFlags, counts, env, signal }),
  );
  const clusters: RealCluster[] = [];
  for (let index = 0; index < options.clusters; index++) {
    const spec = clusterSpecSchema.parse({
      version: 1,
      name: `real-${index}`,
      endpoints: etcds[index % etcds.length]!.endpoints,
      store: { provider: 'Local', bucket },
      snapshots: { schedule: '0 4 * * *', codec: 'zstd', ...options.snapshots },
    });
    await ensureEventStream(bus, spec.name, { bytesMax: spec.eventBytesMax, replicas: 1 });
    await clusterSpecs(bus).put(clusterKey(spec.name), spec);
    clusters.push({ name: spec.name, writer: writers[index % etcds.length]! });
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
