import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { missingServers, skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { connectBus } from '../connection.ts';
import { EventWriter } from '../events/event-writer.ts';
import { trimEvents } from '../events/trim-events.ts';
import { eventsStream, eventsSubject } from '../names.ts';
import { privateStorePath } from '../private-server/server-paths.ts';
import { startPrivateServer } from '../private-server/start-private-server.ts';
import { rowsEvent, startEvent } from '../testing/rows.ts';
import { ensureEventStream, ensureTopology } from '../topology.ts';
import { readStreamFiles, STREAMS_FOLDER } from './read-stream-files.ts';

/** Returns the cluster and last revision of each event with rows, and the message of each error. */
async function read(dataDir: string): Promise<string[]> {
  const lines: string[] = [];
  for await (const found of readStreamFiles(dataDir)) {
    if (found instanceof Error) lines.push(found.message.replace(/ \S*\/msgs/, ' msgs'));
    else if (found.event.kind === 'rows') lines.push(`${found.cluster} ${found.event.last}`);
  }
  return lines;
}

test('reads the files that nats-server wrote, also after a missing block', skipFor(missingServers()), async () => {
  await using dir = tempDir();
  {
    await using server = await startPrivateServer({ stateDir: dir.path });
    const bus = await connectBus({ url: server.url, token: server.token, name: 'test' });
    await using _open = { [Symbol.asyncDispose]: () => bus.close() };
    await ensureTopology(bus);
    for (const cluster of ['large', 'small/1']) {
      await ensureEventStream(bus, cluster, { replicas: 1, bytesMax: 2 ** 30 });
      const { writer } = await EventWriter.open(bus, cluster);
      await writer.publish(startEvent(1));
      // A large event has several parts, and nine of them fill more than two blocks.
      const [last, bytes] = cluster === 'large' ? [10, 2_500_000] : [5, 10];
      for (let revision = 2; revision <= last; revision++) {
        await writer.publish(rowsEvent(revision, revision, { bytes }));
      }
    }
    await trimEvents(bus, 'small/1', 1);
    await (await bus.jsm()).streams.deleteMessage(eventsStream('small/1'), 3);
    await bus.nc.request(eventsSubject('small/1'), 'no event');
  }
  const dataDir = privateStorePath(dir.path);
  const small = [
    'small/1 2',
    'Messages 3 to 3 are missing from msgs',
    'small/1 4',
    'small/1 5',
    'Message 6 in msgs cannot be read (invalid)',
  ];
  expect(await read(dataDir)).toEqual([...[2, 3, 4, 5, 6, 7, 8, 9, 10].map((last) => `large ${last}`), ...small]);

  rmSync(join(dataDir, STREAMS_FOLDER, eventsStream('large'), 'msgs', '2.blk'));
  expect((await read(dataDir)).join()).toMatch(/^large 2,[^M]*Messages \d+ to \d+ are missing[^M]*large 10,small/);
});
