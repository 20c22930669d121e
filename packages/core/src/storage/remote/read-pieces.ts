import { setMaxListeners } from 'node:events';
import { cancelled } from '../../base/clock.ts';
import { exposedGc } from '../../base/exposed-gc.ts';
import { freeBuffer } from '../../base/free-buffer.ts';
import type { ReadOptions } from '../common/object-store.ts';

export const PIECE_BYTES = 4 * 1024 * 1024;
/**
 * The number of download buffers. All downloads of a process share 16 buffers, which total 64 MiB. Each download is also guaranteed two
 * buffers, so that it never waits for another download.
 */
const BUFFERS = { shared: 16, own: 2 };
/**
 * The size of the chunks that are yielded to the caller. Most chunks are copied out of the download buffers, because those buffers are
 * reused. A small chunk size keeps the memory for these copies low.
 */
const CHUNK_BYTES = 256 * 1024;

let buffersInUse = 0;
let uncollectedBytes = 0;

interface PiecesOptions {
  from: number;
  to: number;
  connectionsMax: number;
  /** Set if the caller is done with each chunk before it asks for the next, so that chunks need not be copied. */
  mayReuseChunks: boolean;
  signal: AbortSignal | undefined;
}

/** Downloads a range in pieces over several connections, and yields its bytes in order, so that they can be decrypted and decompressed. */
export async function* readPieces(
  read: (piece: ReadOptions) => AsyncIterable<Buffer>,
  { from, to, connectionsMax, mayReuseChunks, signal: given }: PiecesOptions,
): AsyncGenerator<Buffer> {
  const stop = new AbortController();
  const signal = AbortSignal.any(given === undefined ? [stop.signal] : [given, stop.signal]);
  setMaxListeners(0, signal);
  const pieces: Piece[] = [];
  const hasCapacity = (): boolean =>
    pieces.length < connectionsMax && (pieces.length < BUFFERS.own || buffersInUse < BUFFERS.shared);
  // The buffer of the piece that was just finished, which the next download reuses.
  let spare: Buffer | undefined;
  try {
    for (let offset = from; offset < to || pieces.length > 0;) {
      // Start as many downloads as are allowed, and then yield the oldest piece.
      for (; offset < to && hasCapacity(); offset += PIECE_BYTES) {
        const body = read({ offset, length: Math.min(PIECE_BYTES, to - offset), signal });
        pieces.push(new Piece(spare ?? Buffer.allocUnsafeSlow(PIECE_BYTES), body));
        spare = undefined;
        buffersInUse++;
      }
      if (spare !== undefined) freeBuffer(spare);
      for await (const chunk of pieces[0]!.chunks(signal)) yield mayReuseChunks ? chunk : Buffer.from(chunk);
      spare = pieces.shift()!.buffer;
      buffersInUse--;
    }
  } finally {
    stop.abort();
    buffersInUse -= pieces.length;
  }
}

/**
 * Runs a minor garbage collection regularly, to free the sockets' receive buffers while they are in V8's young generation. V8 would
 * otherwise count them as heap growth, and scan the whole heap 80 times per gigabyte. Those scans would take a third of the CPU time of a
 * restore.
 */
function collectGarbageAfter(bytes: number): void {
  uncollectedBytes += bytes;
  if (uncollectedBytes < PIECE_BYTES) return;
  uncollectedBytes = 0;
  exposedGc()({ type: 'minor' });
}

/** A download into a buffer, which can be read while it fills. */
class Piece {
  readonly buffer: Buffer;
  #filled = 0;
  #hasEnded = false;
  #failure: { error: unknown } | undefined;
  #wake: (() => void) | undefined;

  constructor(buffer: Buffer, body: AsyncIterable<Buffer>) {
    this.buffer = buffer;
    void this.#fill(body);
  }

  async *chunks(signal: AbortSignal): AsyncGenerator<Buffer> {
    for (let taken = 0; ;) {
      if (signal.aborted) throw cancelled(signal.reason);
      if (this.#failure !== undefined) throw this.#failure.error;
      if (taken < this.#filled) {
        const chunk = this.buffer.subarray(taken, Math.min(this.#filled, taken + CHUNK_BYTES));
        taken += chunk.length;
        yield chunk;
      } else if (this.#hasEnded) return;
      else await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }

  async #fill(body: AsyncIterable<Buffer>): Promise<void> {
    try {
      for await (const chunk of body) {
        this.#filled += chunk.copy(this.buffer, this.#filled);
        collectGarbageAfter(chunk.length);
        this.#wake?.();
      }
    } catch (error) {
      this.#failure = { error };
    }
    this.#hasEnded = true;
    this.#wake?.();
  }
}
