import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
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
} from '@etcd-ops/bus';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { startEtcd, tempDir } from '@etcd-ops/local-servers';
import { SERVICE_NODE_FLAGS } from '@etcd-ops/test-kit';
import { ScaleNats } from '../scale/nats.ts';
import { until } from '../scale/process-facts.ts';
import { ServiceGroup, type ServiceCounts } from '../scale/service-group.ts';

export const CLUSTER = 'bench';
export const PREFIX = '/bench/';
/** etcd's default --max-txn-ops. */
const KEYS_PER_WRITE = 128;
const WAIT_MS_MAX = 900_000;

export interface DeletedKeys extends AsyncDisposable {
  count: number;
  endpoint: string;
  bucket: string;
  bus: Bus;
  /** The last revision that has the keys, and the revision that deleted them. */
  before: number;
  after: number;
  /** How long the plain client took to write the keys. */
  fillMs: number;
  newFolder: () => string;
  startRestorer: () => Promise<ServiceGroup>;
  /** Waits until the backups have every revision of etcd. */
  awaitBackups: () => Promise<void>;
}

export function keyOf(index: number): string {
  return `${PREFIX}${String(index).padStart(9, '0')}`;
}

/** Starts an etcd and the services that back it up. The keys are in a full snapshot, and their deletion is in a delta. */
export async function startDeletedKeys(count: number): Promise<DeletedKeys> {
  await using stack = new AsyncDisposableStack();
  const dir = stack.use(tempDir('etcd-ops-sizes-'));
  const [bucket, writers] = [dir.file('store'), dir.file('writers')];
  const { endpoint, endpoints } = stack.use(await startEtcd({ version: '3.5' }));
  await mkdir(bucket);
  await mkdir(join(writers, CLUSTER), { recursive: true });
  await writeFile(join(writers, CLUSTER, 'endpoints'), endpoint);
  const keys = stack.use(new EtcdKeys({ endpoints }));
  const beganMs = performance.now();
  const before = await fill(keys, count);
  const fillMs = performance.now() - beganMs;

  const nats = stack.use(await ScaleNats.start(1));
  const bus = stack.use(await connectBus({ url: nats.urls, name: 'sizes', requestTimeoutMs: 60_000 }));
  await ensureTopology(bus, { replicas: 1 });
  let folders = 0;
  const newFolder = (): string => dir.file(`run-${folders++}`);
  const start = (counts: ServiceCounts): Promise<ServiceGroup> =>
    ServiceGroup.start({
      natsUrls: nats.urls,
      dir: newFolder(),
      nodeFlags: SERVICE_NODE_FLAGS,
      counts,
      env: { restorer: { ETCD_OPS_RESTORE_ROOTS: dir.path, ETCD_OPS_UNDELETE_AUTH_DIR: writers } },
      signal: new AbortController().signal,
    });
  stack.use(await start({ scheduler: 1, watcher: 1, uploader: 1 }));
  const spec = clusterSpecSchema.parse({
    version: 1,
    name: CLUSTER,
    endpoints,
    store: { provider: 'Local', bucket },
    snapshots: { schedule: '0 4 1 1 *', codec: 'zstd', deltaPeriodMs: 2_000 },
  });
  await ensureEventStream(bus, CLUSTER, { bytesMax: spec.eventBytesMax, replicas: 1 });
  await clusterSpecs(bus).put(clusterKey(CLUSTER), spec);
  const waiting = { timeoutMs: WAIT_MS_MAX, pollMs: 250, message: () => 'The backups do not catch up' };
  await until(async () => (await lastDone(bus).get(lastDoneKey('full', CLUSTER)))?.value.ok === true, waiting);
  const awaitBackups = async (): Promise<void> => {
    const { revision } = await keys.readTogether([]);
    await until(
      async () => ((await positions(bus).get(positionKey(CLUSTER)))?.value.revision ?? 0) >= revision,
      waiting,
    );
  };

  const range = { key: btoa(PREFIX), range_end: btoa(`${PREFIX}~`) };
  await (await fetch(`${endpoint}/v3/kv/deleterange`, { method: 'POST', body: JSON.stringify(range) })).text();
  await until(async () => (await keys.readTogether([])).revision > before, waiting);
  await awaitBackups();
  const kept = stack.move();
  const facts = { count, endpoint, bucket, bus, before, after: before + 1, fillMs };
  const startRestorer = () => start({ restorer: 1 });
  return { ...facts, newFolder, startRestorer, awaitBackups, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

async function fill(keys: EtcdKeys, count: number): Promise<number> {
  let revision = 0;
  for (let first = 0; first < count; first += KEYS_PER_WRITE) {
    const writes = Array.from({ length: Math.min(KEYS_PER_WRITE, count - first) }, (_, index) => {
      const key = Buffer.from(keyOf(first + index));
      return { key, value: key, lease: 0n };
    });
    ({ revision } = await keys.write([], writes));
  }
  return revision;
}
