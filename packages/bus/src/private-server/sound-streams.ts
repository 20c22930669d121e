import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdOpsError } from '@etcd-ops/core';
import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { TASKS_STREAM } from '../names.ts';
import { privateStorePath } from './server-paths.ts';

/**
 * Checks that all streams have valid sequence numbers. Since 2.10, nats-server marks a deleted message with a record that has bit 62 set in
 * its sequence (`tbit` in server/filestore.go). After a downgrade, version 2.9 reads that marker as a real sequence number, and continues
 * counting from it. The invalid numbers remain even after upgrading again.
 * @throws EtcdOpsError BUS_FAILED, BUS_UNREACHABLE
 */
export async function requireSoundStreams(bus: Bus): Promise<void> {
  try {
    for await (const { config, state } of (await bus.jsm()).streams.list()) {
      if ([state.first_seq, state.last_seq, state.messages].every((count) => Number.isSafeInteger(count))) continue;
      throw new EtcdOpsError('BUS_FAILED', {
        message: {
          en: `The NATS stream ${config.name} has invalid sequence numbers, which can happen after a downgrade to nats-server 2.9`,
          zh: `NATS stream ${config.name} 的序号无效，降级到 nats-server 2.9 之后可能出现这种情况`,
        },
      });
    }
  } catch (error) {
    throw toBusError(error, 'Listing the streams');
  }
}

/**
 * Deletes the files of task queue consumers that the server could not load, because the server would refuse to recreate them ("error
 * creating store for consumer"). These files contain only delivery counts, so the tasks and the backlog are kept.
 * @throws EtcdOpsError BUS_FAILED, BUS_UNREACHABLE
 */
export async function removeLostConsumers(bus: Bus, stateDir: string): Promise<void> {
  const folder = join(privateStorePath(stateDir), 'jetstream', '$G', 'streams', TASKS_STREAM, 'obs');
  const names = new Set(await readdir(folder).catch(() => []));
  if (names.size === 0) return;
  try {
    for (const { name } of await Array.fromAsync((await bus.jsm()).consumers.list(TASKS_STREAM))) names.delete(name);
    for (const name of names) await rm(join(folder, name), { recursive: true, force: true });
  } catch (error) {
    throw toBusError(error, 'Removing damaged consumers');
  }
}
