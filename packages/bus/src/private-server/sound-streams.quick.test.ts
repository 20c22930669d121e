import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missingServers, skipFor, tempDir } from '@etcd-ops/test-kit';
import { AckPolicy } from 'nats';
import { expect, test } from 'vitest';
import { connectBus, type Bus } from '../connection.ts';
import { TASK_SUBJECTS, TASKS_STREAM } from '../names.ts';
import { ensureTopology } from '../topology.ts';
import { removeLostConsumers, requireSoundStreams } from './sound-streams.ts';
import { startPrivateServer } from './start-private-server.ts';

test(
  'the files of a damaged consumer are removed, and those of a sound one stay',
  skipFor(missingServers()),
  async () => {
    await using dir = tempDir();
    const filesOf = (consumer: string): string[] =>
      readdirSync(dir.path, { recursive: true, encoding: 'utf8' }).filter((path) => path.includes(`obs/${consumer}/`));
    const withServer = async (work: (bus: Bus) => Promise<void>): Promise<void> => {
      await using server = await startPrivateServer({ stateDir: dir.path });
      const bus = await connectBus({ url: server.url, token: server.token, name: 'test' });
      await using _open = { [Symbol.asyncDispose]: () => bus.close() };
      await work(bus);
    };
    await withServer(async (bus) => {
      await ensureTopology(bus);
      for (const name of ['sound', 'damaged']) {
        const subject = TASK_SUBJECTS.replace(/[*>]/, name);
        await (
          await bus.jsm()
        ).consumers.add(TASKS_STREAM, { durable_name: name, filter_subject: subject, ack_policy: AckPolicy.Explicit });
      }
    });
    expect(filesOf('damaged')).not.toEqual([]);
    for (const path of filesOf('damaged')) writeFileSync(join(dir.path, path), 'damage');
    await withServer(async (bus) => {
      await requireSoundStreams(bus);
      await removeLostConsumers(bus, dir.path);
      expect(filesOf('damaged')).toEqual([]);
      expect(filesOf('sound')).not.toEqual([]);
    });
  },
);

test('a stream that counts on from the mark of a removed message is refused', async () => {
  const list = () => [{ config: { name: 'EVENTS' }, state: { first_seq: 1, last_seq: 2 ** 62, messages: 3 } }];
  const bus = { jsm: async () => ({ streams: { list } }) } as unknown as Bus;
  await expect(requireSoundStreams(bus)).rejects.toThrow('EVENTS has invalid sequence numbers');
});
