import { status } from '@grpc/grpc-js';
import { EtcdOpsError } from '@etcd-ops/core';
import type { EtcdConnection } from './grpc/connection.ts';
import { SNAPSHOT_METHOD, SnapshotBlocks } from './snapshot-blocks.ts';

/** The default timeout for snapshot data. etcd sends the first part once its read transaction is open, so a longer wait is a hang. */
const SNAPSHOT_SILENCE_DEFAULT_MS = 60_000;

export interface SnapshotOptions {
  signal?: AbortSignal | undefined;
  /** Maximum time without data from etcd while the caller waits for it. */
  silenceTimeoutMs?: number;
  /**
   * Reuses the buffers, so a block is valid only until the next block is requested. This avoids garbage collection and halves the CPU time
   * of reading. The default is false.
   */
  recycle?: boolean;
}

/**
 * Yields the bytes of etcd's database file in blocks, followed by the file's SHA-256 (32 bytes). The caller may keep the blocks, unless
 * `recycle` is set. The hash is not checked here. The gRPC call has its own connection. If the caller stops iterating early, the call and
 * the connection are closed.
 * @throws EtcdOpsError SNAPSHOT_INCOMPLETE if the stream ended before the hash; other codes as for any call.
 */
export async function* snapshotStream(
  connection: EtcdConnection,
  { signal, silenceTimeoutMs = SNAPSHOT_SILENCE_DEFAULT_MS, recycle = false }: SnapshotOptions,
): AsyncGenerator<Buffer, void, void> {
  for (let attempt = 0; ; attempt++) {
    const token = await connection.token(signal, SNAPSHOT_METHOD);
    if (signal?.aborted === true) {
      throw connection.failure(SNAPSHOT_METHOD, { code: status.CANCELLED, details: 'cancelled here' }, signal);
    }
    const blocks = new SnapshotBlocks(connection, token, { signal, silenceTimeoutMs, recycle });
    let hasBegun = false;
    try {
      for (;;) {
        const block = await blocks.next();
        if (block === undefined) break;
        hasBegun = true;
        yield block;
      }
    } finally {
      blocks.close();
    }
    // `next` returns undefined only after it has an outcome.
    const { outcome, isWhole, receivedBytes } = blocks;
    if (outcome!.code === status.OK) {
      if (isWhole) return;
      throw new EtcdOpsError('SNAPSHOT_INCOMPLETE', {
        message: `The snapshot of ${connection.endpoint} ended after ${receivedBytes} bytes, without the hash that etcd sends last`,
      });
    }
    if (hasBegun) throw connection.failure(SNAPSHOT_METHOD, outcome!, signal);
    // Try once more if etcd rejected the token before it sent any data. `needsLogin` drops that token.
    if (attempt > 0 || !connection.needsLogin(outcome!, token)) {
      throw await connection.explained(SNAPSHOT_METHOD, outcome!, signal);
    }
  }
}
