import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { collect, EtcdOpsError } from '@etcd-ops/core';
import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { TASKS_STREAM } from '../names.ts';
import { privateStorePath } from './start-private-server.ts';

/**
 * Checks the sequences of all streams. Since 2.10, nats-server marks a removed message by a record with bit 62 in its sequence (`tbit` in
 * server/filestore.go). 2.9 takes that for the sequence itself and counts on from there, so the damage outlasts a return to a newer server.
 * @throws EtcdOpsError BUS_FAILED, BUS_UNREACHABLE
 */
export async function requireSoundStreams(bus: Bus): Promise<void> {
  try {
    for await (const { config, state } of (await bus.jsm()).streams.list()) {
      if ([state.first_seq, state.last_seq, state.messages].every((count) => Number.isSafeInteger(count))) continue;
      throw new EtcdOpsError('BUS_FAILED', {
        message: {
          en: `The stream ${config.name} has impossible sequences, as after a return to nats-server 2.9`,
          zh: `stream ${config.name} 的序号不可能出现，例如在回退到 nats-server 2.9 之后`,
        },
      });
    }
  } catch (error) {
    throw toBusError(error, 'Listing the streams');
  }
}

/**
 * Removes the files of the queue's consumers that the server could not restore, because it then refuses to create them again ("error
 * creating store for consumer"). They hold only the count of deliveries, so the tasks and the waiting changes stay.
 * @throws EtcdOpsError BUS_FAILED, BUS_UNREACHABLE
 */
export async function removeLostConsumers(bus: Bus, stateDir: string): Promise<void> {
  const folder = join(privateStorePath(stateDir), 'jetstream', '$G', 'streams', TASKS_STREAM, 'obs');
  const names = new Set(await readdir(folder).catch(() => []));
  if (names.size === 0) return;
  try {
    for (const { name } of await collect((await bus.jsm()).consumers.list(TASKS_STREAM))) names.delete(name);
    for (const name of names) await rm(join(folder, name), { recursive: true, force: true });
  } catch (error) {
    throw toBusError(error, 'Removing damaged consumers');
  }
}
