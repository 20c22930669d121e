import { eventually, NATS_VERSIONS, natsClusterOrSkip, PATIENT, useRealTimeouts } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { connectBus, type Bus } from './connection.ts';
import type { EventRead } from './events/event-assembler.ts';
import { EventWriter } from './events/event-writer.ts';
import { readEvents } from './events/read-events.ts';
import { streamFacts } from './events/stream-facts.ts';
import { eventsStream, STATE_BUCKET } from './names.ts';
import { owners, positions } from './state.ts';
import { checkContiguous, rowsEvent, startEvent } from './testing/rows.ts';
import { ensureEventStream, ensureTopology } from './topology.ts';

const CLUSTER = 'prod';

describe.each(NATS_VERSIONS)('three nats-servers %s', (version) => {
  test('a read returns the latest write, whichever server answers', async (context) => {
    await using cluster = await natsClusterOrSkip(context, version);
    await using operator = await connectBus({ url: cluster.urls[0]!, name: 'operator' });
    // A newly elected leader may not have received a heartbeat from the other nodes yet.
    await eventually(() => ensureTopology(operator, { replicas: 3 }));
    await using writer = await connectBus({ url: cluster.urls[0]!, name: 'writer', ...PATIENT });
    const buses = await Promise.all(cluster.urls.map((url) => connectBus({ url, name: 'reader', ...PATIENT })));
    const readers = buses.map(owners);
    const store = owners(writer);
    let stale = 0;
    for (let n = 0; n < 200; n++) {
      const revision = await store.create(`c${n}`, { version: 1, watcher: `w${n}`, since: '2026-11-20T06:00:00Z' });
      const seen = await Promise.all(readers.map((reader) => reader.get(`c${n}`)));
      stale += seen.filter((found) => found?.revision !== revision).length;
    }
    for (const bus of buses) await bus.close();
    expect(stale).toBe(0);

    const kv = await writer.js.views.kv(STATE_BUCKET, { bindOnly: true });
    for (const key of ['position.kept', 'position.deleted', 'other.key']) await kv.put(key, '{}');
    await kv.delete('position.deleted');
    const emptyReplica = { keys: async () => [], get: (key: string) => kv.get(key) };
    const lagging = {
      requestTimeoutMs: 2_000,
      jsm: () => writer.jsm(),
      js: { views: { kv: async () => emptyReplica } },
    };
    expect(await positions(lagging as unknown as Bus).keys('position.')).toEqual(['position.kept']);
  });

  test('of concurrent creates or updates of a document one succeeds, and the others report a conflict', async (context) => {
    if (version === '2.9') {
      context.skip('2.9 with replicas accepts all writes that arrive together, as deploy/nats/README.md says');
    }
    await using cluster = await natsClusterOrSkip(context, version);
    await using bus = await connectBus({ url: cluster.urls, name: 'racers', ...PATIENT });
    await eventually(() => ensureTopology(bus, { replicas: 3 }));
    const store = owners(bus);
    const owner = { version: 1 as const, since: '2026-11-20T06:00:00Z' };
    const race = async (write: (watcher: string) => Promise<number | undefined>): Promise<number> => {
      const answers = await Promise.all(Array.from({ length: 16 }, (_, n) => write(`w${n}`)));
      const won = answers.filter((revision) => revision !== undefined);
      expect(won).toHaveLength(1);
      return won[0]!;
    };
    let revision = await race((watcher) => store.create('c', { ...owner, watcher }));
    for (let round = 0; round < 5; round++) {
      revision = await race((watcher) => store.update('c', { ...owner, watcher }, revision));
    }
    expect((await store.get('c'))?.revision).toBe(revision);
  });

  test('killing the leader of a stream under load loses no acknowledged message', async (context) => {
    useRealTimeouts();
    await using cluster = await natsClusterOrSkip(context, version);
    await using bus = await connectBus({ url: cluster.urls, name: 'writer' });
    await eventually(() => ensureEventStream(bus, CLUSTER, { bytesMax: 256 * 1024 * 1024, replicas: 3 }));
    let acknowledged = 0;
    let opened = 0;
    const stop = new AbortController();
    const writing = (async () => {
      while (!stop.signal.aborted) {
        try {
          const { writer, last } = await EventWriter.open(bus, CLUSTER, { signal: stop.signal });
          opened++;
          if (last === undefined) await writer.publish(startEvent(0));
          for (let next = (last?.last ?? 0) + 1; !stop.signal.aborted; next += 5) {
            await writer.publish(rowsEvent(next, next + 4));
            acknowledged = next + 4;
          }
        } catch {
          await new Promise((resolve) => setTimeout(resolve, 100));
        }
      }
    })();
    await eventually(() => acknowledged > 500);
    const { cluster: before } = await (await bus.jsm()).streams.info(eventsStream(CLUSTER));
    const leader = cluster.servers[Number(before?.leader?.slice(1)) - 1]!;
    await leader.kill();
    const atKill = acknowledged;
    await eventually(() => acknowledged > atKill + 500);
    await leader.start();
    stop.abort();
    await writing;
    // The restarted node may answer in the leader's place, which is an error. Any end that is returned must be the true one.
    const facts = await eventually(() => streamFacts(bus, CLUSTER));
    const events: EventRead[] = [];
    for await (const event of readEvents(bus, CLUSTER, { from: 1, to: facts.lastSequence, facts })) events.push(event);
    expect(checkContiguous(events).last).toBeGreaterThanOrEqual(acknowledged);
    expect(opened).toBeGreaterThan(1);
  });
});
