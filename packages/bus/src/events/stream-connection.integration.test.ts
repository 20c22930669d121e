import { oldestAndNewestNats, natsOrSkip } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { eventsStream } from '../names.ts';
import { connectTo } from '../testing/connect-to.ts';
import { CLUSTER_ID, rowsEvent, startEvent } from '../testing/rows.ts';
import { ensureEventStream } from '../topology.ts';
import { EventWriter } from './event-writer.ts';
import { readEvents } from './read-events.ts';
import { connectStream, isReached, type StreamConnection } from './stream-connection.ts';
import { trimEvents } from './trim-events.ts';
import type { Skipped } from './part-joiner.ts';

const CLUSTER = 'prod.eu';

describe.each(oldestAndNewestNats())('nats-server %s', (version) => {
  /** A start at revision 10 and one message for each of the next twenty revisions, at the sequences 2 to 21. */
  async function written(context: Parameters<typeof natsOrSkip>[0]) {
    await using stack = new AsyncDisposableStack();
    const server = stack.use(await natsOrSkip(context, version));
    const bus = stack.use(await connectTo(server));
    await ensureEventStream(bus, CLUSTER, { bytesMax: 64 * 1024 * 1024 });
    const { writer } = await EventWriter.open(bus, CLUSTER);
    await writer.publish(startEvent(10));
    for (let revision = 11; revision <= 30; revision++) await writer.publish(rowsEvent(revision, revision));
    const moved = stack.move();
    const lose = async (sequences: number[]): Promise<void> => {
      const jsm = await bus.jsm();
      for (const sequence of sequences) await jsm.streams.deleteMessage(eventsStream(CLUSTER), sequence, true);
    };
    return { bus, writer, lose, [Symbol.asyncDispose]: () => moved.disposeAsync() };
  }

  test('a reader reaches the end of a complete stream, with and without a known position', async (context) => {
    await using world = await written(context);
    for (const known of [undefined, { timeline: 1, revision: 17 }, { timeline: 1, revision: 30 }]) {
      const connection = await connectStream(world.bus, CLUSTER, known);
      expect(isReached(connection, { timeline: 1, revision: 30 })).toBe(true);
      expect(isReached(connection, { timeline: 1, revision: 31 })).toBe(false);
      expect(connection.first?.kind).toBe('start');
    }
  });

  test('messages behind lost ones are not reached', async (context) => {
    await using world = await written(context);
    await world.lose([9, 10, 11]);
    const end = { timeline: 1, revision: 30 };
    const before = await connectStream(world.bus, CLUSTER, { timeline: 1, revision: 12 });
    expect(isReached(before, end)).toBe(false);
    expect(before.last).toMatchObject({ last: 17, sequence: 8 });
    const skipped: Skipped[] = [];
    const expected = { timeline: 1, clusterId: CLUSTER_ID, revision: 13 };
    const range = { from: 1, to: 21, expected, onSkipped: (one: Skipped) => skipped.push(one) };
    for await (const _ of readEvents(world.bus, CLUSTER, range));
    // One report per stretch, however many messages it has.
    expect(skipped.filter(({ reason }) => reason !== 'overlap')).toEqual([
      { reason: 'missing', firstSequence: 9, lastSequence: 11 },
      { reason: 'beyond', firstSequence: 12, lastSequence: 21 },
    ]);
  });

  test('a short stream of large messages is opened and checked without reading their rows', async (context) => {
    await using server = await natsOrSkip(context, version);
    await using bus = await connectTo(server);
    await ensureEventStream(bus, CLUSTER, { bytesMax: 64 * 1024 * 1024 });
    const { writer } = await EventWriter.open(bus, CLUSTER);
    await writer.publish(startEvent(10));
    for (const revision of [11, 12, 13]) await writer.publish(rowsEvent(revision, revision, { bytes: 300_000 }));
    const { inBytes } = bus.nc.stats();
    expect((await EventWriter.open(bus, CLUSTER)).last).toMatchObject({ last: 13 });
    expect(isReached(await connectStream(bus, CLUSTER, undefined), { timeline: 1, revision: 13 })).toBe(true);
    expect(bus.nc.stats().inBytes - inBytes).toBeLessThan(100_000);
  });

  test('a message whose first part was trimmed is a hole, unless its rows are stored', async (context) => {
    await using server = await natsOrSkip(context, version, { config: 'max_payload: 65536' });
    await using bus = await connectTo(server);
    await ensureEventStream(bus, CLUSTER, { bytesMax: 64 * 1024 * 1024 });
    const { writer } = await EventWriter.open(bus, CLUSTER);
    await writer.publish(startEvent(10));
    await writer.publish(rowsEvent(11, 12, { bytes: 100_000 }));
    await writer.publish(rowsEvent(13, 13));
    await trimEvents(bus, CLUSTER, 2);
    const reachesEnd = async (revision: number) =>
      isReached(await connectStream(bus, CLUSTER, { timeline: 1, revision }), { timeline: 1, revision: 13 });
    expect(await reachesEnd(10)).toBe(false);
    expect(await reachesEnd(12)).toBe(true);
  });

  test('a reader without a position does not accept rows without a start', async (context) => {
    await using world = await written(context);
    await world.lose([1]);
    const connection = await connectStream(world.bus, CLUSTER, undefined);
    expect(connection.expected).toBeUndefined();
    expect(connection.first).toMatchObject({ kind: 'rows', first: 11 });
  });

  test('a checked stretch is not checked again unless it has changed', async (context) => {
    await using world = await written(context);
    const { bus, writer } = world;
    const known = { timeline: 1, revision: 12 };
    /** Also returns the number of messages read. */
    const poll = async (earlier: StreamConnection | undefined) => {
      const before = bus.nc.stats().inMsgs;
      const connection = await connectStream(bus, CLUSTER, known, { earlier });
      const took = bus.nc.stats().inMsgs - before;
      const { seen: _, ...found } = connection;
      const { seen: _all, ...expected } = await connectStream(bus, CLUSTER, known);
      expect(found).toEqual(expected);
      return { connection, took };
    };
    const all = await poll(undefined);
    expect(all.took).toBeGreaterThan(21);
    for (let revision = 31; revision <= 33; revision++) await writer.publish(rowsEvent(revision, revision));
    const more = await poll(all.connection);
    expect(more.took).toBeLessThan(12);
    expect(isReached(more.connection, { timeline: 1, revision: 33 })).toBe(true);
    expect((await poll(more.connection)).took).toBeLessThan(6);
    // A message within the checked stretch is lost.
    await world.lose([9]);
    const holed = await poll(more.connection);
    expect(holed.took).toBeGreaterThan(21);
    expect(isReached(holed.connection, { timeline: 1, revision: 33 })).toBe(false);
    expect(holed.connection.seen).toBeUndefined();
  });

  test('a writer continues from before the hole, and readers reach its end', async (context) => {
    await using world = await written(context);
    await world.lose([9, 10, 11]);
    const known = { timeline: 1, revision: 12 };
    const { expected } = await connectStream(world.bus, CLUSTER, known);
    const { writer } = await EventWriter.open(world.bus, CLUSTER);
    writer.writeFor(expected);
    await writer.publish(startEvent(17, { cause: 'resume', after: 17 }));
    for (let revision = 18; revision <= 32; revision++) await writer.publish(rowsEvent(revision, revision));
    expect(isReached(await connectStream(world.bus, CLUSTER, known), { timeline: 1, revision: 32 })).toBe(true);
  });
});
