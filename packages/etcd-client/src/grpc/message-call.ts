import { status } from '@grpc/grpc-js';
import { freeBuffer } from '@etcd-ops/core';
import { wholeFieldsLength } from '../wire/whole-fields.ts';
import { ByteCall, type ByteCallOptions } from './byte-call.ts';
import type { CallBesideOptions } from './call-beside.ts';
import { PREFIX_BYTES } from './call-frame.ts';
import { RECEIVE_MESSAGE_BYTES_MAX } from './channel-options.ts';
import type { CallStatus } from './etcd-failure.ts';
import type { UnaryOutcome } from './unary-call.ts';

export interface MessageCallOptions extends Omit<ByteCallOptions, 'request' | 'onData'> {
  /** Receives one message, whose buffer is valid only until this callback returns. The next one is delivered only after `readNext`. */
  onMessage(message: Buffer, isPart: boolean): void;
  /**
   * If set, a larger message is delivered in parts of about this size while it arrives. Each part consists of whole protobuf fields, and
   * `isPart` is false for the last part. The size limit then applies to each field instead of the message.
   */
  partBytes?: number | undefined;
  /** Is called with the size of each message before any of it is buffered. If it returns a promise, reading waits for that. */
  admit?: ((messageBytes: number) => Promise<void> | undefined) | undefined;
}

/** The size of the buffer that assembles a message is rounded up to a multiple of this, so that it can be reused for a larger one. */
const BUFFER_BYTES_STEP = 256 * 1024;
const NOTHING = Buffer.alloc(0);

/**
 * One bidirectional gRPC stream of messages. The reader must request each message, so a paused reader slows down the server through HTTP/2
 * flow control. A message is a view of the socket's read buffer. A message that arrives in pieces is assembled in one buffer, which is
 * reused for all messages and freed when no more data is arriving.
 */
export class MessageCall {
  readonly #options: MessageCallOptions;
  readonly #call: ByteCall;
  #receivedBytes = 0;
  /** Received bytes that have not been parsed yet. */
  #chunk: Buffer = NOTHING;
  #position = 0;
  /** The number of bytes that have been read of the current message's length prefix. */
  #prefixBytes = 0;
  /** The length of the current message, minus any parts that were already delivered. */
  #messageBytes = 0;
  /** The number of bytes of the current message that are in `#buffer`. */
  #gatheredBytes = 0;
  /** A large message is delivered in parts. This is the length of the most recently delivered part, which is still in the buffer. */
  #deliveredBytes = 0;
  #buffer: Buffer = NOTHING;
  #isNextWanted = false;
  #awaitsAdmission = false;
  /** True while `#read` is running, and so during `onMessage`. */
  #reading = false;
  #paused = false;
  #ended = false;

  constructor(options: MessageCallOptions) {
    this.#options = options;
    this.#call = new ByteCall({
      ...options,
      request: undefined,
      onData: (chunk) => {
        this.#receivedBytes += chunk.length;
        this.#chunk = chunk;
        this.#position = 0;
        this.#read();
      },
      onEnd: (outcome) => this.#end(outcome),
    });
  }

  /** Number of bytes received. It also increases while a large message is still incomplete. */
  get receivedBytes(): number {
    return this.#receivedBytes;
  }

  /** True while the `admit` callback delays the next message. A lack of data then does not mean that the server is unresponsive. */
  get awaitsAdmission(): boolean {
    return this.#awaitsAdmission;
  }

  send(message: Buffer): void {
    this.#call.send(message);
  }

  /** Works like `ByteCall.callBeside`. A paused reader does not delay the call. */
  async callBeside(options: CallBesideOptions): Promise<UnaryOutcome | undefined> {
    return await this.#call.callBeside(options);
  }

  /** Requests the next message, which is never delivered synchronously. */
  readNext(): void {
    this.#isNextWanted = true;
    // A running `#read` continues by itself. A paused one first finishes its chunk, and only then lets more data arrive.
    if (!this.#paused || this.#reading) return;
    this.#paused = false;
    setImmediate(() => {
      this.#read();
      if (!this.#paused) this.#call.resume();
    });
  }

  cancel(): void {
    this.#call.cancel();
  }

  /** Ends the call from this side with the given status. */
  fail(outcome: CallStatus): void {
    this.#call.fail(outcome);
  }

  /** Delivers complete messages that were requested. */
  #read(): void {
    this.#reading = true;
    try {
      while (!this.#ended && this.#position < this.#chunk.length) {
        if (!this.#isNextWanted || this.#awaitsAdmission) return this.#pause();
        const message = this.#parseNext();
        if (message === undefined) continue;
        this.#isNextWanted = false;
        this.#options.onMessage(message, this.#deliveredBytes > 0);
      }
    } finally {
      this.#reading = false;
    }
    this.#chunk = NOTHING;
    // Keep the buffer only while a message is incomplete.
    if (this.#prefixBytes === 0 || this.#ended) this.#freeBuffer();
  }

  /** Pauses the stream until the reader requests the next message or part, or until `admit` allows it. */
  #pause(): void {
    if (this.#prefixBytes === 0) this.#freeBuffer();
    this.#paused = true;
    this.#call.pause();
  }

  /** Continues parsing the current chunk, and returns a message or a part once it is complete. */
  #parseNext(): Buffer | undefined {
    if (this.#prefixBytes < PREFIX_BYTES) {
      if (!this.#readPrefixByte(this.#chunk[this.#position++]!) || !this.#isAdmitted()) return undefined;
    }
    if (this.#deliveredBytes > 0) this.#dropPart();
    const chunk = this.#chunk;
    const missingBytes = this.#messageBytes - this.#gatheredBytes;
    const end = Math.min(this.#position + missingBytes, chunk.length);
    const start = this.#position;
    this.#position = end;
    const isComplete = end - start === missingBytes;
    // A message that lies within one chunk is delivered without a copy. Any other is gathered in the buffer.
    if (isComplete && this.#gatheredBytes === 0) {
      this.#prefixBytes = 0;
      return chunk.subarray(start, end);
    }
    this.#reserve(this.#gatheredBytes + end - start);
    chunk.copy(this.#buffer, this.#gatheredBytes, start, end);
    this.#gatheredBytes += end - start;
    if (!isComplete) return this.#nextPart();
    this.#gatheredBytes = 0;
    this.#prefixBytes = 0;
    return this.#buffer.subarray(0, this.#messageBytes);
  }

  /** Asks `admit` about the message whose prefix was just read. If it has to wait, reading continues once the promise resolves. */
  #isAdmitted(): boolean {
    const admission = this.#messageBytes > 0 ? this.#options.admit?.(this.#messageBytes) : undefined;
    if (admission === undefined) return true;
    this.#awaitsAdmission = true;
    this.#freeBuffer();
    void admission.then(() => {
      this.#awaitsAdmission = false;
      return this.readNext();
    });
    return false;
  }

  /** Returns the complete fields that were gathered, once there are enough bytes for a part. */
  #nextPart(): Buffer | undefined {
    if (this.#gatheredBytes < (this.#options.partBytes ?? Infinity)) return undefined;
    this.#deliveredBytes = wholeFieldsLength(this.#buffer, this.#gatheredBytes);
    if (this.#deliveredBytes > 0) return this.#buffer.subarray(0, this.#deliveredBytes);
    if (this.#gatheredBytes > RECEIVE_MESSAGE_BYTES_MAX) this.#failTooLarge();
    return undefined;
  }

  /** Removes the delivered part from the buffer, and keeps the bytes that follow it. */
  #dropPart(): void {
    this.#buffer.copyWithin(0, this.#deliveredBytes, this.#gatheredBytes);
    this.#gatheredBytes -= this.#deliveredBytes;
    this.#messageBytes -= this.#deliveredBytes;
    this.#deliveredBytes = 0;
  }

  /** Consumes one byte of the prefix: a compression flag, then four bytes of length. Returns true after the last byte of a valid prefix. */
  #readPrefixByte(byte: number): boolean {
    if (this.#prefixBytes++ === 0) {
      this.#messageBytes = 0;
      if (byte !== 0) {
        this.fail({ code: status.INTERNAL, details: 'a message is compressed, or is not a gRPC message' });
      }
      return false;
    }
    this.#messageBytes = this.#messageBytes * 0x100 + byte;
    if (this.#prefixBytes < PREFIX_BYTES) return false;
    if (this.#messageBytes <= RECEIVE_MESSAGE_BYTES_MAX || this.#options.partBytes !== undefined) return true;
    this.#failTooLarge();
    return false;
  }

  #failTooLarge(): void {
    const details = `a message of ${this.#messageBytes} bytes is larger than max (${RECEIVE_MESSAGE_BYTES_MAX})`;
    this.fail({ code: status.RESOURCE_EXHAUSTED, details });
  }

  /** Allocates a buffer for the whole message, or for one part. The buffer of a part grows until it holds a complete field. */
  #reserve(needed: number): void {
    if (needed <= this.#buffer.length) return;
    const bytes = Math.min(this.#messageBytes, 2 * Math.max(needed, this.#options.partBytes ?? Infinity));
    const larger = Buffer.allocUnsafeSlow(Math.ceil(bytes / BUFFER_BYTES_STEP) * BUFFER_BYTES_STEP);
    this.#buffer.copy(larger, 0, 0, this.#gatheredBytes);
    this.#freeBuffer();
    this.#buffer = larger;
  }

  #freeBuffer(): void {
    const buffer = this.#buffer;
    this.#buffer = NOTHING;
    freeBuffer(buffer);
  }

  #end(outcome: CallStatus): void {
    this.#ended = true;
    // A running `#read` still uses the buffer, and frees it afterwards.
    if (!this.#reading) {
      this.#chunk = NOTHING;
      this.#freeBuffer();
    }
    this.#options.onEnd(outcome);
  }
}
