import { setTimeout as delay } from 'node:timers/promises';
import { positionKey, positions } from '@etcd-ops/bus';
import { Random } from '@etcd-ops/core';
import { eventually, faultProxy, startEtcd, type FaultProxy, type TestEtcd } from '@etcd-ops/test-kit';
import { Keys } from '../fixture/index.ts';
import { readState } from '../mirror/mirrored-state.ts';
import { OrderedWrites, type OrderReport } from '../mirror/ordered-writes.ts';
import { ChaosWorld } from './world/chaos-world.ts';
import { StormLoad } from './world/storm-load.ts';

/** A program that copies one etcd into another. */
export interface Follower extends AsyncDisposable {
  start(): Promise<void>;
  kill(): Promise<void>;
  /** Ends it, and returns what its last process has logged. */
  lastLog?(): Promise<string>;
}

export interface MirrorSetup {
  world: ChaosWorld;
  /** Proxies between the follower and each of these. */
  nats: FaultProxy;
  source: FaultProxy;
  target: FaultProxy;
}

export interface MirrorStormOptions {
  seed: number;
  /** The number of rounds. Each round has every fault once. */
  rounds: number;
  follower: (setup: MirrorSetup) => Follower;
  /** How long the sides may take to become equal. */
  settleMsMax?: number;
  pauseMs?: number;
}

export interface MirrorStormReport extends OrderReport {
  /** Number of keys at the source. */
  keys: number;
  /** The numbers of keys that still differ after the load has stopped, by kind of difference. */
  missing: number;
  extra: number;
  values: number;
  leases: number;
  settleMs: number;
  /** The logs of the follower and the services. They are set only if source and target did not become equal. */
  logs?: string;
}

const SERVICES = { scheduler: 1, watcher: 2, uploader: 1, 'garbage-collector': 0, restorer: 0, maintainer: 0 };
/** Pause between the beginnings of two faults: shorter than most of them, so that they overlap. */
const FAULT_EVERY_MS = 700;
const FAULT_MS_MIN = 300;
const FAULT_MS_MAX = 1_500;

/**
 * Lets a follower copy a cluster under load while every connection and process between them fails. Then stops the load and compares them.
 */
export async function runMirrorStorm(options: MirrorStormOptions): Promise<MirrorStormReport> {
  const { seed, rounds, pauseMs, settleMsMax = 60_000 } = options;
  const random = new Random(seed);
  await using stack = new AsyncDisposableStack();
  const world = stack.use(await ChaosWorld.open({ replicas: SERVICES }));
  const etcd = stack.use(await startEtcd());
  const proxies = await Promise.all(
    [world.natsServers[0]!.url, world.etcd.endpoint, etcd.endpoint].map((to) => faultProxy(to)),
  );
  const [nats, source, target] = proxies.map((proxy) => stack.use(proxy)) as [FaultProxy, FaultProxy, FaultProxy];
  const follower = stack.use(options.follower({ world, nats, source, target }));
  await world.etcd.etcdctl('put', 'begun', String(seed));
  await follower.start();
  await eventually(async () => (await new Keys(etcd).get('begun')) !== undefined);

  const writes = stack.use(new OrderedWrites(world.etcd.endpoint));
  const load = new StormLoad(world, { seed, pauseMs, compact: false, without: ['leaseExpire'] });
  const faults: (() => Promise<void>)[] = [
    () => partition(nats, random),
    () => partition(source, random),
    () => partition(target, random),
    () => restarted(random, world.natsServers[0]!),
    () => restarted(random, { kill: () => world.etcd.kill(), start: () => world.etcd.restart() }),
    () => restarted(random, { kill: () => etcd.kill(), start: () => etcd.restart() }),
    () => restarted(random, follower),
    () => partition(world.etcdProxies[0]!, random),
    // Restart both watchers, to be sure to hit the one that is capturing.
    async () => void (await Promise.all(world.servicesOf('watcher').map((watcher) => restarted(random, watcher)))),
    () => compactStored(world),
  ];
  try {
    for (let round = 0; round < rounds; round++) {
      const running: Promise<void>[] = [];
      const order = faults
        .map((fault) => ({ fault, at: random.fraction() }))
        .toSorted((left, right) => left.at - right.at);
      for (const { fault } of order) {
        const one = fault();
        // Awaited below; an earlier failure must not count as unhandled.
        one.catch(() => {});
        running.push(one);
        await delay(FAULT_EVERY_MS);
      }
      await Promise.all(running);
    }
  } finally {
    await load.stop();
  }
  await world.heal();
  await load.finish();
  await writes.stop();
  const begunMs = performance.now();
  const isEqual = async (): Promise<boolean> => {
    const { missing, extra, values, leases } = await compare(world.etcd, etcd);
    return missing + extra + values + leases === 0;
  };
  const hasSettled = await eventually(isEqual, { timeoutMs: settleMsMax, intervalMs: 200 }).catch(() => false);
  const settleMs = Math.round(performance.now() - begunMs);
  const report = { ...(await compare(world.etcd, etcd)), ...(await writes.judge(etcd.endpoint)), settleMs };
  if (hasSettled || follower.lastLog === undefined) return report;
  return { ...report, logs: `--- follower\n${await follower.lastLog()}\n${world.logs()}` };
}

/** Drops all traffic for a while, and then closes the connections, whose streams are missing data by then. */
async function partition(proxy: FaultProxy, random: Random): Promise<void> {
  proxy.faults.blackHole = true;
  await delay(random.integer(FAULT_MS_MIN, FAULT_MS_MAX));
  proxy.faults.blackHole = false;
  if (random.fraction() < 0.5) proxy.cut();
}

async function restarted(
  random: Random,
  server: { kill: () => Promise<void>; start: () => Promise<void> },
): Promise<void> {
  await server.kill();
  await delay(random.integer(0, FAULT_MS_MAX));
  await server.start();
}

/** Compacts the source up to the last backed-up revision, so that a lagging follower cannot read those revisions from the source. */
async function compactStored(world: ChaosWorld): Promise<void> {
  const stored = await positions(world.bus)
    .get(positionKey(world.cluster))
    .catch(() => undefined);
  if (stored === undefined) return;
  // Ignore errors, because the source may be down.
  await world.etcd.etcdctl('compact', String(stored.value.revision)).catch(() => undefined);
}

type Differences = Pick<MirrorStormReport, 'keys' | 'missing' | 'extra' | 'values' | 'leases'>;

async function compare(source: TestEtcd, target: TestEtcd): Promise<Differences> {
  const [left, right] = await Promise.all([readState(source), readState(target)]);
  const found = { keys: Object.keys(left).length, missing: 0, extra: 0, values: 0, leases: 0 };
  for (const [key, state] of Object.entries(left)) {
    const other = right[key];
    const [value, ttl] = state.split(' ');
    if (other === undefined) found.missing++;
    else if (other.split(' ')[0] !== value) found.values++;
    else if (other.split(' ')[1] !== ttl) found.leases++;
  }
  found.extra = Object.keys(right).filter((key) => left[key] === undefined).length;
  return found;
}
