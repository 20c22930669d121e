import { setTimeout as delay } from 'node:timers/promises';
import { clusterKey, owners, watcherKey } from '@etcd-ops/bus';
import { eventually, findBinary, missingBinary } from '@etcd-ops/test-kit';
import { expect, test, type TestContext } from 'vitest';
import { checkWorld } from './checks/check-world.ts';
import { StreamAudit } from './checks/stream-audit.ts';
import { chaosSeed, isLongForm } from './world/chaos-env.ts';
import { ChaosWorld, type WorldOptions } from './world/chaos-world.ts';
import type { ServiceProcess } from './world/service-process.ts';
import { LIGHT_LOAD, StormLoad } from './world/storm-load.ts';
import { clustersOf, ownerOf, readyWatchers } from './world/watchers.ts';

const REPLICAS = { scheduler: 1, watcher: 2, uploader: 1, 'garbage-collector': 0, restorer: 0, maintainer: 0 };
const WAIT_MS = 60_000;
/** Only the long form is timed, because it runs on a machine without other work. */
const TAKEOVER_MS_MAX = isLongForm() ? { killed: 10_000, stopped: 1_000 } : undefined;
const seed = chaosSeed(20_261_226);

async function worldOrSkip(context: TestContext, options: WorldOptions = {}): Promise<ChaosWorld> {
  for (const name of ['etcd', 'nats-server'] as const) {
    if (findBinary(name) === undefined) context.skip(missingBinary(name));
  }
  return await ChaosWorld.open({ ...options, replicas: { ...REPLICAS, ...options.replicas } });
}

test('a killed watcher is replaced, and a stopped one gives its cluster back', async (context) => {
  await using world = await worldOrSkip(context);
  await using audit = new StreamAudit(world);
  audit.start();
  const load = new StormLoad(world, { seed, compact: false, ...LIGHT_LOAD });
  await eventually(() => audit.epochs.size > 0, { timeoutMs: WAIT_MS });
  const key = clusterKey(world.cluster);
  /** Ends the owner under load, and waits until another watcher writes. */
  const takeover = async (end: (watcher: ServiceProcess) => void) => {
    const owner = await eventually(() => ownerOf(world), { timeoutMs: WAIT_MS });
    const { watcher } = (await owners(world.bus).get(key))!.value;
    const known = audit.epochs.size;
    const begunMs = performance.now();
    end(owner);
    // The default interval grows, which would add to the measured time.
    const written = eventually(() => audit.epochs.size > known, { timeoutMs: WAIT_MS, intervalMs: 20 });
    const ended = async () => {
      await eventually(() => !owner.running, { timeoutMs: WAIT_MS, intervalMs: 20 });
      const left = await Promise.all([key, watcherKey(watcher)].map((name) => owners(world.bus).get(name)));
      return left.filter((entry) => entry?.value.watcher === watcher).length;
    };
    const [tookMs, keysLeft] = await Promise.all([written.then(() => performance.now() - begunMs), ended()]);
    await world.heal();
    await eventually(() => readyWatchers(world), { timeoutMs: WAIT_MS });
    return { tookMs, keysLeft };
  };
  const killed = await takeover((owner) => void owner.kill());
  const stopped = await takeover((owner) => owner.terminate());
  await load.stop();
  // The others would have to wait for the silence of a watcher whose keys remain.
  expect(stopped.keysLeft).toBe(0);
  if (TAKEOVER_MS_MAX !== undefined) {
    expect(killed.tookMs).toBeLessThan(TAKEOVER_MS_MAX.killed);
    expect(stopped.tookMs).toBeLessThan(TAKEOVER_MS_MAX.stopped);
  }
  await checkWorld({ world, audit });
});

test('clusters are distributed evenly over watchers, also after watchers join or leave', async (context) => {
  const clusters = ['a', 'b', 'c', 'd', 'e', 'f'];
  await using world = await worldOrSkip(context, { clusters, replicas: { watcher: 3, uploader: 0, scheduler: 0 } });
  const watchers = world.servicesOf('watcher');
  const spread = async () =>
    (await Promise.all(watchers.map(clustersOf))).toSorted((left, right) => left - right).join();
  const isSpread = (wanted: string) =>
    eventually(async () => (await spread()) === wanted, { timeoutMs: WAIT_MS, intervalMs: 100 });
  await isSpread('2,2,2');
  await watchers[0]!.kill();
  await isSpread('0,3,3');
  await watchers[1]!.stop();
  await isSpread('0,0,6');
  await world.heal();
  await isSpread('2,2,2');
});

test('two watchers that both consider themselves owner of a cluster write one history', async (context) => {
  await using world = await worldOrSkip(context);
  await using audit = new StreamAudit(world);
  audit.start();
  await eventually(() => ownerOf(world), { timeoutMs: WAIT_MS });
  const load = new StormLoad(world, { seed, compact: false, ...LIGHT_LOAD });
  await eventually(() => audit.epochs.size > 0, { timeoutMs: WAIT_MS });
  const key = clusterKey(world.cluster);
  // An owner whose key is deleted continues until its next check: for a second and a half there are two.
  for (let turn = 0; turn < 4; turn++) {
    const owner = await owners(world.bus).get(key);
    if (owner !== undefined) await owners(world.bus).delete(key, owner.revision);
    await delay(1_000);
  }
  // Twice an owner is paused for longer than its TTL, and resumes with rows that it has yet to publish, after those of its successor.
  // One that first learns of its successor publishes nothing, so this goes on until a writer was refused.
  const refused = () => world.servicesOf('watcher').filter((watcher) => watcher.log().includes('BUS_FENCED'));
  for (let turn = 0; turn < 2 || (turn < 8 && refused().length === 0); turn++) {
    const sleeper = await eventually(() => ownerOf(world), { timeoutMs: WAIT_MS });
    sleeper.pause();
    // One of its own messages may still have been in flight.
    const { events } = audit;
    const isSucceeded = () => {
      expect(audit.violations).toEqual([]);
      return audit.events > events + 5;
    };
    await eventually(isSucceeded, { timeoutMs: WAIT_MS });
    sleeper.resume();
    await delay(1_500);
  }
  await load.stop();
  await checkWorld({ world, audit });
  expect(refused().length, 'no writer was ever refused: were there two at all?').toBeGreaterThan(0);
});
