import type { Writable } from 'node:stream';

const CHUNK_BYTES = 64 * 1024;
const WAKE_EVENTS = ['drain', 'close', 'error'] as const;

/** Joins many small writes into larger ones, and waits for a slow reader. */
export class ByteOutput {
  readonly #stream: Writable;
  #parts: Buffer[] = [];
  /** Buffered text that follows `#parts`. Encoding it in one go is cheaper than piece by piece. */
  #text = '';
  /** The approximate size of the buffer, with each character counted as one byte. */
  #size = 0;

  constructor(stream: Writable) {
    this.#stream = stream;
  }

  /** Writes a part of the output. Returns false once the reader has closed the pipe (`| head`), so that the caller can stop. */
  async write(part: string | Uint8Array): Promise<boolean> {
    return !this.add(part) || (await this.flush());
  }

  /** Buffers a part synchronously, which saves the promise that `write` creates. Returns true when it is time to `flush`. */
  add(part: string | Uint8Array): boolean {
    if (typeof part === 'string') this.#text += part;
    else {
      this.#encodeText();
      this.#parts.push(Buffer.from(part.buffer, part.byteOffset, part.length));
    }
    this.#size += part.length;
    return this.#size >= CHUNK_BYTES;
  }

  async flush(): Promise<boolean> {
    this.#encodeText();
    const chunk = Buffer.concat(this.#parts);
    this.#parts = [];
    this.#size = 0;
    if (this.#stream.destroyed) return false;
    if (chunk.length > 0 && !this.#stream.write(chunk)) await this.#waitForDrain();
    return !this.#stream.destroyed;
  }

  #encodeText(): void {
    if (this.#text === '') return;
    this.#parts.push(Buffer.from(this.#text));
    this.#text = '';
  }

  async #waitForDrain(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const done = (): void => resolve();
    for (const end of WAKE_EVENTS) this.#stream.on(end, done);
    await promise;
    for (const end of WAKE_EVENTS) this.#stream.off(end, done);
  }
}
