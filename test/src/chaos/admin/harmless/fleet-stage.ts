import { writeFile } from 'node:fs/promises';
import { eventually, freePorts, QUIET_SCHEDULE, startNats, tempDir, type TestEtcd } from '@etcd-ops/test-kit';
import { enterUi } from '../../../console/start-ui.ts';
import { runCliOk, startS3Bucket, startWebhook, UserShell, type S3Bucket } from '../../../fixture/index.ts';
import { startPrometheus } from '../../../observe/prometheus.ts';
import { PATIENT_COMMAND } from '../../oracle/new-machine.ts';
import { Oracle } from '../../oracle/oracle.ts';
import { SERVICE_NAMES } from '../../world/service-process.ts';
import { DELTA_PERIOD_MS } from '../periods.ts';
import { Application } from './application.ts';
import { WAIT } from './host-stage.ts';
import { LIMIT_MS, SCRAPE_MS } from './limits.ts';
import { Machines } from './machines.ts';
import { observersOn, rulesObserver, webhookObserver, type Seat } from './observers.ts';
import { Refusal } from './refusal.ts';
import { Services } from './services.ts';
import type { Stage } from './stage.ts';
import { StoredChain } from './stored-chain.ts';
import { setUpWorkstation, WORKSTATION } from './workstation.ts';

export const BACKUP_MACHINE = 'the backup machine';
/** No act removes these clusters, and the observers that show only one cluster are asked about them. */
export const LASTING = ['busy-1', 'idle-1'] as const;
const OTHERS = ['busy-2', 'idle-2', 'idle-3', 'idle-4', 'idle-5', 'idle-6'];
const EVENT_BYTES_MAX = 32 * 2 ** 20;

export type FleetStage = Awaited<ReturnType<typeof startFleet>>;

export interface FleetCluster {
  etcd: TestEtcd;
  s3: S3Bucket;
}

/** Starts a fleet, and a workstation. To spare the machine, all busy clusters share one etcd, and all idle clusters share another. */
export async function startFleet(owned: AsyncDisposableStack) {
  const scratch = owned.use(tempDir('etcd-ops-admin-'));
  const machines = new Machines(scratch);
  const s3 = owned.use(await startS3Bucket());
  const webhook = owned.use(await startWebhook());
  const nats = owned.use(await startNats());
  const applications = new Map<TestEtcd, Application>();
  const addEtcd = async (name: string): Promise<TestEtcd> => {
    const etcd = (await machines.startEtcd(name, 1, owned))[0]!;
    const own = machines.keysOf(etcd);
    await own.put(`/${name}`, 'value');
    applications.set(etcd, owned.use(new Application(() => own, { isIdle: name !== 'busy' })));
    return etcd;
  };
  const [busy, idle] = await Promise.all([addEtcd('busy'), addEtcd('idle')]);
  const oracle = owned.use(
    await Oracle.start({
      keys: machines.keysOf(busy),
      s3,
      webhook,
      deltaPeriodMs: DELTA_PERIOD_MS,
      cluster: LASTING[0],
      through: machines.add('new-machine', { hasCertificates: false })(),
    }),
  );

  const through = machines.add('backup-machine')();
  const shell = new UserShell(scratch.file('operator'), s3.variables);
  const run = (words: readonly string[]) => shell.run([...words, '--nats', nats.url], { ...PATIENT_COMMAND, through });
  const clusters = new Map<string, FleetCluster>(
    [...LASTING, ...OTHERS].map((name) => [name, { etcd: name.startsWith('busy') ? busy : idle, s3 }]),
  );
  /** The clusters that the fleet may know: from before the `apply` that adds them, until after the one that removes them. */
  const registered = new Map<string, { etcd: TestEtcd; chain: StoredChain; registeredMs: number }>();
  const apply = async (): Promise<void> => {
    for (const [name, { etcd, s3: own }] of clusters) {
      if (registered.has(name)) continue;
      registered.set(name, { etcd, chain: new StoredChain(name, own.bucket), registeredMs: Date.now() });
    }
    const entries = [...clusters].map(([name, cluster]) => entryOf(name, cluster, machines));
    await writeFile(scratch.file('clusters.yaml'), JSON.stringify({ clusters: entries }));
    const words = ['apply', '--prune', '--config', scratch.file('clusters.yaml'), '--nats', nats.url];
    await runCliOk(words, shell.options({ through }));
    for (const name of registered.keys()) if (!clusters.has(name)) registered.delete(name);
  };
  await apply();
  const prometheus = owned.use(await startPrometheus([], SCRAPE_MS));
  const notifications = { webhook: { url: `${webhook.url}/notify` }, heartbeat: { url: `${webhook.url}/heartbeat` } };
  const services = owned.use(
    new Services({ scratch, s3, through, prometheus, notifications, natsUrl: nats.url, ports: await freePorts(12) }),
  );
  await Promise.all(SERVICE_NAMES.map((name) => services.start(name)));
  await eventually(() => [...registered.values()].every(({ chain }) => chain.read().storedRevision > 0), WAIT);
  // From then on, the last change of the idle clusters is older than the limit.
  const actsFromMs = Date.now() + LIMIT_MS;

  const ui = owned.use(await enterUi(shell.start(['ui', '--port', '0', '--nats', nats.url], { through })));
  const seats = LASTING.map((cluster): Seat => {
    const store = ['--bucket', 's3://backups', '--store-endpoint', s3.spec.endpoint, '--cluster-name', cluster];
    const ofCheck = [...store, '--endpoints', clusters.get(cluster)!.etcd.endpoint, ...machines.tlsFlags];
    const ask = (words: readonly string[]) => run(words[0] === 'check' ? [...words, ...ofCheck] : words);
    return { machine: 'backup-machine', cluster, showsAll: true, run: ask, ui };
  });
  const workstation = await setUpWorkstation({ machines, scratch, s3, clusters: LASTING }, owned);
  const refusal = new Refusal(s3);
  /** The etcds that an act has shut down. */
  const stopped = new Set<TestEtcd>();
  const stage: Stage = {
    webhook,
    oracle,
    actsFromMs,
    observers: [
      ...observersOn(BACKUP_MACHINE, () => seats, 'store'),
      ...observersOn(WORKSTATION, () => workstation, 'etcd'),
      webhookObserver(webhook),
      rulesObserver(prometheus),
    ],
    moments: () =>
      [...registered].map(([cluster, { etcd, chain, registeredMs }]) => {
        const { ackedRevision, ackedMs } = applications.get(etcd)!;
        return {
          cluster,
          atMs: Date.now(),
          registeredMs,
          ackedRevision,
          ackedMs,
          ...chain.read(),
          ...services.state(),
          isMemberDown: stopped.has(etcd),
          refusesUploads: refusal.isOn,
          isClockWrong: false,
        };
      }),
    views: () => ({ targets: services.running(), run }),
    askStatus: async () => (await run(['status', '--cluster-name', LASTING[0]])).stdout,
    async end() {
      await services[Symbol.asyncDispose]();
      return services.logs();
    },
  };
  return { ...stage, owned, s3, nats, busy, idle, clusters, services, refusal, stopped, apply, addEtcd };
}

function entryOf(name: string, { etcd, s3 }: FleetCluster, { client }: Machines): object {
  const { credentials: _, ...store } = s3.spec;
  return {
    name,
    endpoints: etcd.endpoints,
    tls: client,
    store,
    eventBytesMax: EVENT_BYTES_MAX,
    snapshots: { schedule: QUIET_SCHEDULE, deltaPeriodMs: DELTA_PERIOD_MS },
    proof: { schedule: QUIET_SCHEDULE },
  };
}
