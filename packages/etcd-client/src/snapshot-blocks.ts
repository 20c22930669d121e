import { describeError, EtcdOpsError, isEtcdOpsError, ResponseTimer, stretched } from '@etcd-ops/core';
import type { ByteCall } from './grpc/byte-call.ts';
import { RECEIVE_MESSAGE_BYTES_MAX } from './grpc/channel-options.ts';
import type { EtcdConnection, RpcMethod } from './grpc/connection.ts';
import type { CallToken } from './grpc/member-logins.ts';
import { unanswered, type CallStatus } from './grpc/etcd-failure.ts';
import { EMPTY_REQUEST } from './wire/requests.ts';
import { SnapshotScanner } from './wire/snapshot-scanner.ts';

export const SNAPSHOT_METHOD: RpcMethod = { service: 'Maintenance', name: 'Snapshot' };
/** The size of the blocks into which etcd's 32 KiB messages are combined. It is large, because each write costs two thread switches. */
const BLOCK_BYTES = 1024 * 1024;
/** The first block is small and delivered at once, so that the caller knows when the snapshot began. */
const FIRST_BLOCK_BYTES = 32 * 1024;
/** Maximum number of queued blocks. The queue lets reading continue while the consumer writes. When it is full, etcd is paused. */
const QUEUE_BLOCKS_MAX = 3;
const HASH_BYTES = 32;

export interface SnapshotBlocksOptions {
  signal: AbortSignal | undefined;
  silenceTimeoutMs: number;
  /** Whether the buffers of blocks are reused. See `SnapshotOptions`. */
  recycle: boolean;
}

/** The blocks of one snapshot call, queued up to a limit. */
export class SnapshotBlocks {
  outcome: CallStatus | undefined;
  readonly #connection: EtcdConnection;
  readonly #silenceTimeoutMs: number;
  readonly #recycle: boolean;
  readonly #signal: AbortSignal | undefined;
  readonly #scanner: SnapshotScanner;
  readonly #call: ByteCall;
  readonly #queue: Buffer[] = [];
  readonly #freeBlocks: Buffer[] = [];
  /** The block that the caller is currently using. Its buffer can be reused once the caller requests the next block. */
  #blockInUse: Buffer | undefined;
  #block: Buffer = Buffer.allocUnsafeSlow(FIRST_BLOCK_BYTES);
  #filled = 0;
  #paused = false;
  #failure: EtcdOpsError | undefined;
  #silenceTimer: ResponseTimer | undefined;
  #wake: (() => void) | undefined;

  constructor(
    connection: EtcdConnection,
    token: CallToken,
    { signal, silenceTimeoutMs, recycle }: SnapshotBlocksOptions,
  ) {
    this.#connection = connection;
    this.#signal = signal;
    this.#silenceTimeoutMs = silenceTimeoutMs;
    this.#recycle = recycle;
    this.#scanner = new SnapshotScanner(
      (chunk, start, end) => this.#gather(chunk, start, end),
      RECEIVE_MESSAGE_BYTES_MAX,
    );
    this.#call = connection.byteCall(SNAPSHOT_METHOD, token, {
      request: EMPTY_REQUEST,
      onData: (chunk) => this.#read(chunk),
      onEnd: (outcome) => this.#end(outcome),
    });
    signal?.addEventListener('abort', this.#abort, { once: true });
  }

  /** Number of bytes received so far. etcd reports the total length only at the end. */
  get receivedBytes(): number {
    return this.#scanner.blobBytes;
  }

  /** True if the snapshot is complete: etcd has reported that no bytes remain, and its last message was the snapshot's hash. */
  get isWhole(): boolean {
    // A database file is a multiple of 512 bytes long, so the remainder is the hash. etcd makes the same check.
    const { betweenMessages, remainingBytes, lastBlobBytes, blobBytes } = this.#scanner;
    return betweenMessages && remainingBytes === 0 && lastBlobBytes === HASH_BYTES && blobBytes % 512 === HASH_BYTES;
  }

  /**
   * Returns the next block, or undefined at the end. The final status is then in `outcome`.
   * @throws EtcdOpsError ETCD_FAILED or LIMIT_EXCEEDED if the data is not a valid snapshot stream.
   */
  async next(): Promise<Buffer | undefined> {
    // The small first block and the partial last one are not reused.
    if (this.#recycle && this.#blockInUse?.length === BLOCK_BYTES) this.#freeBlocks.push(this.#blockInUse);
    this.#blockInUse = undefined;
    for (;;) {
      const block = this.#queue.shift();
      if (block !== undefined) {
        this.#blockInUse = block;
        this.#resume();
        return block;
      }
      if (this.#failure !== undefined) throw this.#failure;
      if (this.outcome !== undefined) return undefined;
      await this.#wait();
    }
  }

  /** Ends the call, if it is still running, and closes its connection. */
  close(): void {
    this.#call.cancel();
  }

  /** Copies snapshot bytes into the current block, and queues each block that becomes full. */
  #gather(chunk: Buffer, start: number, end: number): void {
    for (let from = start; from < end;) {
      const length = Math.min(end - from, this.#block.length - this.#filled);
      chunk.copy(this.#block, this.#filled, from, from + length);
      from += length;
      this.#filled += length;
      if (this.#filled === this.#block.length) {
        this.#queue.push(this.#block);
        this.#block = this.#freeBlocks.pop() ?? Buffer.allocUnsafeSlow(BLOCK_BYTES);
        this.#filled = 0;
      }
    }
  }

  #read(chunk: Buffer): void {
    this.#silenceTimer?.refresh();
    try {
      this.#scanner.push(chunk);
    } catch (error) {
      this.#failure = withEndpoint(error, this.#connection.endpoint);
      this.#call.cancel();
      return;
    }
    if (this.#queue.length >= QUEUE_BLOCKS_MAX && !this.#paused) {
      this.#paused = true;
      this.#call.pause();
    }
    if (this.#queue.length > 0) this.#wake?.();
  }

  #resume(): void {
    if (!this.#paused || this.#queue.length >= QUEUE_BLOCKS_MAX) return;
    this.#paused = false;
    this.#call.resume();
  }

  #end(outcome: CallStatus): void {
    this.#signal?.removeEventListener('abort', this.#abort);
    this.outcome = outcome;
    if (this.#filled > 0) this.#queue.push(this.#block.subarray(0, this.#filled));
    this.#filled = 0;
    this.#wake?.();
  }

  readonly #abort = (): void => {
    this.#call.cancel();
    this.#queue.length = 0;
  };

  /** Waits for the next block or the end of the call. The timeout runs only during this wait, so a slow caller does not trigger it. */
  async #wait(): Promise<void> {
    const details = `no answer for ${stretched(this.#silenceTimeoutMs)} ms`;
    this.#silenceTimer = new ResponseTimer(() => {
      this.#call.fail(unanswered(details));
    }, this.#silenceTimeoutMs);
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
    this.#wake = undefined;
    this.#silenceTimer.clear();
    this.#silenceTimer = undefined;
  }
}

function withEndpoint(error: unknown, endpoint: string): EtcdOpsError {
  const code = isEtcdOpsError(error) ? error.code : 'ETCD_FAILED';
  return EtcdOpsError.relayed(code, { message: `Snapshot at ${endpoint}: ${describeError(error)}`, cause: error });
}
