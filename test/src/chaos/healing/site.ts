import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openStore, type ObjectStore, type StoreSpec } from '@etcd-ops/core';
import {
  faultProxy,
  findBinary,
  QUIET_SCHEDULE,
  startEtcd,
  startNats,
  startNatsCluster,
  tempDir,
  type TestNats,
} from '@etcd-ops/test-kit';
import {
  Keys,
  runCliOk,
  startCli,
  startS3Bucket,
  startWebhook,
  type RunningCli,
  type S3Bucket,
} from '../../fixture/index.ts';
import { SERVICE_NAMES } from '../world/service-process.ts';
import { mountDisk } from './disk.ts';
import type { Round } from './draw-round.ts';

/** Only this cluster has a destination, and short periods. */
export const MAIN_CLUSTER = 'prod';
export const MAIN_DELTA_PERIOD_MS = 5_000;
/** NATS reserves this for each cluster, and the disks here are small. */
const EVENT_BYTES_MAX = 32 * 2 ** 20;

export type Site = Awaited<ReturnType<typeof startSite>>;

export interface SiteCluster {
  name: string;
  etcd: { isStruck: boolean; endpoints: readonly string[]; keys: Keys };
  /** The cluster's store. Only access through `spec` is affected by the faults. */
  store: { isStruck: boolean; spec: StoreSpec; objects: ObjectStore; flags: string[]; bucket: S3Bucket['bucket'] };
}

/** Starts the clusters, a webhook, and a daemon or a fleet. All timeouts and pauses have their defaults. */
export async function startSite(round: Round) {
  await using owned = new AsyncDisposableStack();
  const scratch = owned.use(tempDir('etcd-ops-healing-'));
  const { etcd, storeProxy, clusters } = await startClusters(round.clusters, owned);
  const webhook = owned.use(await startWebhook());
  const notifications = { webhook: { url: `${webhook.url}/notify` }, heartbeat: { url: `${webhook.url}/heartbeat` } };
  const nodes = await startNodes(round, owned);
  const [nats, natsUrls] = [nodes[round.natsNode], nodes.map(({ url }) => url)];
  const [stateDir, file, copies] = [scratch.file('state'), scratch.file('clusters.yaml'), scratch.file('copies')];
  const restoreRoot = scratch.file('restored');
  await mkdir(restoreRoot);
  const disks = { nats: nats?.storeDir ?? stateDir, spool: join(stateDir, 'spool') };
  if (round.faults.some(({ kind }) => kind.endsWith('disk full'))) {
    await nats?.stop();
    for (const path of Object.values(disks)) owned.use(await mountDisk(path));
    await nats?.start();
  }
  const flags = nats === undefined ? ['--state-dir', stateDir] : ['--nats', natsUrls.join()];
  const configure = async (schedule: string): Promise<void> => {
    const entries = clusters.map((cluster) => entryOf(cluster, schedule, copies));
    await writeFile(file, JSON.stringify({ stateDir, http: '127.0.0.1:0', notifications, clusters: entries }));
    if (nats !== undefined) await runCliOk(['apply', '--config', file, ...flags, '--replicas', String(nodes.length)]);
  };
  const beforeMs = Date.now();
  await configure(QUIET_SCHEDULE);
  const configureMs = Date.now() - beforeMs;
  const processes = new Map<string, RunningCli>();
  const started: RunningCli[] = [];
  const start = (name: string): void => {
    const own =
      nats === undefined
        ? { ETCD_OPS_NATS_SERVER: findBinary('nats-server', round.natsVersion)! }
        : {
            ETCD_OPS_NATS_URL: natsUrls.join(),
            ETCD_OPS_HTTP_HOST: '127.0.0.1',
            ETCD_OPS_STATE_DIR: join(stateDir, name),
            ETCD_OPS_SPOOL_DIR: join(disks.spool, name),
            ETCD_OPS_RESTORE_ROOTS: restoreRoot,
            ETCD_OPS_SCHEDULER_NOTIFICATIONS: JSON.stringify(notifications),
          };
    const words = nats === undefined ? ['up', '--config', file, '--restore-root', restoreRoot] : ['service', name];
    const command = startCli(words, { env: { ...own, ETCD_OPS_PROOF_ETCD: 'none' } });
    processes.set(name, command);
    started.push(command);
  };
  owned.defer(async () => void (await Promise.all(started.map((command) => command.stop('SIGKILL')))));
  for (const name of nats === undefined ? ['daemon'] : SERVICE_NAMES) start(name);
  const kept = owned.move();
  return {
    clusters,
    etcd,
    storeProxy,
    nats,
    natsUrls,
    flags,
    webhook,
    stateDir,
    restoreRoot,
    copies,
    disks,
    processes,
    start,
    configure,
    configureMs,
    log: () => started.map((command) => command.errors()).join(''),
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

/** Starts two etcds and two stores. `count` clusters use the affected etcd and store, and each other combination has one cluster. */
async function startClusters(count: number, owned: AsyncDisposableStack) {
  const startRegion = async (isStruck: boolean) => {
    const server = owned.use(await startEtcd());
    const { spec, flags, bucket } = owned.use(await startS3Bucket());
    const proxy = owned.use(await faultProxy(spec.endpoint));
    const objects = await openStore(spec);
    owned.defer(() => objects.close?.());
    const etcd = { isStruck, endpoints: server.endpoints, keys: new Keys(server) };
    return { server, proxy, etcd, store: { isStruck, spec: { ...spec, endpoint: proxy.url }, objects, flags, bucket } };
  };
  const [struck, spared] = [await startRegion(true), await startRegion(false)];
  const names = Array.from({ length: count }, (_, index) => (index === 0 ? MAIN_CLUSTER : `near-${index}`));
  const clusters: SiteCluster[] = [
    ...names.map((name) => ({ name, etcd: struck.etcd, store: struck.store })),
    { name: 'own-store', etcd: struck.etcd, store: spared.store },
    { name: 'own-etcd', etcd: spared.etcd, store: struck.store },
    { name: 'apart', etcd: spared.etcd, store: spared.store },
  ];
  return { etcd: struck.server, storeProxy: struck.proxy, clusters };
}

async function startNodes(
  { layout, natsVersion: version }: Round,
  owned: AsyncDisposableStack,
): Promise<readonly TestNats[]> {
  if (layout === 'daemon') return [];
  return layout === 'fleet'
    ? [owned.use(await startNats({ version }))]
    : owned.use(await startNatsCluster({ version })).servers;
}

function entryOf({ name, etcd, store }: SiteCluster, schedule: string, copies: string): object {
  const entry = {
    name,
    endpoints: etcd.endpoints,
    store: store.spec,
    eventBytesMax: EVENT_BYTES_MAX,
    snapshots: { schedule },
    proof: { schedule },
  };
  if (name !== MAIN_CLUSTER) return entry;
  return {
    ...entry,
    snapshots: { schedule, deltaPeriodMs: MAIN_DELTA_PERIOD_MS },
    retention: { gcPeriodMs: 10_000 },
    destinations: [{ name: 'far', store: { provider: 'Local', bucket: copies }, periodMs: 10_000 }],
  };
}
