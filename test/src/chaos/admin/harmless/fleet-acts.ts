import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { dispatchTask } from '@etcd-ops/bus';
import type { Random } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { connectTasks, startS3Bucket } from '../../../fixture/index.ts';
import { SERVICE_NAMES } from '../../world/service-process.ts';
import { LASTING, type FleetCluster, type FleetStage } from './fleet-stage.ts';
import { WAIT } from './host-stage.ts';
import type { Act } from './stage.ts';

/** The watchers share the clusters out within this time. */
const BALANCE_MS = 20_000;
const SIGNALS = ['SIGTERM', 'SIGKILL'] as const;

/** The harmless acts on a fleet. */
export const FLEET_ACTS = {
  'restart-watcher': (fleet) => restart(fleet, ['watcher'], 'SIGTERM'),
  'kill-watcher': (fleet) => restart(fleet, ['watcher'], 'SIGKILL'),
  'restart-services': async (fleet) => {
    for (const name of SERVICE_NAMES) await restart(fleet, [name], 'SIGTERM');
  },
  'kill-services': (fleet) => restart(fleet, SERVICE_NAMES, 'SIGKILL'),
  'scale-watchers': (fleet, random) => scale(fleet, ['watcher-2', 'watcher-3'], random),
  'scale-others': (fleet, random) => scale(fleet, ['scheduler-2', 'uploader-2', 'restorer-2'], random),
  'add-cluster': (fleet, random) =>
    add(fleet, `new-${random.integer(1, 1_000_000)}`, { etcd: random.pick([fleet.busy, fleet.idle]), s3: fleet.s3 }),
  'add-cluster-again': async (fleet, random) => {
    const [name, cluster] = await removeAny(fleet, random);
    return await add(fleet, name, cluster);
  },
  'reuse-name': async (fleet, random) => {
    const [name] = await removeAny(fleet, random);
    // In the old bucket, the other etcd would rightly be reported as a replaced cluster.
    const s3 = fleet.owned.use(await startS3Bucket());
    s3.server.accounts = fleet.s3.server.accounts;
    return await add(fleet, name, { etcd: await fleet.addEtcd(`again-${random.integer(1, 1_000_000)}`), s3 });
  },
  'retire-cluster': retire,
} satisfies Record<string, Act<FleetStage>>;

async function restart({ services }: FleetStage, labels: readonly string[], signal: NodeJS.Signals): Promise<void> {
  await Promise.all(labels.map((label) => services.stop(label, signal)));
  await Promise.all(labels.map((label) => services.start(label)));
}

async function scale({ services }: FleetStage, labels: readonly string[], random: Random): Promise<string> {
  await Promise.all(labels.map((label) => services.start(label)));
  await delay(BALANCE_MS);
  const signal = random.pick(SIGNALS);
  await Promise.all(labels.map((label) => services.remove(label, signal)));
  return `scaled down with ${signal}`;
}

async function add(fleet: FleetStage, name: string, cluster: FleetCluster): Promise<string> {
  fleet.clusters.set(name, cluster);
  await fleet.apply();
  const isFull = (key: string): boolean => key.startsWith(`${name}/`) && /\/full\/.*\.json$/.test(key);
  await eventually(() => cluster.s3.bucket.keys().some(isFull), WAIT);
  return name;
}

async function removeAny(fleet: FleetStage, random: Random): Promise<[string, FleetCluster]> {
  const entry = random.pick([...fleet.clusters].filter(([name]) => !LASTING.some((one) => one === name)));
  fleet.clusters.delete(entry[0]);
  await fleet.apply();
  await delay(random.integer(2, 20) * 1_000);
  return entry;
}

/** Shuts an etcd down for good while a task for it waits, and then removes the cluster. */
async function retire(fleet: FleetStage, random: Random): Promise<string> {
  const cluster = `old-${random.integer(1, 1_000_000)}`;
  const etcd = await fleet.addEtcd(cluster);
  await add(fleet, cluster, { etcd, s3: fleet.s3 });
  await using tasks = await connectTasks(fleet.nats);
  fleet.stopped.add(etcd);
  await etcd.stop();
  const task = { version: 1, id: randomUUID(), kind: 'full', cause: 'request', cluster } as const;
  await eventually(
    async () => (await dispatchTask(tasks.bus, { ...task, createdAt: new Date().toISOString() })) !== 'busy',
    WAIT,
  );
  const hasFailed = (line: string): boolean => line.includes(task.id) && /"level":"(?:warn|error)"/.test(line);
  await eventually(() => fleet.services.logs().some((log) => log.split('\n').some(hasFailed)), WAIT);
  fleet.clusters.delete(cluster);
  await fleet.apply();
  return cluster;
}
