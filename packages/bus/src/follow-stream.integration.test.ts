import { randomUUID } from 'node:crypto';
import { eventually, natsClusterOrSkip, natsOrSkip, oldestAndNewestNats, useRealTimeouts } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { connectBus, type Bus } from './connection.ts';
import { followStream } from './follow-stream.ts';
import { eventsStream, eventsSubject } from './names.ts';
import { ensureEventStream } from './topology.ts';

const STREAM = eventsStream('prod');
const FILTER = eventsSubject('prod');

/** The sequences that a follower delivers, each with its number of pending messages. */
class Seen {
  readonly sequences: number[] = [];
  readonly pending: number[] = [];
  readonly stop = new AbortController();
  readonly ended: Promise<void>;

  constructor(bus: Bus, from?: number) {
    const options = {
      stream: STREAM,
      filter: FILTER,
      signal: this.stop.signal,
      ...(from === undefined ? {} : { from }),
    };
    this.ended = (async () => {
      for await (const { sequence, pending } of followStream(bus, options)) {
        this.sequences.push(sequence);
        this.pending.push(pending);
      }
    })();
    this.ended.catch(() => undefined);
  }
}

const publish = async (bus: Bus, count: number): Promise<void> => {
  for (let n = 0; n < count; n++) {
    // Stored only once, even if the answer was lost.
    const msgID = randomUUID();
    await eventually(() => bus.js.publish(FILTER, 'x', { msgID, timeout: 2_000 }));
  }
};
const counted = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, n) => from + n);

describe.each(oldestAndNewestNats())('nats-server %s', (version) => {
  test('yields existing messages in order, then new ones, across a restart and a lost consumer', async (context) => {
    await using nats = await natsOrSkip(context, version);
    await using bus = await connectBus({ url: nats.url, name: 'follower' });
    await ensureEventStream(bus, 'prod', { bytesMax: 1_000_000 });
    await publish(bus, 300);
    const all = new Seen(bus);
    const tail = new Seen(bus, 290);
    await eventually(() => all.sequences.length === 300 && tail.sequences.length === 11);
    expect(all.pending.at(-1)).toBe(0);
    expect(all.pending[0]).toBe(299);
    await nats.kill();
    await nats.start();
    await publish(bus, 10);
    await eventually(() => all.sequences.length >= 310 && tail.sequences.length >= 21);
    const jsm = await bus.jsm();
    for await (const { name } of jsm.consumers.list(STREAM)) await jsm.consumers.delete(STREAM, name);
    await publish(bus, 10);
    await eventually(() => all.sequences.length >= 320 && tail.sequences.length >= 31);
    expect(all.sequences).toEqual(counted(1, 320));
    expect(tail.sequences).toEqual(counted(290, 320));
    all.stop.abort();
    await all.ended;
    await jsm.streams.delete(STREAM);
    await expect(tail.ended).rejects.toMatchObject({ code: 'BUS_FAILED' });
  });
});

test('continues while the server that held its consumer is down', async (context) => {
  useRealTimeouts();
  // The newest version is covered by the test in which a whole fleet loses a node.
  const version = '2.9';
  await using cluster = await natsClusterOrSkip(context, version);
  await using bus = await connectBus({ url: cluster.urls, name: 'follower' });
  await eventually(() => ensureEventStream(bus, 'prod', { bytesMax: 1_000_000, replicas: 3 }));
  const seen = new Seen(bus);
  await publish(bus, 20);
  await eventually(() => seen.sequences.length === 20);
  const [consumer] = await (await bus.jsm()).consumers.list(STREAM).next();
  await cluster.servers[Number(consumer!.cluster!.leader!.slice(1)) - 1]!.kill();
  await publish(bus, 20);
  await eventually(() => seen.sequences.length >= 40);
  seen.stop.abort();
  await seen.ended;
  expect(seen.sequences).toEqual(counted(1, seen.sequences.length));
});
