import { setTimeout as delay } from 'node:timers/promises';
import { streamFacts } from '@etcd-ops/bus';
import { readInventory } from '@etcd-ops/core';
import { hardLoad } from '@etcd-ops/etcd-client/testing';
import { eventually, findBinary, missingBinary } from '@etcd-ops/test-kit';
import { expect, test, type TestContext } from 'vitest';
import { checkWorld } from './checks/check-world.ts';
import { StreamAudit } from './checks/stream-audit.ts';
import { chaosSeed, isLongForm } from './world/chaos-env.ts';
import { ChaosWorld, type WorldOptions } from './world/chaos-world.ts';
import { NO_FAULTS } from './world/process-faults.ts';
import { LIGHT_LOAD, StormLoad } from './world/storm-load.ts';
import { ownerOf } from './world/watchers.ts';

const MIB = 1024 * 1024;
const REPLICAS = { scheduler: 1, watcher: 1, uploader: 2, 'garbage-collector': 0, restorer: 0, maintainer: 0 };
const WAIT_MS = 60_000;
/** The budget of the design, plus the memory that Node.js keeps after a burst. */
const WATCHER_BYTES_MAX = 200 * 1.25 * MIB;
/** A minute in the long form; here long enough for every timeout of the services to expire several times. */
const OUTAGE_MS = isLongForm() ? 60_000 : 8_000;
const seed = chaosSeed(20_261_226);

async function worldOrSkip(context: TestContext, options: WorldOptions = {}): Promise<ChaosWorld> {
  for (const name of ['etcd', 'nats-server'] as const) {
    if (findBinary(name) === undefined) context.skip(missingBinary(name));
  }
  const world = await ChaosWorld.open({ ...options, replicas: { ...REPLICAS, ...options.replicas } });
  await eventually(() => ownerOf(world), { timeoutMs: WAIT_MS });
  return world;
}

test('after a long outage of NATS nothing is missing', async (context) => {
  await using world = await worldOrSkip(context);
  await using audit = new StreamAudit(world);
  audit.start();
  const load = new StormLoad(world, { seed, compact: false, ...LIGHT_LOAD });
  await delay(500);
  await world.natsServers[0]!.kill();
  await delay(OUTAGE_MS);
  await world.natsServers[0]!.start();
  await load.stop();
  const { rows, gaps } = await checkWorld({ world, audit });
  expect(gaps).toBe(0);
  expect(rows).toBeGreaterThan(500);
  expect((await world.servicesOf('watcher')[0]!.use()).rssBytesPeak).toBeLessThan(WATCHER_BYTES_MAX);
});

test('a failing and then slow store fills the stream, which drains after the recovery', async (context) => {
  await using world = await worldOrSkip(context);
  await using audit = new StreamAudit(world);
  audit.start();
  const load = new StormLoad(world, { seed: seed + 1, compact: false, ...LIGHT_LOAD });
  const uploaders = world.servicesOf('uploader');
  const setAll = async (faults: typeof NO_FAULTS): Promise<void> => {
    for (const uploader of uploaders) await uploader.setFaults(faults);
  };
  await setAll({ ...NO_FAULTS, diskFull: [world.bucket] });
  const waiting = async () => (await streamFacts(world.bus, world.cluster)).bytes;
  await eventually(async () => (await waiting()) > MIB, { timeoutMs: WAIT_MS });
  await setAll({ ...NO_FAULTS, diskDelayMs: 500 });
  await delay(2_000);
  await load.stop();
  await setAll(NO_FAULTS);
  const { gaps } = await checkWorld({ world, audit });
  expect(gaps).toBe(0);
  await eventually(async () => (await streamFacts(world.bus, world.cluster)).messages <= 1, { timeoutMs: WAIT_MS });
});

test('a full event stream makes the watcher wait, and no event is dropped', async (context) => {
  await using world = await worldOrSkip(context, { spec: { eventBytesMax: 2 * MIB } });
  await using audit = new StreamAudit(world);
  audit.start();
  const [watcher] = world.servicesOf('watcher');
  await Promise.all(world.servicesOf('uploader').map((uploader) => uploader.kill()));
  const isFull = () => watcher!.log().includes('The event stream is full');
  let seen = 0;
  for (let burst = 0; burst < 40; burst++) {
    const { endpoints } = world.etcd;
    await hardLoad({ endpoints, seed: seed + burst, operations: 100, valueBytesMax: 200_000, without: ['compact'] });
    if (isFull()) seen++;
    // Writes some more while the stream is full.
    if (seen > 5) break;
  }
  await eventually(isFull, { timeoutMs: WAIT_MS });
  expect((await streamFacts(world.bus, world.cluster)).bytes).toBeLessThanOrEqual(2 * MIB);
  expect((await watcher!.use()).rssBytesPeak).toBeLessThan(WATCHER_BYTES_MAX);
  await world.heal();
  const { gaps, rows } = await checkWorld({ world, audit });
  expect(gaps).toBe(0);
  expect(rows).toBeGreaterThan(1_000);
});

test('two uploaders working on one delta task create one object per revision', async (context) => {
  await using world = await worldOrSkip(context);
  await using audit = new StreamAudit(world);
  audit.start();
  const uploaders = world.servicesOf('uploader');
  const load = new StormLoad(world, { seed: seed + 3, compact: false, ...LIGHT_LOAD });
  // The uploader that has the task is paused beyond its deadline in the middle of a slow write; the other one receives the task, and then
  // both work on it.
  for (const uploader of uploaders) await uploader.setFaults({ ...NO_FAULTS, diskDelayMs: 300 });
  for (const sleeper of uploaders) {
    await delay(400);
    sleeper.pause();
    await delay(3_500);
    sleeper.resume();
  }
  await load.stop();
  await world.heal();
  for (const uploader of uploaders) await uploader.setFaults(NO_FAULTS);
  await checkWorld({ world, audit });
  const { deltas } = (await readInventory(world.store, world.cluster)).timelines[0]!;
  deltas.reduce((previous, delta) => (expect(delta.first).toBe(previous.last + 1), delta));
});
