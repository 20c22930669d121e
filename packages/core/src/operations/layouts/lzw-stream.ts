import { EtcdOpsError } from '../../base/errors.ts';

/** The codes 0 to 255 stand for single bytes. These two clear the table and end the stream. */
const CLEAR = 256;
const END = 257;
const WIDTH_MIN = 9;
const WIDTH_MAX = 12;
const TABLE_LENGTH = 1 << WIDTH_MAX;

/**
 * Decompresses LZW with 8-bit literals, least significant bit first, as written by Go's compress/lzw (GIF's variant): codes grow from 9 to
 * 12 bits, and a full table stays unchanged until it is cleared. Fails with OBJECT_DAMAGED on an invalid code, and on data without the end
 * code.
 */
export async function* lzwDecompress(source: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const decoder = new LzwDecoder();
  for await (const chunk of source) yield* decoder.expand(chunk);
  if (!decoder.hasEnded) throw damaged('it is truncated');
}

class LzwDecoder {
  /** Each code in the table stands for the bytes of its `#prefix` code, followed by its `#suffix` byte. */
  readonly #prefix = new Uint16Array(TABLE_LENGTH);
  readonly #suffix = new Uint8Array(TABLE_LENGTH);
  readonly #stack = new Uint8Array(TABLE_LENGTH);
  #bits = 0;
  #bitCount = 0;
  #width = WIDTH_MIN;
  /** The highest code in the table. The next entry that is defined gets the code after it. */
  #highest = END;
  #previousCode: number | undefined;
  #ended = false;

  get hasEnded(): boolean {
    return this.#ended;
  }

  /** Decompresses one chunk. A chunk can expand to thousands of times its size, so the output is yielded in pieces. */
  *expand(chunk: Buffer): Generator<Buffer> {
    let output = Buffer.allocUnsafe(64 * 1024);
    let used = 0;
    for (const byte of chunk) {
      if (this.#ended) throw damaged('unexpected bytes follow its end');
      this.#bits |= byte << this.#bitCount;
      this.#bitCount += 8;
      while (this.#bitCount >= this.#width && !this.#ended) {
        const code = this.#bits & ((1 << this.#width) - 1);
        this.#bits >>>= this.#width;
        this.#bitCount -= this.#width;
        const length = this.#decode(code);
        if (used + length > output.length) {
          yield output.subarray(0, used);
          output = Buffer.allocUnsafe(64 * 1024);
          used = 0;
        }
        for (let index = length - 1; index >= 0; index--) output[used++] = this.#stack[index]!;
      }
    }
    if (used > 0) yield output.subarray(0, used);
  }

  /** Pushes the bytes that an LZW code stands for onto the stack, in reverse order. Returns the number of bytes. */
  #decode(code: number): number {
    if (code === CLEAR) {
      this.#width = WIDTH_MIN;
      this.#highest = END;
      this.#previousCode = undefined;
      return 0;
    }
    if (code === END) {
      this.#ended = true;
      return 0;
    }
    if (code > this.#highest + (this.#previousCode === undefined ? 0 : 1)) {
      throw damaged(`the code ${code} is not defined`);
    }
    // A code may name the entry that this step defines. It then stands for the previous bytes, followed by their first byte.
    const isNew = code > this.#highest;
    let length = isNew ? 1 : 0;
    let walk = isNew ? this.#previousCode! : code;
    // Follow the prefixes back to a single byte, which is the first byte of the result.
    for (; walk > END; walk = this.#prefix[walk]!) this.#stack[length++] = this.#suffix[walk]!;
    this.#stack[length++] = walk;
    if (isNew) this.#stack[0] = walk;
    this.#define(walk);
    this.#previousCode = code;
    return length;
  }

  /** Adds the previous code's bytes, followed by `firstByte`, to the table. The codes get wider when the next one would not fit. */
  #define(firstByte: number): void {
    if (this.#previousCode === undefined || this.#highest + 1 >= TABLE_LENGTH) return;
    this.#highest++;
    this.#prefix[this.#highest] = this.#previousCode;
    this.#suffix[this.#highest] = firstByte;
    if (this.#highest + 1 >= 1 << this.#width && this.#width < WIDTH_MAX) this.#width++;
  }
}

function damaged(rule: string): EtcdOpsError {
  return new EtcdOpsError('OBJECT_DAMAGED', { message: `An LZW stream cannot be decompressed: ${rule}` });
}
