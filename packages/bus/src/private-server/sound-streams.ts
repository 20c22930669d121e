import { EtcdOpsError } from '@etcd-ops/core';
import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';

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
