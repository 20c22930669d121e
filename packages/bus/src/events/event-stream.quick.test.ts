import { randomUUID } from 'node:crypto';
import { missingServers, skipFor, startNats } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Bus } from '../connection.ts';
import { clusterSpecSchema } from '../messages/cluster-spec.ts';
import { clusterKey, eventsSubject, positionKey } from '../names.ts';
import { clusterSpecs, positions } from '../state.ts';
import { connectTo } from '../testing/connect-to.ts';
import { rowsEvent, startEvent } from '../testing/rows.ts';
import { ensureEventStream, ensureTopology } from '../topology.ts';
import { EventWriter } from './event-writer.ts';
import { readEvents } from './read-events.ts';
import { streamFacts } from './stream-facts.ts';
import { releaseStream } from './stream-life.ts';
import { trimEvents } from './trim-events.ts';

const KIB = 1024;

describe('an event stream drops nothing that is not stored elsewhere', skipFor(missingServers()), () => {
  const owned = new AsyncDisposableStack();
  let bus: Bus;

  beforeAll(async () => {
    bus = owned.use(await connectTo(owned.use(await startNats())));
    await ensureTopology(bus);
  });
  afterAll(() => owned.disposeAsync());

  /** Begins the stream of a new cluster. Up to `last`, the sequence of each message is its revision. */
  async function streamUpTo(last: number) {
    const cluster = randomUUID();
    await ensureEventStream(bus, cluster, { bytesMax: 1024 * KIB });
    const { writer } = await EventWriter.open(bus, cluster);
    await writer.publish(startEvent(1));
    for (let revision = 2; revision <= last; revision++) await writer.publish(rowsEvent(revision, revision));
    return { cluster, writer };
  }

  async function revisionsIn(cluster: string): Promise<number[]> {
    const { firstSequence: from, lastSequence: to } = await streamFacts(bus, cluster);
    const revisions: number[] = [];
    for await (const event of readEvents(bus, cluster, { from, to })) {
      revisions.push(event.kind === 'start' ? event.revision : event.last);
    }
    return revisions;
  }

  test('a stream that was just created is read as empty', async () => {
    const cluster = randomUUID();
    await ensureEventStream(bus, cluster, { bytesMax: 1024 * KIB });
    expect(await revisionsIn(cluster)).toEqual([]);
  });

  test('a message that is lost on its way from NATS is read again, and is not taken for missing', async () => {
    const { cluster } = await streamUpTo(30);
    const subscribe = bus.nc.subscribe.bind(bus.nc);
    let delivered = 0;
    const spy = vi.spyOn(bus.nc, 'subscribe').mockImplementation((subject, options) =>
      subscribe(subject, {
        ...options,
        callback(error, message) {
          // A route between two NATS nodes drops messages while it reconnects, and the client does not notice.
          if (message.subject !== eventsSubject(cluster) || ++delivered !== 10) options?.callback?.(error, message);
        },
      }),
    );
    onTestFinished(() => spy.mockRestore());
    expect(await revisionsIn(cluster)).toEqual(Array.from({ length: 30 }, (_, index) => index + 1));
    expect(delivered).toBeGreaterThan(30);
  });

  test('a trim removes exactly the named messages, and never the last one', async () => {
    const { cluster } = await streamUpTo(5);
    const left: string[] = [];
    for (const through of [0, 1, 3, 5, 9]) {
      await trimEvents(bus, cluster, through);
      left.push((await revisionsIn(cluster)).join(''));
    }
    expect(left).toEqual(['12345', '2345', '45', '5', '5']);
  });

  test('a writer that another one has overtaken is refused, even with the same revision', async () => {
    const { cluster, writer } = await streamUpTo(2);
    const successor = await EventWriter.open(bus, cluster);
    expect(successor.last).toMatchObject({ last: 2 });
    await successor.writer.publish(rowsEvent(3, 3));
    for (const _attempt of [1, 2]) {
      await expect(writer.publish(rowsEvent(3, 3))).rejects.toMatchObject({ code: 'BUS_FENCED' });
    }
    expect(await revisionsIn(cluster)).toEqual([1, 2, 3]);
  });

  test('a full stream lets the writer wait for a trim, instead of discarding old messages', async () => {
    const { cluster, writer } = await streamUpTo(1);
    await writer.publish(rowsEvent(2, 2, { bytes: 600 * KIB }));
    await writer.publish(rowsEvent(3, 3));
    const blocked = Promise.withResolvers<unknown>();
    const publishing = writer.publish(rowsEvent(4, 4, { bytes: 600 * KIB }), { onBlocked: blocked.resolve });
    await Promise.race([blocked.promise, publishing]);
    expect(await revisionsIn(cluster)).toEqual([1, 2, 3]);
    await trimEvents(bus, cluster, 2);
    await publishing;
    expect(await revisionsIn(cluster)).toEqual([3, 4]);
  });

  test.for([
    { isRemoved: true, stored: 3, stays: false },
    { isRemoved: true, stored: 2, stays: true },
    { isRemoved: true, stored: undefined, stays: true },
    { isRemoved: false, stored: 3, stays: true },
  ])('a stream up to revision 3 goes only with its cluster, when all is stored: %j', async (row) => {
    const { cluster } = await streamUpTo(3);
    const store = { provider: 'Local', bucket: '/backups' };
    const spec = clusterSpecSchema.parse({ version: 1, name: cluster, endpoints: ['127.0.0.1:1'], store });
    await clusterSpecs(bus).put(clusterKey(cluster), spec);
    if (row.isRemoved) await clusterSpecs(bus).delete(clusterKey(cluster));
    if (row.stored !== undefined) {
      const position = { timeline: 1, revision: row.stored, sequence: row.stored, digest: null };
      await positions(bus).put(positionKey(cluster), { version: 1, ...position, updatedAt: new Date().toISOString() });
    }
    await releaseStream(bus, cluster);
    expect(await revisionsIn(cluster).catch(String)).toEqual(
      row.stays ? [1, 2, 3] : expect.stringContaining('stream not found'),
    );
  });
});
