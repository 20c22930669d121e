import { eventually, NATS_VERSIONS, natsClusterOrSkip, useRealTimeouts } from '@etcd-ops/test-kit';
import { AckPolicy } from 'nats';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { connectBus } from './connection.ts';
import { followStream } from './follow-stream.ts';
import { ANY_POOL, DONE_SUBJECTS, HISTORY_STREAM, taskDurable, taskFilter, TASKS_STREAM, watcherKey } from './names.ts';
import { runningServices } from './running-services.ts';
import { owners } from './state.ts';
import { runTasks } from './tasks/run-tasks.ts';
import { isPoolServed } from './tasks/served-pools.ts';
import { connectAs, twoAccountsOrSkip } from './testing/two-accounts.ts';
import { ensureTopology } from './topology.ts';

/** One more than a page of nats-server's list of consumers. */
const POOLS = 257;

describe.each(NATS_VERSIONS)('nats-server %s', (version) => {
  test('a service counts as running while an instance does its work, checked with the permissions of a restorer', async (context) => {
    await using server = await twoAccountsOrSkip(context, version);
    await using operator = await connectAs(server, 'operator');
    await ensureTopology(operator, { part: 'core' });
    await using restorer = await connectAs(server, 'restorer');
    const none = { scheduler: false, watcher: false, uploader: false, restorer: false };
    expect(await runningServices(restorer)).toEqual({ ...none, 'garbage-collector': false, maintainer: false });

    const stop = new AbortController();
    await using uploader = await connectAs(server, 'uploader');
    await using scheduler = await connectAs(server, 'scheduler');
    await using watcher = await connectAs(server, 'watcher');
    const handler = () => Promise.resolve(undefined);
    const work = runTasks(uploader, { kind: 'full', concurrencyMax: 1, handler, signal: stop.signal });
    const follow = followStream(scheduler, {
      stream: HISTORY_STREAM,
      filter: DONE_SUBJECTS,
      signal: stop.signal,
    }).next();
    await owners(watcher).put(watcherKey('w'), { version: 1, watcher: 'w', since: new Date().toISOString() });
    const seen = { ...none, scheduler: true, watcher: true, uploader: true };
    await eventually(async () => (await runningServices(restorer))['uploader'] === true);
    await eventually(async () => (await runningServices(restorer))['scheduler'] === true);
    expect(await runningServices(restorer)).toMatchObject(seen);

    stop.abort();
    await Promise.all([work, follow]);
    expect(await runningServices(restorer)).toMatchObject({ ...seen, scheduler: false, uploader: false });
    // With the permissions of an older version, services that cannot be looked up are omitted.
    expect(await runningServices(watcher)).toEqual({ watcher: true });
  });

  test('services are unknown, not missing, when NATS refuses to list their consumers', async (context) => {
    await using server = await twoAccountsOrSkip(context, version);
    await using operator = await connectAs(server, 'operator');
    await ensureTopology(operator, { part: 'core' });
    await (await operator.jsm()).streams.delete(TASKS_STREAM);
    await using restorer = await connectAs(server, 'restorer');
    expect(await runningServices(restorer)).toEqual({ scheduler: false, watcher: false });
  });

  test('a worker is found behind the consumers of many pools', async (context) => {
    await using server = await twoAccountsOrSkip(context, version);
    await using operator = await connectAs(server, 'operator');
    await ensureTopology(operator, { part: 'core' });
    const { consumers } = await operator.jsm();
    // The list is sorted by name, so these come before `full`.
    for (let number = 0; number < POOLS; number++) {
      const pool = `site${number}`;
      await consumers.add(TASKS_STREAM, {
        durable_name: taskDurable('delta', pool),
        filter_subject: taskFilter('delta', pool),
        ack_policy: AckPolicy.Explicit,
        mem_storage: true,
      });
    }

    const stop = new AbortController();
    await using uploader = await connectAs(server, 'uploader');
    await using restorer = await connectAs(server, 'restorer');
    const handler = () => Promise.resolve(undefined);
    const work = runTasks(uploader, { kind: 'full', concurrencyMax: 1, handler, signal: stop.signal });
    await eventually(() => isPoolServed(operator, { kind: 'full', pool: ANY_POOL }));
    const services = await runningServices(restorer);
    stop.abort();
    await work;
    expect(services).toMatchObject({ uploader: true, maintainer: false });
  });

  test('readers of the history that leave during a check do not disturb it', async (context) => {
    await using server = await twoAccountsOrSkip(context, version);
    await using operator = await connectAs(server, 'operator');
    await ensureTopology(operator, { part: 'core' });
    await using restorer = await connectAs(server, 'restorer');
    const { consumers } = await operator.jsm();

    const stop = new AbortController();
    async function comeAndGo(name: string): Promise<void> {
      while (!stop.signal.aborted) {
        await consumers.add(HISTORY_STREAM, { name, ack_policy: AckPolicy.None, mem_storage: true });
        await consumers.delete(HISTORY_STREAM, name);
      }
    }
    const readers = ['a', 'b', 'c', 'd'].map(comeAndGo);
    const checks = await Promise.allSettled(
      Array.from({ length: 200 }, (_, index) => delay(index * 2).then(() => runningServices(restorer))),
    );
    stop.abort();
    await Promise.all(readers);
    for (const check of checks) expect(check).toMatchObject({ status: 'fulfilled', value: { scheduler: false } });
  });
});

test('the scheduler is found after the death of the NATS node on which it read the history', async (context) => {
  useRealTimeouts();
  await using cluster = await natsClusterOrSkip(context);
  await using bus = await connectBus({ url: cluster.urls, name: 'scheduler' });
  await eventually(() => ensureTopology(bus, { replicas: 3 }));
  const { consumers } = await bus.jsm();
  const earlier = await consumers.add(HISTORY_STREAM, { name: 'earlier', ack_policy: AckPolicy.None, num_replicas: 1 });
  await cluster.servers[Number(earlier.cluster?.leader?.slice(1)) - 1]!.kill();
  const stop = new AbortController();
  const follow = eventually(() =>
    followStream(bus, { stream: HISTORY_STREAM, filter: DONE_SUBJECTS, signal: stop.signal }).next(),
  );
  await eventually(async () => (await runningServices(bus))['scheduler'] === true);
  stop.abort();
  await follow;
  // The consumer of the dead node might be that of a scheduler.
  await eventually(async () => {
    const services = await runningServices(bus);
    expect([services['scheduler'], services['uploader']]).toEqual([undefined, false]);
  });
});
