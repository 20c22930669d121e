import { nanos, nuid, type Msg } from 'nats';
import { eventually, findBinary, missingBinary, oldestAndNewestNats, startNats } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import type { Bus } from '../connection.ts';
import { TASKS_STREAM } from '../names.ts';
import { connectAs, startTwoAccounts } from '../testing/two-accounts.ts';
import { connectTo } from '../testing/connect-to.ts';
import { ensureEventStream, ensureTopology } from '../topology.ts';

/**
 * The server delivers the result of a consumer or a direct get to any subject of the account, whatever the requester itself may publish to.
 * A compromised service could therefore trigger a restore without permission to request one. The same attacks run within a single account,
 * which shows that they work, and against two accounts.
 */

const FORGED = JSON.stringify({ cluster: 'prod', dataDir: '/etc', token: 'forged' });
const TARGETS = ['etcdops.restore', 'etcdops.task.restore.any.prod.forged'];

interface Attack {
  by: 'watcher' | 'uploader' | 'scheduler';
  run: (bus: Bus, target: string) => Promise<unknown>;
}

/** Creates a consumer with freely chosen fields; returns its name. */
async function consumer(bus: Bus, stream: string, filter: string, config: object): Promise<string> {
  const name = nuid.next();
  const body = {
    stream_name: stream,
    config: { name, filter_subject: filter, deliver_policy: 'all', inactive_threshold: nanos(60_000), ...config },
  };
  const subject = `$JS.API.CONSUMER.CREATE.${stream}.${name}.${filter}`;
  const answer = await bus.nc.request(subject, JSON.stringify(body), { timeout: 30_000 });
  expect(answer.json()).not.toHaveProperty('error');
  return name;
}

const ATTACKS: Readonly<Record<string, Attack>> = {
  'a push consumer over events delivers them as a request': {
    by: 'watcher',
    run: (bus, target) =>
      consumer(bus, 'ETCDOPS_EVENTS_prod', 'etcdops.events.prod', { ack_policy: 'none', deliver_subject: target }),
  },
  'a push consumer over a bucket delivers its values as a request': {
    by: 'scheduler',
    run: (bus, target) =>
      consumer(bus, 'KV_etcdops_clusters', '$KV.etcdops_clusters.>', { ack_policy: 'none', deliver_subject: target }),
  },
  'a direct get answers to the subject of a request': {
    by: 'uploader',
    run: async (bus, target) => {
      bus.nc.publish('$JS.API.DIRECT.GET.ETCDOPS_EVENTS_prod', JSON.stringify({ seq: 1 }), { reply: target });
      await bus.nc.flush();
    },
  },
  'a get answers to the subject of a request': {
    by: 'uploader',
    run: async (bus, target) => {
      bus.nc.publish('$JS.API.STREAM.MSG.GET.ETCDOPS_EVENTS_prod', JSON.stringify({ seq: 1 }), { reply: target });
      await bus.nc.flush();
    },
  },
  'a pull answers to the subject of a request': {
    by: 'uploader',
    run: async (bus, target) => {
      const name = await consumer(bus, 'ETCDOPS_EVENTS_prod', 'etcdops.events.prod', { ack_policy: 'none' });
      bus.nc.publish(`$JS.API.CONSUMER.MSG.NEXT.ETCDOPS_EVENTS_prod.${name}`, JSON.stringify({ batch: 1 }), {
        reply: target,
      });
      await bus.nc.flush();
    },
  },
};

/** These attacks need permission to create streams, which only the operator has, so the server refuses them. */
const STREAMS: Readonly<Record<string, object>> = {
  'a stream that republishes': {
    name: 'TAP',
    subjects: ['tap'],
    republish: { src: '>', dest: 'etcdops.restore' },
    storage: 'memory',
  },
  'a mirror of the specs': { name: 'MIRROR', mirror: { name: 'KV_etcdops_clusters' }, storage: 'memory' },
  'a stream over the requests': { name: 'EAR', subjects: ['etcdops.restore'], storage: 'memory' },
};

describe.each(oldestAndNewestNats())('nats-server %s: a forged restore', (version) => {
  const missing = findBinary('nats-server', version) === undefined ? missingBinary('nats-server', version) : undefined;

  test.for(Object.keys(ATTACKS))('%s: possible within one account', async (name, context) => {
    if (missing !== undefined) return context.skip(missing);
    await using server = await startNats({ version });
    await using bus = await connectTo(server);
    await ensureTopology(bus);
    await ensureEventStream(bus, 'prod', { bytesMax: 1024 * 1024 });
    await seed(bus, bus);
    for (const target of TARGETS) {
      const heard = listen(bus, target);
      await ATTACKS[name]!.run(bus, target);
      await eventually(() => heard.length > 0);
    }
  });

  test.for(Object.keys(ATTACKS))('%s: never arrives between two accounts', async (name, context) => {
    if (missing !== undefined) return context.skip(missing);
    await using world = await openWorld(version);
    const { by, run } = ATTACKS[name]!;
    await using attacker = await connectAs(world.server, by);
    const heard = listen(world.restorer, 'etcdops.restore');
    await world.restorer.nc.flush();
    for (const target of TARGETS) await run(attacker, target);
    await world.settle(attacker);
    // In CORE the request may be in the queue, but no service there processes restores.
    await eventually(() => heard.includes('real'));
    expect(heard).toEqual(['real']);
    expect(await queued(world.operator)).toBe(0);
  });

  test.for(Object.keys(STREAMS))('%s is refused to every service', async (name, context) => {
    if (missing !== undefined) return context.skip(missing);
    await using world = await openWorld(version);
    const config = STREAMS[name] as { name: string };
    for (const role of ['watcher', 'uploader', 'scheduler', 'garbage-collector', 'maintainer', 'restorer']) {
      await using bus = await connectAs(world.server, role);
      const asking = bus.nc.request(`$JS.API.STREAM.CREATE.${config.name}`, JSON.stringify(config), {
        timeout: 30_000,
      });
      await expect(asking).rejects.toMatchObject({ code: 'PERMISSIONS_VIOLATION' });
    }
  });

  test('progress of CORE is visible in OPS, but that of a restore cannot be faked', async (context) => {
    if (missing !== undefined) return context.skip(missing);
    await using world = await openWorld(version);
    await using uploader = await connectAs(world.server, 'uploader');
    const heard = listen(world.operator, 'etcdops.progress.>', (message) => message.subject);
    await world.operator.nc.flush();
    uploader.nc.publish('etcdops.progress.restore.prod.x', FORGED);
    uploader.nc.publish('etcdops.progress.full.prod.x', FORGED);
    await eventually(() => heard.length > 0);
    expect(heard).toEqual(['etcdops.progress.full.prod.x']);
  });
});

async function openWorld(version: string) {
  await using stack = new AsyncDisposableStack();
  const server = stack.use(await startTwoAccounts(version));
  const core = stack.use(await connectAs(server, 'operator'));
  const operator = stack.use(await connectAs(server, 'operator-ops'));
  const restorer = stack.use(await connectAs(server, 'restorer-ops'));
  const watcher = stack.use(await connectAs(server, 'watcher'));
  await ensureTopology(core, { part: 'core' });
  await ensureEventStream(core, 'prod', { bytesMax: 1024 * 1024 });
  await ensureTopology(operator, { part: 'ops' });
  await seed(watcher, core);
  const kept = stack.move();
  return {
    server,
    core,
    operator,
    restorer,
    /** Waits until anything that the attacks could deliver would have arrived. */
    async settle(attacker: Bus) {
      await attacker.nc.flush();
      await core.nc.flush();
      // A real request after them, on the same route.
      operator.nc.publish('etcdops.restore', 'real');
      await operator.nc.flush();
      await restorer.nc.flush();
    },
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

/** Data that a watcher may store: an event with a freely chosen body, and a spec. */
async function seed(watcher: Bus, operator: Bus): Promise<void> {
  await watcher.js.publish('etcdops.events.prod', FORGED);
  await operator.js.publish('$KV.etcdops_clusters.prod', FORGED);
}

function listen(bus: Bus, subject: string, of = (message: Msg): string => message.string()): string[] {
  const heard: string[] = [];
  bus.nc.subscribe(subject, { callback: (_, message) => heard.push(of(message)) }).closed.catch(() => {});
  return heard;
}

/** Number of waiting restores. */
async function queued(bus: Bus): Promise<number> {
  const jsm = await bus.jsm();
  const { state } = await jsm.streams.info(TASKS_STREAM, { subjects_filter: 'etcdops.task.restore.>' });
  return Object.values(state.subjects ?? {}).reduce((sum, messages) => sum + messages, 0);
}
