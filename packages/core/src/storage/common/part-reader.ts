import { addAbortListener } from 'node:events';
import type { FileHandle } from 'node:fs/promises';
import { cancelled } from '../../base/clock.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { throwIfAborted } from './local-errors.ts';
import type { StreamWriteOptions } from './object-store.ts';
import { Semaphore } from '../../base/semaphore.ts';
import { readFully } from '../../file-io/read-fully.ts';

export interface Part {
  /** Number of the part, from 1. */
  partNumber: number;
  /** A view of the reader's buffer. */
  body: Buffer;
}

/** Fills a buffer from its start; returns fewer bytes than its size only at the end of the source. */
type Fill = (buffer: Buffer, signal: AbortSignal | undefined) => Promise<number>;

/**
 * Splits a source into upload parts. Each caller passes a buffer, whose size sets the part size. Callers may read concurrently, and each
 * part goes to exactly one of them.
 */
export class PartReader {
  /** Number of bytes read so far. */
  bytes = 0;
  readonly #fill: Fill;
  readonly #turn = new Semaphore(1);
  #parts = 0;
  #ended = false;
  /** The first part, if `whole` has read it already. The next call of `next` returns it. */
  #firstPart: Buffer | undefined;

  constructor(fill: Fill) {
    this.#fill = fill;
  }

  /** Returns undefined at the end. An empty source has no part. */
  async next(buffer: Buffer, signal: AbortSignal | undefined): Promise<Part | undefined> {
    using _turn = await this.#turn.take(signal);
    if (this.#firstPart !== undefined) return this.#takeFirstPart(buffer);
    if (this.#ended) return undefined;
    const filled = await this.#fill(buffer, signal);
    // A short read is the end of the source.
    this.#ended = filled < buffer.length;
    this.bytes += filled;
    return filled === 0 ? undefined : { partNumber: ++this.#parts, body: buffer.subarray(0, filled) };
  }

  /** Returns the whole remaining content if it is shorter than the buffer. Otherwise returns undefined and keeps the content for `next`. */
  async whole(buffer: Buffer, signal: AbortSignal | undefined): Promise<Buffer | undefined> {
    const first = await this.next(buffer, signal);
    if (this.#ended) return first?.body ?? buffer.subarray(0, 0);
    this.#firstPart = first?.body;
    return undefined;
  }

  #takeFirstPart(buffer: Buffer): Part {
    const firstPart = this.#firstPart!;
    this.#firstPart = undefined;
    firstPart.copy(buffer);
    return { partNumber: 1, body: buffer.subarray(0, firstPart.length) };
  }
}

/** @throws EtcdOpsError STORE_FAILED if the file's size is no longer `bytes`, so that a partial file is not mistaken for a complete one. */
export function fileParts(file: FileHandle, path: string, bytes: number): PartReader {
  let position = 0;
  return new PartReader(async (buffer, signal) => {
    throwIfAborted(signal, 'Reading', path);
    const filled = await readFully(file, buffer, position);
    position += filled;
    // The file has grown, or has ended early.
    if (position > bytes || (filled < buffer.length && position !== bytes)) {
      throw new EtcdOpsError('STORE_FAILED', { message: `The file ${path} changed while it was read` });
    }
    return filled;
  });
}

const STREAM_BYTES_MAX_DEFAULT = 64 * 1024 ** 3;

/** Cuts a stream into parts while `work` runs; afterwards closes the source. */
export async function withStreamParts<Result>(
  source: AsyncIterable<Uint8Array>,
  { signal, bytesMax = STREAM_BYTES_MAX_DEFAULT }: StreamWriteOptions,
  work: (parts: PartReader, bytesMax: number) => Promise<Result>,
): Promise<Result> {
  const iterator = source[Symbol.asyncIterator]();
  try {
    return await work(streamParts(iterator, bytesMax), bytesMax);
  } finally {
    const closing = iterator.return?.().catch(() => undefined);
    // After an abort, do not wait for the source to close, because a stalled source may take a long time to do so.
    if (signal?.aborted !== true) await closing;
  }
}

/** Reading fails with LIMIT_EXCEEDED after more than `bytesMax` bytes. It can be cancelled even while the source is stalled. */
function streamParts(source: AsyncIterator<Uint8Array>, bytesMax: number): PartReader {
  let unusedChunk: Uint8Array = new Uint8Array(0);
  let bytes = 0;
  return new PartReader(async (buffer, signal) => {
    let filled = 0;
    while (filled < buffer.length) {
      throwIfAborted(signal, 'Reading', 'the stream');
      if (unusedChunk.length === 0) {
        const { done, value } = await unlessAborted(source.next(), signal);
        if (done === true) break;
        unusedChunk = value;
        bytes += unusedChunk.length;
        if (bytes > bytesMax) throw tooLong(bytesMax);
      }
      const taken = unusedChunk.subarray(0, buffer.length - filled);
      buffer.set(taken, filled);
      filled += taken.length;
      unusedChunk = unusedChunk.subarray(taken.length);
    }
    return filled;
  });
}

/** Waits for a promise, but throws the error from `toError` as soon as the signal is aborted. The promise's work continues. */
export async function unlessAborted<Result>(
  promise: Promise<Result>,
  signal: AbortSignal | undefined,
  toError: (reason: unknown) => Error = cancelled,
): Promise<Result> {
  if (signal === undefined) return await promise;
  const aborted = Promise.withResolvers<never>();
  using _listener = addAbortListener(signal, () => aborted.reject(toError(signal.reason)));
  return await Promise.race([promise, aborted.promise]);
}

function tooLong(bytesMax: number): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: `The stream is longer than the ${bytesMax} bytes that were expected`,
  });
}
