import { connectBus, ensureTopology, eventsStream, eventsSubject, observeStreams, type Bus } from '@etcd-ops/bus';
import type { EtcdOpsError } from '@etcd-ops/core';
import { eventually, freePorts, natsClusterOrSkip, natsOrSkip, oldestAndNewestNats } from '@etcd-ops/test-kit';
import { ManualClock } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { applyClusters } from '../../run/apply-clusters.ts';
import { editCluster, registerClusters } from '../change-clusters.ts';
import { parseFleet, type Fleet } from '../fleet-file.ts';
import { readSpecs } from '../read-specs.ts';
import { applyFleet, type ApplyFleetOptions } from './apply-fleet.ts';
import { keepFleet } from './keep-fleet.ts';

const [CLOSED_PORT] = await freePorts(1);
const MIB = 2 ** 20;
const NONE = { added: [], changed: [], removed: [] };
const THIRTY = Array.from({ length: 30 }, (_, index) => `c${index}`);

function fleetOf(names: readonly string[], fields: object = {}): Fleet {
  const defaults = {
    endpoints: [`127.0.0.1:${CLOSED_PORT}`],
    store: { provider: 'Local', bucket: '/absent' },
    timeouts: { connectMs: 100 },
    ...fields,
  };
  return parseFleet(JSON.stringify({ defaults, clusters: names.map((name) => ({ name })) }), {
    name: 'f.yaml',
    directory: '/',
  });
}

function apply(url: string | string[], fleet: Fleet, options: Partial<ApplyFleetOptions> = {}) {
  return applyFleet(
    { nats: [url].flat(), prune: false, console: false, plan: false, ...options },
    fleet,
    () => undefined,
  );
}

const streamsOf = (bus: Bus) => observeStreams(bus, () => true);

async function advisedSize(refused: Promise<unknown>): Promise<string> {
  const remedy = await refused.then(
    () => '',
    (error: unknown) => (error as EtcdOpsError).remedy,
  );
  expect(remedy).toMatch(/eventBytesMax: \d+MiB/);
  return /\d+MiB/.exec(remedy)![0];
}

test.for(oldestAndNewestNats())(
  'NATS %s: what does not fit changes nothing, and the advised size fits',
  async (version, context) => {
    await using nats = await natsOrSkip(context, version, { storeBytesMax: 15e9 });
    await using bus = await connectBus({ url: nats.url, name: 'test' });
    const large = fleetOf(THIRTY, { eventBytesMax: '1GiB' });
    const eventBytesMax = await advisedSize(apply(nats.url, large, { plan: true }));
    expect(await advisedSize(apply(nats.url, large))).toBe(eventBytesMax);
    await expect(apply(nats.url, fleetOf(['a']), { replicas: 3 })).rejects.toThrow('keeps one replica');
    expect((await apply(nats.url, fleetOf(THIRTY), { plan: true })).added).toEqual(THIRTY);
    expect((await streamsOf(bus)).size).toBe(0);

    expect((await apply(nats.url, fleetOf(THIRTY))).added).toEqual(THIRTY);
    expect(await apply(nats.url, fleetOf(THIRTY))).toEqual(NONE);
    await advisedSize(registerClusters(bus, fleetOf(['x', 'y'], { eventBytesMax: '5GB' }).clusters));
    expect(await readSpecs(bus)).toHaveLength(30);
    expect((await apply(nats.url, fleetOf(THIRTY, { eventBytesMax }))).changed).toEqual(THIRTY);
  },
);

test('after a restart with a limit below its reservations, only a higher limit is advised, and that limit is enough', async (context) => {
  // Older servers such as 2.10 load only the streams that fit, so they never exceed their limit.
  await using nats = await natsOrSkip(context, '2.15');
  const sized = (names: string[], eventBytesMax = '1GiB') => fleetOf(names, { eventBytesMax });
  await apply(nats.url, sized(['a', 'b', 'c', 'gone']));
  await using bus = await connectBus({ url: nats.url, name: 'test' });
  const restart = async (limitBytes: number): Promise<void> => {
    await nats.restartWithLimit(limitBytes);
    await eventually(() => streamsOf(bus));
  };
  await bus.js.publish(eventsSubject('gone'), Buffer.from('not uploaded'));
  await restart(2 ** 31);
  const advisedLimit = async (refused: Promise<unknown>): Promise<number> => {
    const { message, remedy } = (await refused.catch((error: unknown) => error)) as EtcdOpsError;
    expect(message + remedy).not.toMatch(/eventBytesMax|10047/);
    return Number(/max_file_store: (\d+)GiB/.exec(remedy)![1]) * 2 ** 30;
  };
  await advisedLimit(apply(nats.url, sized(['a', 'b', 'c'], '64MiB'), { plan: true }));
  await advisedLimit(apply(nats.url, sized(['a', 'b', 'c'], '64MiB')));
  expect((await apply(nats.url, sized(['a', 'b', 'c']), { prune: true })).removed).toEqual(['gone']);
  await advisedLimit(apply(nats.url, sized(['a', 'b', 'c'], '64MiB')));
  const { clusters } = sized(['new']);
  await restart(await advisedLimit(registerClusters(bus, clusters)));
  expect(await registerClusters(bus, clusters)).toHaveLength(1);
});

test('a NATS that is exactly full still lets its streams shrink', async (context) => {
  await using nats = await natsOrSkip(context, '2.10');
  await apply(nats.url, fleetOf(['a']));
  await using bus = await connectBus({ url: nats.url, name: 'test' });
  await nats.restartWithLimit([...(await streamsOf(bus)).values()].reduce((sum, one) => sum + one.bytesMax, 0));
  expect((await apply(nats.url, fleetOf(['a', 'b'], { eventBytesMax: '64MiB' }))).added).toEqual(['b']);
});

test('no writer shrinks a stream below the changes that wait in it', async (context) => {
  await using nats = await natsOrSkip(context, '2.10');
  await using bus = await connectBus({ url: nats.url, name: 'test' });
  await apply(nats.url, fleetOf(['a'], { eventBytesMax: 8 * MIB }));
  for (let count = 0; count < 4; count++) await bus.js.publish(eventsSubject('a'), Buffer.alloc(MIB / 2));
  const before = await streamsOf(bus);
  const small = fleetOf(['new', 'a'], { eventBytesMax: MIB });
  await expect(apply(nats.url, small)).rejects.toThrow('would drop changes');
  await expect(editCluster(bus, 'a', { check: false, dryRun: false, set: ['eventBytesMax=1MiB'] })).rejects.toThrow(
    'would drop changes',
  );
  expect(await streamsOf(bus)).toEqual(before);
  await applyClusters(bus, small.clusters, () => false);
  expect((await streamsOf(bus)).get(eventsStream('a'))).toEqual(before.get(eventsStream('a')));
});

test('two runs at once leave one of the two files, not a mix', async (context) => {
  await using nats = await natsOrSkip(context, '2.10');
  await using bus = await connectBus({ url: nats.url, name: 'test' });
  const names = THIRTY.slice(0, 8);
  await Promise.all([
    apply(nats.url, fleetOf(names, { eventBytesMax: MIB })),
    apply(nats.url, fleetOf(names.toReversed(), { eventBytesMax: 2 * MIB })),
  ]);
  const streams = await streamsOf(bus);
  const sizes = (await readSpecs(bus)).flatMap(({ name, spec }) => [
    spec?.eventBytesMax,
    streams.get(eventsStream(name))?.bytesMax,
  ]);
  expect(sizes).toHaveLength(16);
  expect(new Set(sizes).size).toBe(1);
});

test('on three nodes, a late refusal is taken back, and copies change only when they are named', async (context) => {
  await using nats = await natsClusterOrSkip(context);
  await using bus = await connectBus({ url: nats.urls, name: 'test' });
  const small = (...names: string[]): Fleet => fleetOf(names, { eventBytesMax: MIB });
  await apply(nats.urls, small('a', 'other'));
  const before = await streamsOf(bus);
  // With one replica on three nodes, the free storage is known only after an attempt to reserve it.
  const clusters = [
    ...fleetOf(['a', 'b'], { eventBytesMax: 8 * MIB }).clusters,
    ...fleetOf(['huge'], { eventBytesMax: 1e15 }).clusters,
  ];
  await advisedSize(apply(nats.urls, { ...small('a'), clusters }));
  expect(await streamsOf(bus)).toEqual(before);

  await apply(nats.urls, small('a'), { replicas: 3 });
  for (const name of before.keys()) {
    const { cluster } = await (await bus.jsm()).streams.info(name);
    expect(cluster, name).toMatchObject({ leader: expect.stringMatching(/./) as string, replicas: [{}, {}] });
  }
  await advisedSize(apply(nats.urls, { ...small('a'), clusters }, { plan: true }));
  await apply(nats.urls, small('a', 'b'));
  // These two calls are the start of `up`.
  await ensureTopology(bus);
  await applyClusters(bus, small('a', 'c').clusters, () => false);
  await registerClusters(bus, small('d').clusters);
  expect([...(await streamsOf(bus)).values()].map(({ replicas }) => replicas)).toEqual(
    Array.from({ length: 12 }, () => 3),
  );
});

test('the keeper leaves a NATS with data alone, and repeats the set-up of an empty one until it is whole', async (context) => {
  await using nats = await natsOrSkip(context);
  await using bus = await connectBus({ url: nats.url, name: 'test' });
  const fleetWith = (name: string) => fleetOf([name], { eventBytesMax: '1MiB' });
  await apply(nats.url, fleetWith('of-file'));
  await registerClusters(bus, [{ ...fleetWith('added').clusters[0]!, managedBy: 'operator' }]);
  const asked: string[][] = [];
  const stop = new AbortController();
  const clock = new ManualClock();
  const keeping = keepFleet(bus, {
    setUp: async (added) => {
      asked.push(added.map(({ name }) => name));
      await ensureTopology(bus);
      if (asked.length === 1) throw new Error('NATS is busy');
    },
    onFailure: () => undefined,
    clock,
    signal: stop.signal,
  });
  const check = async (times: number): Promise<string[][]> => {
    for (let turn = 0; turn < times; turn++) {
      await clock.advance(5_000);
      await eventually(() => clock.sleeping > 0);
    }
    return asked;
  };
  expect(await check(3)).toEqual([]);
  for (const name of (await streamsOf(bus)).keys()) await (await bus.jsm()).streams.delete(name);
  expect(await check(1)).toEqual([]);
  expect(await check(5)).toEqual([['added'], ['added']]);
  stop.abort();
  await keeping;
});
