import { randomBytes } from 'node:crypto';
import { ageHeaderBytes, makeAgeHeader, openAgeHeader } from './age-header.ts';
import { AGE_CHUNK_BYTES, AGE_NONCE_BYTES, AGE_TAG_BYTES, AgePayload, damagedAge } from './age-payload.ts';
import type { ClearDeltaFacts } from './clear-facts.ts';
import type { Identities } from './identities.ts';
import type { Recipients } from './recipients.ts';

export type ByteStage = (source: AsyncIterable<Buffer>) => AsyncGenerator<Buffer, void, undefined>;

/** Returns a stage for `stream.pipeline` that encrypts bytes to an age file. Memory: about 1 MiB. */
export function encryptStage(recipients: Recipients, delta?: ClearDeltaFacts): ByteStage {
  return async function* (source) {
    const { header, fileKey } = await makeAgeHeader(recipients, delta);
    const nonce = randomBytes(AGE_NONCE_BYTES);
    const payload = new AgePayload(fileKey, nonce);
    yield Buffer.concat([header, nonce]);
    yield* transformBlocks(source, AGE_CHUNK_BYTES, (plain, index, last) => payload.seal(plain, index, last));
  };
}

/**
 * Returns a stage that decrypts an age file. Each byte is passed on only after the tag of its chunk was checked.
 * @throws EtcdOpsError IDENTITY_MISSING naming the object, OBJECT_DAMAGED.
 */
export function decryptStage(name: string, identities: Identities | undefined): ByteStage {
  return async function* (source) {
    const iterator = source[Symbol.asyncIterator]();
    try {
      const { begin, headerBytes } = await readBegin(iterator);
      const { fileKey } = await openAgeHeader(name, begin.subarray(0, headerBytes), identities);
      const payloadAt = headerBytes + AGE_NONCE_BYTES;
      const payload = new AgePayload(fileKey, begin.subarray(headerBytes, payloadAt));
      const sealed = withFirstChunk(begin.subarray(payloadAt), iterator);
      yield* transformBlocks(sealed, AGE_CHUNK_BYTES + AGE_TAG_BYTES, (block, index, last) => [
        payload.open(block, index, last),
      ]);
    } finally {
      await iterator.return?.();
    }
  };
}

/** Reads up to the end of the header and of the nonce after it. */
async function readBegin(iterator: AsyncIterator<Buffer>): Promise<{ begin: Buffer; headerBytes: number }> {
  let begin: Buffer = Buffer.alloc(0);
  for (;;) {
    const headerBytes = begin.length === 0 ? undefined : ageHeaderBytes(begin);
    if (headerBytes !== undefined && begin.length >= headerBytes + AGE_NONCE_BYTES) return { begin, headerBytes };
    const next = await iterator.next();
    if (next.done === true) throw damagedAge('it ends inside of its header');
    begin = Buffer.concat([begin, next.value]);
  }
}

async function* withFirstChunk(first: Buffer, iterator: AsyncIterator<Buffer>): AsyncGenerator<Buffer> {
  yield first;
  for (;;) {
    const next = await iterator.next();
    if (next.done === true) return;
    yield next.value;
  }
}

/** Cuts the source into blocks, and transforms each. Even an empty source has a last block. */
async function* transformBlocks(
  source: AsyncIterable<Buffer>,
  blockBytes: number,
  transformBlock: (block: Buffer, index: number, last: boolean) => Buffer[],
): AsyncGenerator<Buffer, void, undefined> {
  const cutter = new BlockCutter(blockBytes);
  let index = 0;
  // Yield the output buffers separately, because concatenating them would make encryption a third more expensive.
  for await (const bytes of source) {
    for (const block of cutter.add(bytes)) yield* transformBlock(block, index++, false);
  }
  yield* transformBlock(cutter.last(), index, true);
}

/** Cuts a stream of bytes into blocks of one size. A block that may be the last is held back until more bytes arrive. */
class BlockCutter {
  readonly #buffer: Buffer;
  #bufferedBytes = 0;

  constructor(blockBytes: number) {
    this.#buffer = Buffer.allocUnsafeSlow(blockBytes);
  }

  /** Yields complete blocks, except the last. Each is valid until the next is requested, and `bytes` must not change until the end. */
  *add(bytes: Buffer): Generator<Buffer, void, undefined> {
    const size = this.#buffer.length;
    let offset = 0;
    if (this.#bufferedBytes > 0) {
      // Fill up the block that the previous call began. If that uses up all bytes, it may be the last block.
      offset = bytes.copy(this.#buffer, this.#bufferedBytes);
      this.#bufferedBytes += offset;
      if (offset === bytes.length) return;
      this.#bufferedBytes = 0;
      yield this.#buffer;
    }
    // The strict comparison holds back a final full block too.
    for (; bytes.length - offset > size; offset += size) yield bytes.subarray(offset, offset + size);
    this.#bufferedBytes = bytes.copy(this.#buffer, 0, offset);
  }

  /** Returns the last block, which is empty only if there were no bytes at all. */
  last(): Buffer {
    return this.#buffer.subarray(0, this.#bufferedBytes);
  }
}
